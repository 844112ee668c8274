package io.onlink.feature.access;

import io.onlink.base.config.Config;
import io.onlink.base.config.Origin;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.Protection;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.observe.history.History;
import io.onlink.observe.metrics.Readings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the access rules on, changes them and turns them off while the agent runs, because the mesh's settings can
 * change at any time. With {@code access: off}, it has nothing in the kernel. It must come before IPsec and the guard.
 */
public final class AccessSwitch implements Subsystem, Protection {
    private static final Protection NOTHING = new Protection() {};
    private static final String NO_GUARD = "access rules need the packet guard of nftables";

    private final Supplier<Config> settings;
    private final Host host;
    private final History history;

    private volatile Config applied;
    private volatile @Nullable AccessControl control;
    private volatile List<Peer> peers = List.of();

    // Only the loop's thread uses the remaining fields.
    private Protection rules = NOTHING;
    private Dump dump;
    private @Nullable Plan lastPlan;
    private boolean started;

    /**
     * What the rules need to know about this host.
     *
     * @param guarded whether the packet guard checks the sources on all carriers
     * @param instances gives the instances of services that run here
     */
    public record Host(List<Prefix> subnets, boolean guarded, Supplier<List<Instance>> instances, Runnable passSoon) {}

    /** Throws an {@link ExitException} if this host itself asks for rules that it cannot enforce. */
    public AccessSwitch(Supplier<Config> settings, Host host, Dump dump, History history)
            throws ExitException, KernelException {
        this.settings = settings;
        this.host = host;
        this.dump = dump;
        this.history = history;
        this.applied = settings.get();
        open(applied);
    }

    private void open(Config config) throws ExitException, KernelException {
        close();
        AccessControl opened = AccessControl.of(enforceable(config), host.subnets, host.guarded, history)
                .orElse(null);
        control = opened;
        if (opened != null) {
            opened.watchContainers(dump, host.passSoon);
            rules = opened.protection(host.instances);
            if (started) {
                opened.begin();
            }
        }
    }

    /** A value of the mesh must not end the agent. */
    private boolean lacksGuard(Config config) {
        return (!host.guarded || config.guard() == Config.PacketGuard.OFF)
                && config.access() != Config.AccessMode.OFF
                && config.isFromMesh(Setting.ACCESS);
    }

    /** Returns these settings without the mesh's rules, if this host cannot enforce those. */
    public Config enforceable(Config config) {
        return lacksGuard(config) ? config.with(Map.of(Setting.ACCESS, "off"), Origin.mesh(NO_GUARD)) : config;
    }

    /** Returns why the mesh's rules are not in force on this host. Any thread may call it. */
    public Optional<String> obstacle() {
        return lacksGuard(applied) ? Optional.of(NO_GUARD) : Optional.empty();
    }

    /** Returns what these settings would cut off here. Any thread may call it. */
    public List<String> risks(Config before, Config after) {
        if (lacksGuard(after)) {
            return List.of(NO_GUARD);
        } else if (after.access() == Config.AccessMode.OFF || !after.isFromMesh(Setting.ACCESS)) {
            return List.of();
        }
        try {
            AccessTable.probe(new AccessPolicy(after, host.subnets));
        } catch (KernelException e) {
            return List.of(e.text());
        }
        boolean same = before.access() == after.access()
                && before.allow().equals(after.allow())
                && before.serviceHosts().equals(after.serviceHosts());
        // A host that is alone has no traffic that it could count first.
        return same || peers.isEmpty()
                ? List.of()
                : new LockOut(before, after, host.subnets, Senders.of(peers)).risks();
    }

    @Override
    public void follow(Dump now) {
        dump = now;
    }

    @Override
    public void ensure(Plan installed) throws KernelException {
        Config next = settings.get();
        if (!next.equals(applied)) {
            change(next);
            applied = next;
        }
        rules.ensure(installed);
    }

    private void change(Config next) throws KernelException {
        if (rules.equals(NOTHING) || next.access() == Config.AccessMode.OFF) {
            try {
                open(next);
            } catch (ExitException e) {
                throw new KernelException(e.text(), "");
            }
        }
        AccessControl running = control;
        if (running != null) {
            running.follow(next, lastPlan);
        }
    }

    @Override
    public void widen(Plan plan) throws KernelException {
        lastPlan = null;
        rules.widen(plan);
    }

    @Override
    public void narrow(Plan plan) throws KernelException {
        rules.narrow(plan);
        lastPlan = started ? plan : null;
    }

    @Override
    public boolean repaired() {
        return rules.repaired();
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        started = true;
        running().ifPresent(AccessControl::begin);
    }

    @Override
    public void afterPass(PassReport report) {
        peers = report.status().view().peers();
        running().ifPresent(access -> access.afterPass(report));
    }

    @Override
    public void portsChanged() {
        running().ifPresent(AccessControl::portsChanged);
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        running().ifPresent(access -> access.describe(to));
        obstacle()
                .ifPresent(
                        why -> to.problem(Code.ACCESS.error("the mesh's rules are not in force here, because " + why)));
    }

    @Override
    public void measure(Readings to) throws KernelException {
        AccessControl running = control;
        if (running != null) {
            running.measure(to);
        }
    }

    private Optional<AccessControl> running() {
        return Optional.ofNullable(control);
    }

    @Override
    public void close() {
        running().ifPresent(AccessControl::close);
        control = null;
        rules = NOTHING;
    }
}
