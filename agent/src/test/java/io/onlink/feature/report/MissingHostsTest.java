package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.control.Statuses;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This test shows when a missing host is an error. The host under test is a. */
class MissingHostsTest {
    private static final long SECOND = 1_000_000_000;

    /** Each word is a peer. It may end with "-silent", "-ephemeral" or "-waiting". */
    private static PassReport pass(String peers) {
        List<Advertisement> known = new ArrayList<>();
        Map<NodeName, Silence> silent = new HashMap<>();
        for (String word : peers.isEmpty() ? new String[0] : peers.split(" ", -1)) {
            int number = word.charAt(0) - 'a' + 1;
            Advertisement peer = Claims.one(word.charAt(0) + " 192.0.2." + number
                    + (word.endsWith("-waiting") ? "" : " 10.42." + number + ".0/24"));
            Set<Feature> features = Set.of(word.endsWith("-ephemeral") ? Feature.EPHEMERAL : Feature.BASELINE);
            known.add(new Advertisement(
                    peer.name(), peer.run(), peer.claim(), new Capabilities(features, Attachment.NONE)));
            if (word.endsWith("-silent")) {
                silent.put(peer.name(), Silence.REACHABLE);
            }
        }
        return Reports.of(
                new Status(true, true, 0, 0, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, silent),
                new PassReport.News(known, known, List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of()));
    }

    private static String text(List<Problem> problems) {
        return problems.stream()
                .map(one -> (one.isNote() ? "note " : "error ") + one)
                .toList()
                .toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            b                 | c   | \\[note c is gone
            b-ephemeral       | c   | \\[error this host has lost c, its only lasting peer
            b                 | c d | \\[note c, d are gone
            ''                | c   | \\[error .*network has failed, or c is down; check this host's network
            ''                | b c | \\[error .*peers: b, c; check this host's network.*onlink forget b c
            d-ephemeral       | b c | \\[error .*lost all its lasting peers
            b-silent c-silent | ''  | \\[error this host hears no other agent
            b-silent          | ''  | \\[]
            b-silent c        | ''  | \\[]
            ''                | ''  | \\[]
            """)
    void theseHostsGiveThisProblem(String peers, String gone, String expected) {
        List<NodeName> names = Stream.of(gone.split(" ", -1))
                .filter(name -> !name.isEmpty())
                .map(NodeName::new)
                .toList();

        assertThat(text(MissingHosts.NONE.after(pass(peers), 0).problems(names, true, 0)))
                .containsPattern("^" + expected);
    }

    @Test
    void hostWithoutASubnetBecomesAnError() {
        MissingHosts missing = MissingHosts.NONE.after(pass("b-waiting"), 0).after(pass("b-waiting c"), 10 * SECOND);

        assertThat(text(missing.problems(List.of(), true, 14 * SECOND)))
                .startsWith("[note no subnet is chosen yet on b");
        assertThat(text(missing.problems(List.of(), true, 15 * SECOND)))
                .startsWith("[error no subnet is chosen yet on b");
        assertThat(missing.after(pass("b c"), 16 * SECOND).withoutSubnet(99 * SECOND))
                .isEmpty();
    }

    private static String errors(SilentMembers members) {
        NodeStatus.Builder status = new NodeStatus.Builder(Statuses.A, true);
        members.describe(status);
        return text(status.build().problems());
    }

    @Test
    void newerHostNamesASilentMemberUntilItReachesIt() {
        SilentMembers old = new SilentMembers(new NodeName("b"), 0);
        assertThat(old.afterPass(pass("a-silent c-silent d-silent e"), 0)).hasSize(1);
        SilentMembers newer = new SilentMembers(new NodeName("a"), 0);
        assertThat(newer.afterPass(pass("b d"), 0)).hasSize(2);

        newer.hear(List.of(old.answer(), "", "no/name reached\nf\n"));

        assertThat(errors(newer))
                .matches("\\[error this host has no route to c, [^\\]]*gossip there]")
                .containsOnlyOnce("error");
        assertThat(newer.afterPass(pass("b c d"), SECOND)).isEmpty();
        assertThat(errors(newer)).isEqualTo("[]");
    }

    @Test
    void hostAsksTwiceAndThenOnlyWhileItMissesAMember() {
        SilentMembers members = new SilentMembers(new NodeName("a"), 0);
        long now = 0;
        for (String answer : List.of("", "c reached\n", "c reached\n", "")) {
            assertThat(members.afterPass(pass("b"), now)).hasSize(1);
            members.hear(List.of(answer));
            now += 30 * SECOND;
        }

        assertThat(errors(members)).isEqualTo("[]");
        assertThat(members.afterPass(pass("b"), now)).isEmpty();
    }
}
