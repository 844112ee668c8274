package io.onlink.feature.encryption;

import io.onlink.base.config.CarrierSettings;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PairStatus.Kind;
import io.onlink.core.status.Problem;
import io.onlink.feature.encryption.xfrm.Xfrm;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Adds the facts and problems of encryption to the status. A host on which no pair encrypts has none.
 */
record EncryptionStatus(Config config, EspSupport support, Upgrade upgrade) {
    void describe(List<Peer> peers, Function<Peer, PairStatus> status, NodeStatus.Builder to) {
        int encrypted = 0;
        int plain = 0;
        boolean usesEsp = false;
        for (Peer peer : peers) {
            PairStatus pair = status.apply(peer);
            to.encryption(peer.name(), pair);
            problem(peer, pair).ifPresent(to::problem);
            encrypted += pair.kind() == Kind.ENCRYPTED ? 1 : 0;
            plain += pair.kind() == Kind.OFF || pair.kind() == Kind.PEER_OFF ? 1 : 0;
            usesEsp |= pair.sendsEsp();
        }
        if (!config.encryptsAllPairs(support.nodeIp())
                && peers.stream().allMatch(peer -> peer.mode() == PairMode.PLAIN)) {
            return;
        }
        to.fact(
                "encrypt",
                config.text(Setting.ENCRYPT) + ": " + encrypted + " of " + peers.size() + " peers encrypted, "
                        + Xfrm.droppedUnencrypted() + " unencrypted packets dropped"
                        + remarkOnUpgrade());
        support.problems().forEach(to::problem);
        if (support.limitsOffload() && plain > 0) {
            to.problem(
                    Code.ENCRYPT.note("the tunnel's segmentation offload is off, because esp4_offload is loaded or may"
                            + " be built in. That can cut the rate of bulk TCP to unencrypted peers to a third"));
        }
        if (config.carriers().mode() == CarrierSettings.Mode.SIT && usesEsp) {
            Problem note = Code.ENCRYPT.note(
                    "IPv6 uses gre to encrypted peers, because a sit link would accept unencrypted packets");
            to.problem(plain == 0 ? note.run("run", "onlink unset mode") : note);
        }
        if (config.carriers().direct() == CarrierSettings.Direct.AUTO && usesEsp) {
            to.problem(Code.NOT_IN_EFFECT.note(
                    "'direct: auto' is not in effect for encrypted peers: encryption needs a tunnel"));
        }
        if (config.insecure()) {
            to.problem(Code.ENCRYPT
                    .note("without a mesh key, any host can join and get keys")
                    .advise("remove insecure"));
        }
    }

    private String remarkOnUpgrade() {
        if (upgrade.isOpen(config)) {
            return "; since the upgrade, public pairs may use plain text until all are encrypted";
        }
        List<NodeName> awaited =
                upgrade.awaited(config).stream().map(Upgrade.Awaited::name).toList();
        return awaited.isEmpty()
                ? ""
                : "; public pairs may still use plain text with hosts that have missed the upgrade: "
                        + Problem.some(awaited);
    }

    private static Optional<Problem> problem(Peer peer, PairStatus pair) {
        boolean readable = peer.isPublic()
                && peer.mode() == PairMode.PREFER
                && pair.kind() == Kind.NEGOTIATING
                && !pair.sendsEsp();
        if (!pair.kind().isProblem() && !readable) {
            return Optional.empty();
        }

        Problem problem = Code.NOT_ENCRYPTED
                .error("traffic with " + peer.name() + " is " + pair.text())
                .about(peer.name());
        return Optional.of(
                pair.kind() == Kind.BLOCKED
                        ? problem.advise("'onlink doctor' on " + peer.name() + " checks its own firewall")
                        : problem);
    }
}
