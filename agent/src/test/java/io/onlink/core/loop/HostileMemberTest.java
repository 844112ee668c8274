package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.grant.Grants;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Reachability;
import io.onlink.core.mesh.member.Removal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * These tests check what host a does when mesh member m lies about host b. Member m has the shared gossip key, but not
 * b's signing key (node key). The table in docs/internals/trust.md follows from these tests.
 */
class HostileMemberTest {
    private static final String AT_B = "b 172.16.165.2 ";
    private static final String B = AT_B + "10.42.2.0/24 10.42.3.0/24 @5";
    private static final String ROUTES = "10.42.2.0/24 via 172.16.165.2, 10.42.3.0/24 via 172.16.165.2";

    private final SplittableRandom random = new SplittableRandom(1);
    private final NodeKeyPair keyOfB = NodeKeyPair.generate(random);
    private final NodeKeyPair keyOfM = NodeKeyPair.generate(random);
    private final RunKeys run = RunKeys.of(keyOfB, random);
    private Mesh mesh;
    private DrivenAgent a;
    private GrantToken grantOfB = GrantToken.NONE;
    private Advertisement b;

    private enum Mesh {
        /** In this kind of mesh, the hosts do not sign their advertisements. */
        NO_NODE_KEYS,
        NODE_KEYS,
        GRANTS,
        GRANTS_WITH_KEYS
    }

    private void start(Mesh kind) throws InterruptedException {
        mesh = kind;
        boolean granted = kind.compareTo(Mesh.GRANTS) >= 0;
        if (granted) {
            grantOfB = grant(
                    kind == Mesh.GRANTS
                            ? Optional.empty()
                            : Optional.of(keyOfB.key().fingerprint()));
        }
        Advertisement self = claim(
                "a 172.16.165.33 10.42.1.0/24 @1",
                1,
                1,
                granted ? Grants.of("ours").token("a 172.16.165.33 10.42.1.0/24") : GrantToken.NONE);
        a = new DrivenAgent(
                0, false, self, Optional.of(Grants.of("ours").authority()).filter(any -> granted));
        b = ofB(B, 2, 2);
        hear(b);
        assertThat(routes()).isEqualTo(ROUTES);
    }

    private static GrantToken grant(Optional<String> key) {
        List<Ipv4> addresses = List.of(Ipv4.parse("172.16.165.2"), Ipv4.parse("172.16.165.1"));
        return Grants.of("ours").token(new Grant("b", addresses, List.of(Prefix.parse("10.42.2.0/23")), key));
    }

    private static Advertisement claim(String line, long boot, long generation, GrantToken grant) {
        Advertisement is = Claims.one(line);
        return new Advertisement(
                is.name(),
                new Run(boot, generation, 5114, "test", Optional.empty()),
                new Claim(is.nodeIp(), is.subnets(), is.seniority(), grant, true, Reservations.NONE),
                new Capabilities(Set.of(), Attachment.NONE));
    }

    /**
     * Returns the advertisement {@code claim} as gossip delivers it. If the hosts of the mesh sign their
     * advertisements, the result names the public key of {@code shown} and is signed by {@code signer}.
     */
    private Advertisement signed(Advertisement claim, NodeKeyPair shown, NodeKeyPair signer, long revision) {
        Advertisement identified = claim.identified(new Identity(shown.key(), revision, Ipv4.ANY));
        return mesh == Mesh.NO_NODE_KEYS
                ? claim
                : AdvertisementCodec.decode(AdvertisementCodec.sign(AdvertisementCodec.encode(identified), signer));
    }

    private Advertisement ofB(String line, long generation, long revision) {
        return signed(
                claim(line, generation == 2 ? run.boot() : 100 + generation, generation, grantOfB),
                keyOfB,
                keyOfB,
                revision);
    }

    /**
     * Returns an advertisement that the hostile member m has signed. It carries host b's grant (the certificate for b's
     * name, address and subnets), of which every member has a copy.
     */
    private Advertisement ofM(String line) {
        return signed(claim(line, 77, 9, grantOfB), keyOfM, keyOfM, 0);
    }

    private void hear(Advertisement... alive) throws InterruptedException {
        a.events.gossip(new MembershipSnapshot(List.of(alive), Set.of(), List.of(), true));
        a.step(0.1);
    }

