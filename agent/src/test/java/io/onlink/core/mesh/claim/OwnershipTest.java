package io.onlink.core.mesh.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.Grants;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Every node decides the same about conflicting claims, in whatever order they arrive. */
class OwnershipTest {
    private static final Advertisement OBSERVER = Claims.one("observer 192.0.2.200 @0");
    private static final List<Prefix> OVERLAY = List.of(Prefix.parse("10.42.0.0/16"));
    private static final ClaimPolicy OPEN = ClaimPolicies.of(OVERLAY, 18, Optional.empty());
    private static final int SETS = 400;

    private static Map<NodeName, List<Prefix>> owned(Map<NodeName, Peer> owners) {
        Map<NodeName, List<Prefix>> owned = new TreeMap<>();
        owners.forEach((name, peer) -> owned.put(name, peer.subnets()));
        return owned;
    }

    /**
     * 2 to 20 conflicting claims: equal and overlapping subnets, shared names and node IPs, node IPs inside subnets, equal and
     * missing seniority, subnets that are too large or outside the overlay.
     */
    private static List<Advertisement> conflictingClaims(Random random) {
        List<Advertisement> claims = new ArrayList<>();
        int count = 2 + random.nextInt(19);
        for (int i = 0; i < count; i++) {
            String name = "n" + random.nextInt(count);
            boolean inside = random.nextInt(8) == 0;
            Ipv4 ip =
                    inside ? new Ipv4(0x0a2a0001 + random.nextInt(0x1000)) : new Ipv4(0xac10a501 + random.nextInt(20));
            Set<Prefix> subnets = new java.util.TreeSet<>();
            for (int s = random.nextInt(3); s >= 0; s--) {
                int base = random.nextInt(20) == 0 ? 0x0a2b0000 : 0x0a2a0000;
                subnets.add(Prefix.of(new Ipv4(base | random.nextInt(0x1000)), 17 + random.nextInt(12)));
            }
            claims.add(Advertisements.of(
                    new NodeName(name),
                    i + 1,
                    1 + random.nextInt(2),
                    ip,
                    5114,
                    List.copyOf(subnets),
                    random.nextInt(4),
                    "test"));
        }
        return claims;
    }

    @Test
    void orderOfArrivalDoesNotMatter() {
        for (int seed = 0; seed < SETS; seed++) {
            Random random = new Random(seed);
            List<Advertisement> claims = conflictingClaims(random);
            Ownership first = Ownership.of(OPEN, claims, OBSERVER);
            for (int i = 0; i < 5; i++) {
                Collections.shuffle(claims, random);
                Ownership again = Ownership.of(OPEN, claims, OBSERVER);
                assertThat(again.owners()).as("seed %d", seed).isEqualTo(first.owners());
                assertThat(again.rejections())
                        .as("seed %d", seed)
                        .containsExactlyInAnyOrderElementsOf(first.rejections());
            }
        }
    }

    @Test
    void everyNodeDecidesTheSame() {
        for (int seed = 0; seed < SETS; seed++) {
            List<Advertisement> claims = conflictingClaims(new Random(seed));
            Map<NodeName, List<Prefix>> owned =
                    owned(Ownership.of(OPEN, claims, OBSERVER).owners());
            for (Advertisement self : claims) {
                List<Advertisement> others =
                        claims.stream().filter(claim -> !claim.equals(self)).toList();
                PeerView view = PeerView.of(new LocalConstraints(self, OPEN, Set.of(), Set.of(), Set.of()), others);
                for (Peer peer : view.peers()) {
                    assertThat(owned.get(peer.name()))
                            .as("seed %d, %s at %s", seed, peer.name(), self.name())
                            .containsAll(peer.subnets());
                }
                // If a subnet's owner gets no route here, this host's own addresses are the reason, and it is reported.
                owned.forEach((name, subnets) -> subnets.stream()
                        .filter(subnet -> !name.equals(self.name()) && !has(view, name, subnet))
                        .forEach(subnet -> assertThat(view.rejections())
                                .as("%s of %s at %s", subnet, name, self.name())
                                .anyMatch(r -> r.member().equals(name.text()) && isLocal(r))));
            }
        }
    }

    private static boolean has(PeerView view, NodeName name, Prefix subnet) {
        return view.peers().stream()
                .anyMatch(peer -> peer.name().equals(name) && peer.subnets().contains(subnet));
    }

    private static boolean isLocal(Rejection rejection) {
        return rejection.text().contains("this host");
    }

