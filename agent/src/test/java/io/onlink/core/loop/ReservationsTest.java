package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.mesh.member.ReservedSubnets;
import io.onlink.core.state.ListFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.subnet.HeldSubnets;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** In these tests host a removes its routes to host b and reserves b's subnet, and the new host n wants that subnet. */
class ReservationsTest {
    private static final Advertisement B = Claims.one("b 172.16.165.2 10.42.2.0/24 @1");
    private static final Advertisement C = Claims.one("c 172.16.165.3 10.42.3.0/24 @2");
    private static final Advertisement N = wants("n 172.16.165.9", "10.42.2.0/24");

    private final DrivenAgent a = new DrivenAgent(0);

    private static Advertisement wants(String host, String subnet) {
        return Claims.one(host).reserving(new Reservations(Optional.of(Prefix.parse(subnet)), List.of()));
    }

    /**
     * Tells host a that these peers are alive. Returns the subnets that host a then advertises as reserved, each with
     * its owner and the age of the reservation.
     */
    private List<String> alive(Advertisement... peers) throws InterruptedException {
        a.events.gossip(new MembershipSnapshot(List.of(peers), Set.of(), List.of(), true));
        a.step(0);
        return a.advertised.get(a.advertised.size() - 1).reservations().held().stream()
                .map(held -> held.owner() + " " + held.subnet() + " " + held.age())
                .toList();
    }

    private void dies(Advertisement peer) throws InterruptedException {
        alive(peer, C);
        alive(C);
        a.events.answered(peer.name(), peer.boot(), Reachability.NO_ANSWER);
        a.step(0);
    }

    @Test
    void subnetStaysReservedForDays() throws InterruptedException {
        dies(B);
        a.step(500_000);
        assertThat(alive(C, N)).containsExactly("b 10.42.2.0/24 1");
        assertThat(a.acknowledged).isEmpty();
        assertThat(a.files.reserved).hasToString("[b 172.16.165.2 10.42.2.0/24]");
    }

    @Test
    void returningHostGetsItsSubnetAtOnce() throws InterruptedException {
        dies(B);
        assertThat(alive(C, wants("b 172.16.165.2", "10.42.2.0/24"))).isEmpty();
        assertThat(a.acknowledged).hasSize(1);
        alive(B, C);
        assertThat(a.files.reserved).isEmpty();
        assertThat(a.givenOut).isEmpty();
    }

    @Test
    void fastRebootReservesTheSubnetToo() throws InterruptedException {
        alive(B, C);
        assertThat(alive(C, Claims.one("b 172.16.165.2"), N)).containsExactly("b 10.42.2.0/24 1");
    }

    @Test
    void chooserThatFindsNoFreeSubnetGetsTheReservedOneAtOnce() throws InterruptedException {
        dies(B);
        Reservations.Held known = new Reservations.Held(B.name(), B.subnets().get(0), 1);
        Advertisement informed =
                overTheWire(N.reserving(new Reservations(N.reservations().wanted(), List.of(known))));
        assertThat(alive(C, informed)).isEmpty();
        assertThat(a.acknowledged).containsExactly(informed);
    }

    @Test
    void longListKeepsItsOldestReservations() {
        String oldest = "b 172.16.165.2 10.42.2.0/24\n";
        ReservedSubnets all = ReservedSubnets.parse(oldest + "d 172.16.165.4 10.42.4.0/24\n");
        assertThat(ReservedSubnets.parse(all.text(1000)).oldestFirst()).hasSize(2);
        assertThat(all.text(oldest.length() + 10)).isEqualTo(oldest);
        assertThat(ReservedSubnets.parse("b 172.16").oldestFirst()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"leave", "forget", "remove", "deleted Node", "short-lived"})
    void subnetOfAFormerHostIsFree(String end) throws InterruptedException {
        dies(end.equals("short-lived") ? Claims.ephemeral("b 172.16.165.2 10.42.2.0/24") : B);
        switch (end) {
            case "leave" -> {
                Advertisement leaver = Claims.keyed("b 172.16.165.2 10.42.2.0/24 @1");
                alive(leaver, C);
                a.events.gossip(Claims.afterLeaves(List.of(leaver), List.of(C)));
            }
            case "forget" -> {
                a.step(3600);
                a.register.forget(List.of(B.name()));
            }
            case "remove" -> a.register.remove(new Removal(KnownNode.of(B, 0), KnownNode.NONE));
            case "deleted Node" -> a.events.deleted(B);
            default -> {}
        }
        a.step(0);
        assertThat(alive(C, N)).isEmpty();
        assertThat(a.acknowledged).containsExactly(N);
        assertThat(a.files.reserved).isEmpty();
    }

    @Test
    void refusedClaimReservesNothing() throws InterruptedException {
        dies(Claims.one("b 172.16.165.2 10.42.1.0/24 @0"));
        dies(Claims.one("d 172.16.165.4 10.42.3.0/24 @9"));
        assertThat(a.register.reserved().oldestFirst()).isEmpty();
    }

    @Test
    void renamedHostKeepsItsSubnet() throws InterruptedException {
        dies(B);
        assertThat(alive(C, wants("n 172.16.165.2", "10.42.2.0/24"))).isEmpty();
    }

    @Test
    void historyNamesTheNewOwner() throws InterruptedException {
        dies(B);
        alive(C, Claims.one("n 172.16.165.9 10.42.2.0/24"));
        assertThat(a.givenOut).containsExactly("10.42.2.0/24 from b to n");
        assertThat(a.files.reserved).isEmpty();
    }

    @Test
    void ipv6SubnetIsReservedAfterARestart(@TempDir Path state) {
        ListFile.reserved(StateDirectory.of(state))
                .keep(List.of(ReservedSubnets.Reserved.parse("b 172.16.165.2 fd42:0:0:200::/64")));
        assertThat(state.resolve("reserved"))
                .content(StandardCharsets.ISO_8859_1)
                .startsWith("onlink reserved 1\nb 172.16.165.2 fd42:0:0:200::/64\n");
        HeldSubnets held = new HeldSubnets(
                new ReservedSubnets(ListFile.reserved(StateDirectory.of(state)).last()));
        Prefix ipv6 = Prefix.parse("fd42:0:0:200::/64");
        Advertisement both =
                overTheWire(N.reserving(new Reservations(N.reservations().wanted(), Optional.of(ipv6), List.of())));

        List<Reservations.Held> told = held.toTell(() -> Stream.of(both), Stream::empty, List.of());

        assertThat(overTheWire(C.reserving(new Reservations(Optional.empty(), told)))
                        .reservations()
                        .held())
                .containsExactly(new Reservations.Held(B.name(), ipv6, 1));
        assertThat(held.objectsTo(N)).isFalse();
    }

    @Test
    void bootingMemberSpeaksForThePeersOfItsLastRun() {
        assertThat(new HeldSubnets(a.register.reserved().with(List.of(B))).objectsTo(N))
                .isTrue();
    }

    private static Advertisement overTheWire(Advertisement claim) {
        return AdvertisementCodec.decode(AdvertisementCodec.encode(claim));
    }
}
