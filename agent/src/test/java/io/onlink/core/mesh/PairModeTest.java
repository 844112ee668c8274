package io.onlink.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.feature.encryption.OwnEncryption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PairModeTest {
    private static final List<Feature> BITS = List.of(
            Feature.ENCRYPT,
            Feature.ENCRYPT_REQUIRED,
            Feature.PLAIN_IN_PRIVATE,
            Feature.PREFERS_ENCRYPTION,
            Feature.REQUIRES_IN_PUBLIC);

    /** Each site has the address on the NIC, and may have a public address and the name of a private network. */
    private static final List<String> SITES = List.of(
            "10.0.0.%d",
            "198.51.100.%d",
            "10.0.0.%d 203.0.113.%<d",
            "10.0.0.%d 203.0.113.%<d vpc",
            "10.0.0.%d 10.1.0.%<d",
            "10.0.0.%d - vpc",
            "198.51.100.%d 203.0.113.%<d vpc");

    private static Advertisement host(String site, Set<Feature> features) {
        String[] words = site.split(" ", -1);
        Ipv4 nic = Ipv4.parse(words[0]);
        Optional<Site.Nat> nat = words.length > 1 && !words[1].equals("-")
                ? Optional.of(new Site.Nat(nic, Ipv4.parse(words[1])))
                : Optional.empty();
        return Advertisements.of(new NodeName("h"), 1, 1, nic, 5114, List.of(), 1, "test")
                .featuring(features)
                .attached(new Attachment(List.of(), 0, 0, 0, new Site(words.length > 2 ? words[2] : "", nat)));
    }

    /** Returns the mode that {@code self} computes from the advertisement that gossip brings. */
    private static PairMode mode(Advertisement self, Advertisement other) {
        Advertisement heard = AdvertisementCodec.decode(AdvertisementCodec.encode(other));
        return Peer.of(self.attachment().site().localize(heard), List.of(), self)
                .mode();
    }

    private static List<Advertisement> allHosts(int number) {
        return SITES.stream()
                .flatMap(site -> IntStream.range(0, 1 << BITS.size())
                        .mapToObj(bits -> BITS.stream()
                                .filter(bit -> (bits >> BITS.indexOf(bit) & 1) == 1)
                                .collect(Collectors.toSet()))
                        .map(features -> host(site.formatted(number), features)))
                .toList();
    }

    @Test
    void onlyThePairWithAnAwaitedHostPrefersEncryption() {
        Advertisement auto = host("198.51.100.1", OwnEncryption.wish(Config.Encrypt.AUTO));
        Advertisement successor = host("198.51.100.2", Set.of(Feature.PLAIN_IN_PRIVATE, Feature.PREFERS_ENCRYPTION));
        NodeKey key = new NodeKey(new byte[NodeKey.BYTES]);
        Advertisement upgrading = successor.identified(new Identity(key, 0, Ipv4.ANY));
        Advertisement awaitsIt = auto.attached(auto.attachment().awaiting(List.of(key.fingerprint())));
        Advertisement awaitsAnother = auto.attached(auto.attachment().awaiting(List.of("f".repeat(30))));
        Advertisement awaitedToo = awaitsIt.identified(new Identity(key, 0, Ipv4.ANY));
        assertThat(List.of(mode(awaitsIt, upgrading), mode(upgrading, awaitsIt), mode(awaitedToo, awaitedToo)))
                .containsOnly(PairMode.PREFER);
        assertThat(List.of(
                        mode(awaitsAnother, upgrading),
                        mode(upgrading, awaitsAnother),
                        mode(awaitsIt, successor),
                        mode(awaitsIt, auto),
                        mode(auto, awaitsIt)))
                .containsOnly(PairMode.REQUIRE);
    }

    @Test
    void bothEndsAgreeForAllBitsAndSites() {
        List<Advertisement> others = allHosts(2);
        for (Advertisement a : allHosts(1)) {
            assertThat(others).allMatch(b -> mode(a, b) == mode(b, a));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AUTO    | 10.0.0.1                 | AUTO   | 172.16.0.2               | PLAIN
            AUTO    | 100.64.0.1               | AUTO   | 192.168.0.2              | PLAIN
            AUTO    | 169.254.0.1              | AUTO   | 192.0.2.2                | PLAIN
            AUTO    | 10.0.0.1                 | AUTO   | 198.51.100.2             | REQUIRE
            AUTO    | 10.0.0.1                 | OFF    | 198.18.0.2               | REQUIRE
            AUTO    | 10.0.0.1                 | PREFER | 172.32.0.2               | REQUIRE
            AUTO    | 10.0.0.1 203.0.113.1     | AUTO   | 10.0.0.2                 | REQUIRE
            AUTO    | 10.0.0.1 203.0.113.1 vpc | AUTO   | 10.0.0.2 203.0.113.2 vpc | PLAIN
            AUTO    | 10.0.0.1 203.0.113.1 vpc | AUTO   | 10.0.0.2 203.0.113.2 lan | REQUIRE
            AUTO    | 10.0.0.1 - vpc           | AUTO   | 172.16.0.2               | REQUIRE
            AUTO    | 10.0.0.1 - vpc           | AUTO   | 10.0.0.2 203.0.113.2 vpc | PLAIN
            PREFER  | 10.0.0.1                 | OFF    | 10.0.0.2                 | PREFER
            REQUIRE | 10.0.0.1                 | AUTO   | 10.0.0.2                 | REQUIRE
            OFF     | 198.51.100.1             | OFF    | 198.51.100.2             | PLAIN
            """)
    void stricterWishDecides(Config.Encrypt one, String site, Config.Encrypt other, String otherSite, PairMode mode) {
        assertThat(mode(host(site, OwnEncryption.wish(one)), host(otherSite, OwnEncryption.wish(other))))
                .isEqualTo(mode);
    }
}
