package io.onlink.daemon;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.extension.Subsystem;
import io.onlink.linux.rtnetlink.KernelMonitor;
import io.onlink.observe.ConvergenceTimer;
import io.onlink.observe.history.ChangeAttribution;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the callbacks of gossip and the kernel monitor to the event queue and to the parts that observe them. */
record EventRouter(
        EventQueue events,
        ConvergenceTimer convergence,
        ChangeAttribution attribution,
        KeyProofs proofs,
        List<Subsystem> subsystems)
        implements Membership.Listener, KernelMonitor.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(EventRouter.class);

    @Override
    public void gossip(MembershipSnapshot snapshot, long eventAt) {
        events.gossip(snapshot, eventAt, System.nanoTime());
    }

    @Override
    public void confirmed(Advertisement advert) {
        events.confirmed(advert);
    }

    @Override
    public void heard(Ipv4 address, long boot) {
        proofs.gossipFrom(address, boot);
    }

    @Override
    public void changed() {
        events.kernelChanged();
    }

    @Override
    public void portsChanged() {
        subsystems.forEach(Subsystem::portsChanged);
    }

    @Override
    public void echoed(Prefix dst, boolean there) {
        convergence.notified(dst, there, System.nanoTime());
    }

    @Override
    public void touched(@Nullable Prefix dst, int port) {
        attribution.changed(dst, port, System.nanoTime());
    }

    @Override
    public void overrun() {
        convergence.overrun();
        events.overrun();
    }

    @Override
    public void failed(String reason) {
        LOG.warn("{}; until that works again, changes by other programs are repaired at the next resync only", reason);
    }
}
