package io.onlink.feature.encryption;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Feature;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.carrier.Selection;
import io.onlink.feature.encryption.xfrm.Xfrm;
import io.onlink.feature.encryption.xfrm.XfrmSwitches;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Route;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows what this host's kernel can do for IPsec. ESP is tested only when a pair needs it, because the test loads the
 * module esp4, which a private mesh does without. This class is thread-safe.
 */
public final class EspSupport {
    private static final Logger LOG = LoggerFactory.getLogger(EspSupport.class);

    private final Ipv4 nodeIp;
    private final boolean hasXfrm;
    private final boolean hasLeftovers;
    private final Supplier<Optional<KernelException>> trial;
    private boolean tested;
    private volatile Optional<KernelException> obstacle = Optional.empty();
    private volatile boolean wireGuard;
    private volatile boolean limitsOffload;

    /** Names the sysctl that makes the kernel ignore the policies, or is empty. */
    private volatile String bypassed = "";

    EspSupport(Ipv4 nodeIp, boolean hasXfrm, boolean hasLeftovers, Supplier<Optional<KernelException>> trial) {
        this.nodeIp = nodeIp;
        this.hasXfrm = hasXfrm;
        this.hasLeftovers = hasLeftovers;
        this.trial = trial;
    }

    /**
     * Looks at the kernel when the agent starts.
     *
     * @throws ExitException if the settings name {@code require} or {@code vti}, and the kernel cannot do that
     */
    public static EspSupport check(Config config, LinuxKernel kernel, Ipv4 nodeIp)
            throws ExitException, KernelException {
        boolean hasLeftovers = Xfrm.isInstalled();
        EspSupport support = new EspSupport(nodeIp, hasLeftovers || Xfrm.hasPolicies(), hasLeftovers, Xfrm::problem);
        if (config.encryptsAllPairs(nodeIp)) {
            support.test();
            support.follow(kernel.dump());
            support.refuseUnable(config, support.obstacle.isPresent() && wireGuardSuffices(config, kernel));
        }
        return support;
    }

    /**
     * Takes the features of this host's carriers. They lack WireGuard if the guard has fallen back to tc.
     *
     * @throws ExitException as {@link #check} does
     */
    public void carriersAre(Config config, Set<Feature> features) throws ExitException {
        wireGuard = features.contains(Feature.WIREGUARD);
        refuseUnable(config, wireGuard);
    }

    /** Returns whether an agent with these settings would pass the checks of its start. */
    boolean canStartWith(Config config) {
        if (config.encrypt() == Config.Encrypt.REQUIRE) {
            test();
        }
        try {
            refuseUnable(config, wireGuard);
            return true;
        } catch (ExitException e) {
            return false;
        }
    }

    private void refuseUnable(Config config, boolean hasWireGuard) throws ExitException {
        // A value of the mesh must not end the agent. Its pairs then have no traffic, and the status says why.
        boolean required = config.encrypt() == Config.Encrypt.REQUIRE && config.isSet(Setting.ENCRYPT);
        if (obstacle.isPresent()
                && (config.carriers().mode() == CarrierSettings.Mode.VTI || (required && !hasWireGuard))) {
            throw ExitException.of(
                    obstacle.get().errno(), "encrypt: " + obstacle.get().text());
        } else if (required && !bypassed.isEmpty()) {
            throw ExitException.unavailable("encrypt: " + bypassed);
        }
    }

    /** Returns whether settings and kernel let WireGuard take the place of ESP. */
    public static boolean wireGuardSuffices(Config config, LinuxKernel kernel) {
        return allowsWireGuard(config) && kernel.hasWireGuard();
    }

    /** Returns whether the settings let WireGuard take the place of ESP. */
    public static boolean allowsWireGuard(Config config) {
        return Selection.allows(config, "wireguard") && config.carriers().mode() != CarrierSettings.Mode.VTI;
    }

    /** Returns the problem of a host that cannot use ESP for this reason. */
    public static Problem withoutEsp(String obstacle, boolean wireGuard) {
        return wireGuard ? Code.ENCRYPT.note("only WireGuard can encrypt: " + obstacle) : Code.ENCRYPT.error(obstacle);
    }

    /** Tests ESP unless this run has done so. Returns whether the test has just failed. */
    synchronized boolean test() {
        if (tested) {
            return false;
        }
        tested = true;
        obstacle = trial.get();
        obstacle.ifPresent(why -> LOG.warn("cannot encrypt with ESP: {}", why.text()));
        return obstacle.isPresent();
    }

    /** Reads the sysctls of the link that has the node IP. */
    void follow(Dump dump) {
        bypassed = XfrmSwitches.problem(dump, nodeIp).orElse("");
    }

    /** Returns whether the addresses alone show that packets on this route may cross the internet. */
    boolean isPublic(Route route) {
        return nodeIp.crossesInternet() || route.gateway().crossesInternet();
    }

    Ipv4 nodeIp() {
        return nodeIp;
    }

    /** Returns whether an earlier run had left IPsec states or policies when this run began. */
    public boolean hasLeftovers() {
        return hasLeftovers;
    }

    boolean hasXfrm() {
        return hasXfrm;
    }

    boolean hasWireGuard() {
        return wireGuard;
    }

    /** Returns whether this host may offer ESP to its peers. It may until the test has failed. */
    boolean offersEsp() {
        return hasXfrm && obstacle.isEmpty();
    }

    /** Returns whether the kernel has IPsec policies, and obeys them. */
    public boolean hasPolicies() {
        return hasXfrm && bypassed.isEmpty();
    }

    /** Returns whether ESP is known not to work on this host. */
    public boolean fails() {
        return !hasPolicies() || obstacle.isPresent();
    }

    /** Returns why a pair cannot use ESP on this host, in a few words. */
    String failure() {
        return bypassed.isEmpty() ? "this host cannot encrypt" : bypassed;
    }

    /** Returns whether encryption has turned the segmentation offload of the tunnel links off. */
    public boolean limitsOffload() {
        return limitsOffload;
    }

    /** Notes whether encryption has turned that offload off, in this run or an earlier one. */
    public void limitsOffload(boolean now) {
        limitsOffload = now;
    }

    /** Returns what keeps this host from using ESP. */
    List<Problem> problems() {
        return Stream.concat(
                        obstacle.map(why -> withoutEsp(why.text(), wireGuard)).stream(),
                        bypassed.isEmpty() ? Stream.empty() : Stream.of(Code.ENCRYPT.error(bypassed)))
                .toList();
    }
}
