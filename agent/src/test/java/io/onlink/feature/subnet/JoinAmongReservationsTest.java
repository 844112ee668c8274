package io.onlink.feature.subnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.EventQueue;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.claim.ChoiceOptions;
import io.onlink.core.mesh.claim.ClaimPolicies;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.mesh.member.ReservedSubnets.Reserved;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One member answers newcomers in rounds of gossip. Each advertisement of a newcomer costs all members a pass. */
class JoinAmongReservationsTest {
    private static final Prefix OVERLAY = Prefix.parse("10.42.0.0/16");
    private static final Advertisement MEMBER = Claims.one("a 172.16.0.1 10.42.0.0/24");

    private final Map<NodeName, Advertisement> adverts = new LinkedHashMap<>();
    private int advertisements;

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the length of the reserved subnets, how many of them are free, the wanted length, newcomers
            24, 0,  24, 1
            24, 1,  24, 1
            24, 0,  24, 10
            24, 10, 24, 10
            27, 0,  27, 1
            27, 3,  27, 10
            27, 0,  24, 3
            24, 0,  28, 3
            """)
    void newcomerNeedsFewAdvertisements(int reservedLength, int free, int wantedLength, int newcomers)
            throws InterruptedException {
        List<Prefix> subnets = new ArrayList<>(IntStream.range(0, 1 << (reservedLength - OVERLAY.length()))
                .mapToObj(number -> OVERLAY.subnet(reservedLength, number))
                .filter(subnet -> !subnet.overlaps(MEMBER.subnets().get(0)))
                .toList());
        Collections.shuffle(subnets, new Random(1));
        ReservedSubnets reserved = new ReservedSubnets(IntStream.range(free, subnets.size())
                .mapToObj(n -> new Reserved(new NodeName("old-" + n), Ipv4.parse("172.20.0.1"), subnets.get(n)))
                .toList());
        HeldSubnets member = new HeldSubnets(reserved);

        settle(
                IntStream.range(0, newcomers)
                        .mapToObj(n ->
                                search(Claims.one("n" + n + " 172.16.1." + (n + 1) + " @0"), wantedLength, reserved))
                        .toList(),
                member);

        assertThat(advertisements).isLessThanOrEqualTo((newcomers == 1 ? 2 : 4) * newcomers);
        assertThat(adverts.values()).hasSize(newcomers).noneMatch(member::objectsTo);
        List<Prefix> wanted = adverts.values().stream()
                .map(advert -> advert.reservations().wanted().orElseThrow())
                .toList();
        assertThat(wanted).doesNotHaveDuplicates();
        if (wantedLength == reservedLength) {
            assertThat(subnets.subList(0, 2 * newcomers - 1))
                    .as("the free subnets, and then the oldest reservations")
                    .containsAll(wanted);
        }
    }

    private void settle(List<SubnetSearch> searches, HeldSubnets member) throws InterruptedException {
        for (int before = -1; before != advertisements; ) {
            before = advertisements;
            List<Advertisement> heard = List.copyOf(adverts.values());
            Advertisement answer = MEMBER.reserving(
                    new Reservations(Optional.empty(), member.toTell(heard::stream, Stream::empty, List.of())));
            for (SubnetSearch search : searches) {
                EventQueue events = new EventQueue();
                events.gossip(new MembershipSnapshot(
                        Stream.concat(Stream.of(answer), heard.stream()).toList(), Set.of(), List.of(), true));
                assertThat(search.step(events.take(0))).isEmpty();
            }
        }
    }

    private SubnetSearch search(Advertisement self, int length, ReservedSubnets ofMember) {
        List<Prefix> overlay = List.of(OVERLAY);
        SubnetSearch search = new SubnetSearch(
                ChoiceOptions.of(self, ClaimPolicies.of(overlay, 8, Optional.empty()), overlay, length),
                Optional.empty(),
                new ReservedSubnets(List.of()),
                new Recorded(),
                List::of,
                () -> 0);
        search.fetchFrom((member, done) -> done.accept(ofMember));
        return search;
    }

    private final class Recorded implements Membership {
        @Override
        public void start() {}

        @Override
        public void advertise(Advertisement self) {
            adverts.put(self.name(), self);
            advertisements++;
        }

        @Override
        public Set<Ipv4> seeds() {
            return Set.of();
        }

        @Override
        public void leave() {}

        @Override
        public void close() {}
    }
}