    @Test
    void ownedSubnetsNeverOverlap() {
        for (int seed = 0; seed < SETS; seed++) {
            Map<NodeName, Peer> owners = Ownership.of(OPEN, conflictingClaims(new Random(seed)), OBSERVER)
                    .owners();
            List<Prefix> all =
                    owners.values().stream().flatMap(p -> p.subnets().stream()).toList();
            for (Prefix one : all) {
                assertThat(all.stream().filter(one::overlaps))
                        .as("seed %d", seed)
                        .containsExactly(one);
                assertThat(owners.values()).as("seed %d", seed).noneMatch(p -> one.contains(p.nodeIp()));
                assertThat(one.length()).isGreaterThanOrEqualTo(18);
            }
            assertThat(owners.values().stream().map(Peer::nodeIp)).doesNotHaveDuplicates();
        }
    }

    @Test
    void olderClaimsKeepTheirSubnets() {
        for (int seed = 0; seed < SETS; seed++) {
            Random random = new Random(seed);
            List<Advertisement> claims = new ArrayList<>();
            for (Advertisement claim : conflictingClaims(random)) {
                claims.add(claim.ranked(claim.generation(), 1 + random.nextInt(4)));
            }
            Map<NodeName, Peer> before = Ownership.of(OPEN, claims, OBSERVER).owners();
            for (Advertisement late : conflictingClaims(random)) {
                NodeName fresh = new NodeName("late-" + late.name());
                long seniority = random.nextBoolean() ? 0 : 9 + random.nextInt(3);
                claims.add(Advertisements.of(
                        fresh, late.boot(), 1, late.nodeIp(), 5114, late.subnets(), seniority, "test"));
            }
            Collections.shuffle(claims, random);
            assertThat(Ownership.of(OPEN, claims, OBSERVER).owners())
                    .as("seed %d", seed)
                    .containsAllEntriesOf(before);
        }
    }

    @Test
    void losingNodeSeesWhichNodeWon() {
        PeerView atLoser = PeerView.of(
                new LocalConstraints(
                        Claims.one("b 172.16.165.244 10.42.2.0/24 @2"), OPEN, Set.of(), Set.of(), Set.of()),
                Claims.of("c 172.16.168.113 10.42.2.128/25 @1"));
        assertThat(atLoser.peers()).isEmpty();
        assertThat(atLoser.rejections())
                .extracting(r -> r.member() + " " + r.reason().label() + " " + r.text())
                .containsExactly(
                        "b contested 10.42.2.0/24 overlaps 10.42.2.128/25, which c claimed first",
                        "c own_subnet 10.42.2.128/25 overlaps this host's subnet 10.42.2.0/24");
    }

    private static Advertisement with(String line, String grant) {
        Advertisement claim = Claims.one(line);
        return new Advertisement(
                claim.name(),
                new Run(claim.boot(), claim.generation(), 5114, "test", Optional.empty()),
                new Claim(
                        claim.nodeIp(),
                        claim.subnets(),
                        claim.seniority(),
                        grant.isEmpty()
                                ? io.onlink.core.mesh.grant.GrantToken.NONE
                                : Grants.of("ours").token(grant),
                        false,
                        Reservations.NONE),
                new Capabilities(Set.of(), Attachment.NONE));
    }

    @Test
    void authorityAcceptsGrantedClaimsOnly() {
        ClaimPolicy signed =
                ClaimPolicies.of(OVERLAY, 18, Optional.of(Grants.of("ours").authority()));
        String b = "b 172.16.165.244 10.42.2.0/24";
        Advertisement stolen = with("x 172.16.165.66 10.42.2.0/24 @1", b);
        Advertisement clone = with("b 172.16.165.66 10.42.2.0/24 @1", b);
        List<Advertisement> claims = new ArrayList<>(List.of(
                with(b + " @9", b),
                with("y 172.16.165.67 10.42.2.0/24 @1", ""),
                with("z 172.16.165.68 10.42.2.0/24 @1", "z 172.16.165.68 10.42.3.0/24"),
                stolen,
                new Advertisement(
                        clone.name(),
                        new Run(99, 99, 5114, "test", Optional.empty()),
                        new Claim(clone.nodeIp(), clone.subnets(), 1, clone.grant(), false, Reservations.NONE),
                        new Capabilities(Set.of(), Attachment.NONE))));
        Ownership decided = Ownership.of(signed, claims, OBSERVER);
        assertThat(decided.owners().values())
                .extracting(p -> p.name() + " via " + p.nodeIp() + " " + p.subnets())
                .containsExactly("b via 172.16.165.244 [10.42.2.0/24]");
        assertThat(decided.rejections().stream()
                        .map(r -> r.member() + " " + r.reason().label() + " " + r.text())
                        .sorted()
                        .collect(Collectors.joining("\n")))
                .isEqualTo("""
                        b grant_exceeded the grant is for node IP [172.16.165.244], not 172.16.165.66
                        x grant_exceeded the grant is for node b
                        y grant_missing node IP 172.16.165.67 has no grant
                        z grant_exceeded the grant is for [10.42.3.0/24], not 10.42.2.0/24""");
    }
}
