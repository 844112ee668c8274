package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Peers;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.NodeStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StrictReadinessTest {
    /** Each peer is given by its setting encrypt, or is "silent". */
    private static NodeStatus status(String encrypt, String peers) {
        NodeStatus.Self a = Statuses.A;
        NodeStatus.Builder status =
                new NodeStatus.Builder(new NodeStatus.Self(a.name(), a.nodeIp(), a.subnets(), "test", encrypt), false);
        List<Peer> all = new ArrayList<>();
        Map<NodeName, Silence> lost = new HashMap<>();
        for (String setting : peers.isEmpty() ? List.<String>of() : List.of(peers.split(" "))) {
            NodeName name = new NodeName("n" + all.size());
            Set<Feature> features = switch (setting) {
                case "require" -> Set.of(Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED);
                case "prefer", "silent" -> Set.of(Feature.ENCRYPT);
                default -> Set.of();
            };
            all.add(Peers.seenWith(
                    Config.Encrypt.valueOf(encrypt.toUpperCase(Locale.ROOT)),
                    new Peer(
                            name,
                            new Ipv4(all.size() + 1),
                            List.of(Prefix.parse("10.43." + all.size() + ".0/24")),
                            0,
                            features)));
            if (setting.equals("silent")) {
                lost.put(name, Silence.REACHABLE);
            }
        }
        status.view(new PeerView(all, List.of()), true, lost);
        return status.build();
    }

    @ParameterizedTest
    @CsvSource({
        "require, off off, false",
        "require, off silent, false",
        "off, require require, true",
        "require, off prefer, true",
        "off, require off, true",
        "prefer, off require, true",
        "require, silent, true",
        "require, '', true"
    })
    void refusingAllLivePeersIsNotReady(String encrypt, String peers, boolean ready) {
        assertThat(new StrictReadiness(family -> true)
                        .objection(status(encrypt, peers))
                        .isEmpty())
                .isEqualTo(ready);
    }

    @Test
    void forwardingOfTheOwnFamiliesMustBeOn() {
        assertThat(new StrictReadiness(family -> family == Family.IPV4).objection(status("off", "off")))
                .isEmpty();
        assertThat(new StrictReadiness(family -> family == Family.IPV6).objection(status("off", "off")))
                .hasValue("forwarding is off; see 'onlink status'");
    }

    @Test
    void runningAgentStaysReadyWhenRefused() {
        StrictReadiness readiness = new StrictReadiness(family -> true);

        assertThat(readiness.objection(status("off", "off"))).isEmpty();
        assertThat(readiness.objection(status("off", "require"))).isEmpty();
    }
}
