package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.Placeholder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a public host sends gossip for the host h. */
class NatMappingsTest {
    private static final Contact ROUTER = new Contact(Ipv4.parse("203.0.113.7"), 40_001, 7);
    private static final Contact RECORD = new Contact(Ipv4.parse("198.19.0.7"), 5114, 7);

    private final NodeKeyPair key = NodeKeyPair.generate(new Random(1));
    private Optional<Advertisement> known = Optional.empty();
    private long now;
    private final NatMappings mappings =
            new NatMappings(Claims.one("a 192.0.2.1 10.42.1.0/24"), boot -> known, () -> now);

    private Advertisement learn(KeyedClaim claim) {
        known = Optional.of(mappings.learn(claim.run(7, 1).signed()));
        return known.get();
    }

    @Test
    void answersGoToTheRouterForALimitedTime() {
        learn(KeyedClaim.of("h 192.168.1.10 10.42.7.0/24", key).atHome("home", "198.19.0.7"));
        assertThat(mappings.of(RECORD)).isEmpty();

        mappings.heard(ROUTER);
        assertThat(mappings.of(RECORD)).contains(ROUTER);
        assertThat(mappings.of(RECORD.anyBoot())).isEmpty();

        now += Duration.ofSeconds(25).toNanos();
        assertThat(mappings.of(RECORD)).isEmpty();
    }

    @Test
    void unknownMemberInTheRangeGetsNothing() {
        assertThat(mappings.of(RECORD)).isEmpty();
    }

    @Test
    void realHostInTheRangeCannotBeRedirected() {
        Advertisement real = learn(KeyedClaim.of("h 198.19.0.7 10.42.7.0/24", key));
        mappings.heard(ROUTER);

        assertThat(mappings.of(RECORD)).contains(RECORD);
        assertThat(mappings.signed(real)).contains(RECORD);
    }

    @Test
    void addressOutsideTheRangeIsNoPlaceholder() {
        assertThat(learn(KeyedClaim.of("h 192.168.1.10 10.42.7.0/24", key).atHome("home", "192.0.2.53"))
                        .hasPlaceholder())
                .isFalse();
    }

    /** Grants name it. The SHA-256 of 32 zeros begins with 0x6668. */
    @Test
    void placeholderOfAKeyNeverChanges() {
        assertThat(Placeholder.of(new NodeKey(new byte[32]))).hasToString("198.19.102.104");
    }

    @Test
    void placeholderStoredByVersion030IsRecognized() {
        Ipv4 placeholder = Placeholder.of(key.key());
        learn(KeyedClaim.of("h 192.168.1.10 10.42.7.0/24", key)
                .atHome("home", placeholder.toString())
                .features(Set.of()));

        assertThat(mappings.of(new Contact(placeholder, 5114, 0))).isEmpty();
    }

    /** A host that hears no member tries TCP connections to these places. */
    @Test
    void restartedHostLooksOnlyForItsNeighbours() throws MembershipException {
        Advertisement self = KeyedClaim.of("a 192.168.1.9 10.42.1.0/24", key)
                .atHome("home", "198.19.0.1")
                .signed();
        List<Advertisement> stored = List.of(
                KeyedClaim.of("b 192.168.1.10 10.42.2.0/24", key)
                        .atHome("home", "198.19.0.2")
                        .signed(),
                KeyedClaim.of("c 192.168.1.11 10.42.3.0/24", key)
                        .atHome("other", "198.19.0.3")
                        .signed());
        GossipSettings settings =
                new GossipSettings(Ipv4.ANY, 5114, List.of(), self, Node.KEYRING, stored, Optional.empty());

        try (GossipDriver gossip =
                new GossipDriver(settings, new ManualIo(), new NoRejoinStore(), (snapshot, at) -> {}, new Random(1))) {
            gossip.start();
            assertThat(gossip.places()).containsExactly(new Contact(Ipv4.parse("192.168.1.10"), 5114, 0));
        }
    }

    /** The answer that tells a host of its death is often too long for a datagram. */
    @Test
    void hostThatWasDeclaredDeadStillCallsBack() {
        mappings.heard(ROUTER);
        assertThat(mappings.of(RECORD)).contains(ROUTER);
        assertThat(mappings.callsBack(RECORD.boot())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"2, 5", "57, 2", "200, 1"})
    void overloadLetsNoMappingExpire(int publicHosts, int seconds) {
        learn(KeyedClaim.of("h 192.168.1.10 10.42.7.0/24", key).atHome("home", "198.19.0.7"));
        mappings.update(IntStream.rangeClosed(1, publicHosts)
                .mapToObj(n -> Claims.one("p%d 198.51.100.%d 10.43.%d.0/24".formatted(n, n, n)))
                .toList());

        assertThat(Duration.ofNanos(
                        mappings.untilNextRound(Duration.ofSeconds(4).toNanos())))
                .hasSeconds(seconds);
    }
}
