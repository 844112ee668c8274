package io.onlink.feature.nat;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.mesh.Site;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.feature.grants.GrantAdvice;
import io.onlink.feature.nat.AddressCheck.Finding;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the setting {@code public-ip}: chooses the address that this run advertises, and reacts when members see
 * this host at another address.
 */
public final class PublicAddress implements Subsystem {
    private static final Logger LOG = LoggerFactory.getLogger(PublicAddress.class);

    /** The shortest time between two changes of the public address. Each change restarts the agent. */
    private static final Duration PAUSE = Duration.ofSeconds(30);

    private final Config config;
    private final Ipv4 nodeIp;
    private final Optional<Grant> grant;
    private final Optional<Ipv4> advertised;
    private final Consumer<Ipv4> move;

    /** Whether this run began because the public address had changed. */
    private final boolean moved;

    private final long startedAt = System.nanoTime();
    private final ProblemLog problems;

    /**
     * Chooses the advertised address from the settings and the earlier runs, without asking any member.
     *
     * @param found the new public address, if the previous run has ended to move to it
     * @param stored the public address that this node IP had last; behind shared NAT, the placeholder
     * @param move starts the agent again with a new public address
     */
    public PublicAddress(
            Config config,
            Ipv4 nodeIp,
            Optional<Grant> grant,
            Optional<Ipv4> found,
            Optional<Ipv4> stored,
            Consumer<Ipv4> move,
            History history) {
        this.config = config;
        this.nodeIp = nodeIp;
        this.grant = grant;
        this.move = move;
        this.moved = found.isPresent();
        this.problems = new ProblemLog(history);
        this.advertised = (config.autoPublicIp()
                        ? found.or(() -> stored).filter(this::isGranted)
                        : config.sharedNat() ? stored : config.publicIp())
                .filter(address -> !address.equals(nodeIp));
    }

    private boolean isGranted(Ipv4 address) {
        return grant.map(one -> one.nodeIps().contains(address)).orElse(true);
    }

    /** Returns the public address that this run advertises, or empty if it advertises its node IP. */
    public Optional<Ipv4> advertised() {
        return advertised;
    }

    /** Returns this host's private network and NAT addresses. A new public address keeps the network's name. */
    public Site site() {
        return new Site(config.privateNetwork().orElse(""), advertised.map(address -> new Site.Nat(nodeIp, address)));
    }

    /** Whether members should be asked at which address they see this host. */
    public boolean needsCheck() {
        return (advertised.isPresent() && !config.sharedNat()) || (config.autoPublicIp() && nodeIp.isPrivate());
    }

    /** Takes each result of the {@link AddressCheck}, and moves to the found address or reports a problem. */
    public void found(Optional<Finding> finding) {
        Finding usable = finding.filter(one -> one.reached() && config.autoPublicIp() && isGranted(one.address()))
                .orElse(null);
        if (usable == null) {
            problems.update(finding.map(this::problem).stream().toList());
        } else if (!moved || System.nanoTime() - startedAt >= PAUSE.toNanos()) {
            LOG.info(
                    "{} has reached this host at {}; advertising that address in place of {}",
                    usable.member(),
                    usable.address(),
                    advertised.orElse(nodeIp));
            move.accept(usable.address());
        }
    }

    private Problem problem(Finding finding) {
        Ipv4 address = finding.address();
        String text = "members see this host at " + address;
        if (!finding.reached()) {
            return Code.PUBLIC_IP
                    .error(text + ", but cannot connect to port " + config.gossipPort() + " there")
                    .advise("if that address is this host's alone (1:1 NAT), open the port, UDP and TCP;"
                            + " otherwise run 'onlink reset', and join again");
        }
        String advice = grant.isEmpty()
                ? "run " + Problem.invite(address) + " on a member"
                : new GrantAdvice(config, nodeIp, Optional.of(address)).renewal();
        return isGranted(address)
                ? Code.PUBLIC_IP
                        .error(text + ", but its public-ip is " + advertised.orElse(nodeIp))
                        .advise("to change it to auto, " + advice)
                : Code.PUBLIC_IP
                        .error(text + ", but its grant lacks that address")
                        .advise(advice);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problems.current().forEach(to::problem);
    }
}