    /** Advances host a's clock by the given seconds, while host b answers liveness probes through the tunnel. */
    private void pass(int seconds) throws InterruptedException {
        for (int i = 0; i < seconds; i++) {
            a.events.answered(b.name(), b.boot(), Reachability.TUNNEL);
            a.step(1);
        }
    }

    private void confirm(Advertisement claim) throws InterruptedException {
        assertThat(a.toConfirm).contains(claim);
        a.events.confirmed(claim);
        a.step(1);
    }

    private String routes() {
        return a.kernel
                .toString()
                .lines()
                .map(line -> line.replaceFirst(" dev .*", ""))
                .collect(Collectors.joining(", "));
    }

    private Advertisement overwritten() {
        return claim("zz 172.16.165.9 @9", b.boot(), 1, GrantToken.NONE);
    }

    private void lie(String how) throws InterruptedException {
        String fewer = AT_B + "10.42.2.0/24 @5";
        switch (how) {
            case "fewer subnets, with its own key" -> hear(b, ofM(fewer));
            case "fewer subnets, without a node key" -> hear(b, claim(fewer, 77, 9, grantOfB));
            case "fewer subnets, in the record of b's run" ->
                hear(signed(claim(fewer, b.boot(), 2, grantOfB), keyOfB, keyOfM, 9));
            case "an earlier claim of b's run" -> hear(ofB(fewer, 2, 1));
            case "an earlier run, while b is muted" -> hear(ofB(fewer, 1, 9));
            case "an earlier address of b" -> hear(b, ofB("b 172.16.165.1 10.42.2.0/24 10.42.3.0/24 @5", 1, 0));
            case "the name at another address" -> hear(b, ofM("b 172.16.165.1 10.42.2.0/24 @2"));
            case "the name at another address, while b is muted" -> hear(ofM("b 172.16.165.1 10.42.2.0/24 @2"));
            case "the node IP, while b's agent is down" -> hear(ofM("m 172.16.165.2 10.42.9.0/24 @9"));
            case "an earlier run, and another name in b's record" -> hear(overwritten(), ofB(fewer, 1, 9));
            case "the name, and another name in b's record" ->
                hear(overwritten(), ofM("b 172.16.165.1 10.42.2.0/24 @2"));
            case "a leave" ->
                a.events.gossip(new MembershipSnapshot(
                        List.of(), Set.of(b.boot()), List.of(), true, Map.of(b.boot(), "00".repeat(16))));
            case "an older claim to the subnet" -> hear(b, ofM("m 172.16.165.9 10.42.2.0/24 @2"));
            case "an invented member" -> hear(b, ofM("ghost 172.16.165.9 10.42.9.0/24 @9"));
            default -> throw new IllegalArgumentException(how);
        }
        pass(30);
    }

    /**
     * The parameter {@code how} names a lie that a hostile member tells. {@link Mesh} lists the security configurations
     * of the test mesh from weakest to strongest, and {@code safe} is the weakest one in which the lie changes no
     * route.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            fewer subnets, with its own key               | NODE_KEYS
            fewer subnets, without a node key             | NODE_KEYS
            fewer subnets, in the record of b's run       | NODE_KEYS
            an earlier claim of b's run                   | NODE_KEYS
            an earlier run, while b is muted              | NODE_KEYS
            an earlier address of b                       | NODE_KEYS
            the name at another address                   | NODE_KEYS
            the name at another address, while b is muted | NODE_KEYS
            the node IP, while b's agent is down          | NODE_KEYS
            an earlier run, and another name in b's record | NODE_KEYS
            the name, and another name in b's record      | NODE_KEYS
            a leave                                       | NO_NODE_KEYS
            an older claim to the subnet                  | GRANTS
            an invented member                            | GRANTS
            """)
    void memberCan(String how, Mesh safe) throws InterruptedException {
        for (Mesh kind : Mesh.values()) {
            start(kind);
            lie(how);
            assertThat(routes().equals(ROUTES))
                    .as("with %s: %s", kind, routes())
                    .isEqualTo(kind.compareTo(safe) >= 0);
        }
    }

    @Test
    void confirmationAtItsOwnAddressGivesMNoOtherName() throws InterruptedException {
        start(Mesh.NODE_KEYS);
        hear(b, signed(claim("m 172.16.165.1 10.42.9.0/24 @9", 55, 1, grantOfB), keyOfM, keyOfM, 0));
        NodeKeyPair third = NodeKeyPair.generate(random);
        Advertisement posing = signed(claim("b 172.16.165.1 10.42.2.0/24 @2", 77, 9, grantOfB), third, third, 0);
        hear(b, posing);
        confirm(posing);
        pass(30);

        assertThat(routes()).isEqualTo(ROUTES);
    }

    @Test
    void falseClaimsDoNotKeepATrueOneWaiting() throws InterruptedException {
        start(Mesh.NODE_KEYS);
        Advertisement[] all = IntStream.range(0, 100)
                .mapToObj(i -> claim(B, 1000 + i, 1, grantOfB))
                .toArray(Advertisement[]::new);
        hear(all);
        pass(6);
        assertThat(a.toConfirm).contains(all);
    }

    @Test
    void removedNameReturnsOnlyWithAGrantForANewKey() throws InterruptedException {
        start(Mesh.GRANTS_WITH_KEYS);
        a.exclusions.add(new Removal(KnownNode.of(b, 0), KnownNode.NONE), 0);
        hear(signed(claim(B, 77, 1, grant(Optional.empty())), keyOfM, keyOfM, 0));
        assertThat(routes()).isEmpty();
        hear(signed(claim(B, 79, 1, grant(Optional.of(keyOfM.key().fingerprint()))), keyOfM, keyOfM, 0));
        assertThat(routes()).isEqualTo(ROUTES);
    }

    @Test
    void falseClaimIsReportedAfterAWhile() throws InterruptedException {
        start(Mesh.NODE_KEYS);
        hear(b, ofM(B));
        pass(5);
        assertThat(a.status().view().rejections()).isEmpty();
        pass(10);
        assertThat(a.status().view().rejections())
                .singleElement()
                .satisfies(one -> assertThat(one.text()).contains(keyOfB.key().fingerprint(), "does not confirm"));
    }

    @ParameterizedTest
    @EnumSource
    void ownChangesCountAtOnce(Mesh kind) throws InterruptedException {
        start(kind);
        hear(ofB(AT_B + "10.42.2.0/24 @5", 2, 3));
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.2");
        hear(ofB("b 172.16.165.1 10.42.2.0/24 @5", 3, 0));
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.1");
        assertThat(a.toConfirm).isEmpty();
    }

    @Test
    void ownLeaveCounts() throws InterruptedException {
        start(Mesh.NODE_KEYS);
        String token = HexFormat.of().formatHex(run.leaveToken().toArray());
        a.events.gossip(new MembershipSnapshot(List.of(), Set.of(b.boot()), List.of(), true, Map.of(b.boot(), token)));
        a.step(1);
        assertThat(routes()).isEmpty();
    }

    @Test
    void leaveOfAHostWithoutANodeKeyIsIgnored() throws InterruptedException {
        start(Mesh.NO_NODE_KEYS);
        MembershipSnapshot leave = new MembershipSnapshot(List.of(), Set.of(b.boot()), List.of(), true);
        a.events.gossip(leave);
        a.step(1);
        assertThat(routes()).isEqualTo(ROUTES);

        a.events.answered(b.name(), b.boot(), Reachability.NO_ANSWER);
        a.step(0);
        a.events.gossip(leave);
        a.step(1);
        assertThat(routes()).isEmpty();
        assertThat(a.register.expects(b.name())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void onlyItsOwnLeaveEndsTheWaitForAGoneHost(boolean own, boolean expected) throws InterruptedException {
        start(Mesh.GRANTS_WITH_KEYS);
        hear();
        a.events.answered(b.name(), b.boot(), Reachability.NO_ANSWER);
        a.step(0);
        assertThat(routes()).isEmpty();

        RunKeys signer = own ? run : RunKeys.of(keyOfM, random);
        String token = HexFormat.of().formatHex(signer.leaveToken().toArray());
        a.events.gossip(new MembershipSnapshot(List.of(), Set.of(b.boot()), List.of(), true, Map.of(b.boot(), token)));
        a.step(1);
        assertThat(a.register.expects(b.name())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"NODE_KEYS, true", "NODE_KEYS, false", "GRANTS, true", "GRANTS, false"})
    void reinstalledOrDowngradedHostReturns(Mesh kind, boolean hasKey) throws InterruptedException {
        start(kind);
        Advertisement plain = claim(AT_B + "10.42.2.0/24 @9", 77, 1, grantOfB);
        Advertisement fresh = hasKey ? signed(plain, keyOfM, keyOfM, 0) : plain;
        hear(b, fresh);
        confirm(fresh);
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.2");
        hear(fresh);
        pass(30);
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.2");
    }

    @Test
    void keyThatAGrantNamesChangesOnlyWithANewGrant() throws InterruptedException {
        start(Mesh.GRANTS_WITH_KEYS);
        for (GrantToken grant : List.of(grantOfB, grant(Optional.empty()))) {
            Advertisement fresh = signed(claim(AT_B + "10.42.2.0/24 @9", 77, 9, grant), keyOfM, keyOfM, 0);
            hear(fresh);
            a.events.confirmed(fresh);
            pass(3);
            assertThat(routes()).isEqualTo(ROUTES);
        }
        Advertisement granted = signed(
                claim(
                        AT_B + "10.42.2.0/24 @9",
                        79,
                        1,
                        grant(Optional.of(keyOfM.key().fingerprint()))),
                keyOfM,
                keyOfM,
                0);
        hear(granted);
        confirm(granted);
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.2");
    }

    @Test
    void hostsWithoutDisksMaySwapTheirAddresses() throws InterruptedException {
        start(Mesh.NODE_KEYS);
        hear(b, ofM("c 172.16.165.3 10.42.4.0/24 @6"));
        Advertisement[] fresh = Stream.of("b 172.16.165.3 10.42.2.0/24 @7", "c 172.16.165.2 10.42.4.0/24 @8")
                .map(line -> {
                    NodeKeyPair key = NodeKeyPair.generate(random);
                    return signed(claim(line, random.nextLong(), 1, grantOfB), key, key, 0);
                })
                .toArray(Advertisement[]::new);
        hear(fresh);
        confirm(fresh[0]);
        confirm(fresh[1]);
        a.step(2);
        assertThat(routes()).isEqualTo("10.42.2.0/24 via 172.16.165.3, 10.42.4.0/24 via 172.16.165.2");
    }

    @Test
    void ownNameIsNotGivenUp() throws InterruptedException {
        mesh = Mesh.NODE_KEYS;
        a = new DrivenAgent(
                0,
                false,
                signed(claim("a 172.16.165.33 10.42.1.0/24 @5", 1, 1, grantOfB), keyOfB, keyOfB, 0),
                Optional.empty());
        hear(ofM("a 172.16.165.1 10.42.1.0/24 @1"));
        for (int i = 0; i < 30; i++) {
            a.step(1);
        }
        assertThat(a.advertised)
                .allMatch(claim -> claim.established() && !claim.subnets().isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void removedHostStaysOut(Mesh kind) throws InterruptedException {
        start(kind);
        a.exclusions.add(new Removal(KnownNode.of(b, 0), KnownNode.NONE), 0);
        a.step(0.1);
        assertThat(routes()).isEmpty();
        assertThat(a.storedPeers).last().isEqualTo(List.of());
        hear(ofB(B, 3, 0));
        assertThat(routes()).isEmpty();
        // The hostile member m uses its own key to sign an advertisement with the name of the removed host b. It must
        // get routes only with NODE_KEYS, where m's key shows that the advertisement is not from b, and no grant (a
        // certificate from the mesh's authority) is needed to use a name.
        hear(ofM(B));
        assertThat(routes().isEmpty()).isEqualTo(kind != Mesh.NODE_KEYS);
    }

    @Test
    void afterARotationOtherNamesNeedTheNewKey() throws InterruptedException {
        start(Mesh.NODE_KEYS);
        Advertisement second = ofM("second 172.16.165.9 10.42.9.0/24 @9");
        hear(b, second);
        a.exclusions.keepOnly(Set.of(new NodeName("b")));
        a.step(0.1);
        assertThat(routes()).isEqualTo(ROUTES);
        a.step(3);
        assertThat(a.status().problems())
                .anyMatch(problem -> problem.isNote() && problem.text().startsWith("no routes to second yet"));
        confirm(second);
        assertThat(routes()).endsWith("10.42.9.0/24 via 172.16.165.9");
    }
}
