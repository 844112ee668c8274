package io.onlink.feature.grants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantCodec;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.mesh.grant.Grants;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AuthorityTest {
    private static final String B = "b 172.16.165.244 10.42.2.0/24";

    private final Grants ours = Grants.of("ours");

    @Test
    void signedGrantIsAccepted() {
        Authority.Verdict verdict = ours.authority().verify(ours.token(B));
        assertThat(verdict.grant()).isEqualTo(Grants.grant(B));
        assertThat(verdict.grant()).hasToString("node b, node IP [172.16.165.244], subnets [10.42.2.0/24]");
        assertThat(verdict.problem()).isEmpty();
    }

    @Test
    void grantOfAnotherAuthorityIsRefused() {
        Authority.Verdict verdict = ours.authority().verify(Grants.of("theirs").token(B));
        assertThat(verdict.grant()).isNull();
        assertThat(verdict.problem()).matches("the grant is not signed by this mesh's authority \\[[0-9a-f]{8}]");
    }

    @Test
    void damagedGrantIsRefused() {
        Authority authority = ours.authority();
        byte[] good = ours.token(B).bytes();
        for (int bit = 0; bit < good.length * 8; bit++) {
            byte[] bad = good.clone();
            bad[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(authority.verify(GrantToken.of(bad)).grant())
                    .as("bit %d", bit)
                    .isNull();
        }
        for (int length = 0; length < good.length; length++) {
            GrantToken cut = GrantToken.of(Arrays.copyOf(good, length));
            assertThat(authority.verify(cut).grant()).as("%d bytes", length).isNull();
        }
    }

    @Test
    void resultsAreCached() {
        Authority authority = ours.authority();
        GrantToken good = ours.token(B);
        GrantToken bad = Grants.of("theirs").token(B);
        for (int i = 0; i < 100; i++) {
            authority.verify(good);
            authority.verify(bad);
        }
        assertThat(authority.verifications()).isEqualTo(2);
    }

    @Test
    void grantsOfBothKeysAreAcceptedDuringReplacement() {
        Grants next = Grants.of("next");
        Authority both = Authority.parse(ours.publicPem() + "the next one\n" + next.publicPem());
        assertThat(both.fingerprints()).hasSize(2).doesNotHaveDuplicates();
        assertThat(both.verify(ours.token(B)).grant()).isNotNull();
        assertThat(both.verify(next.token(B)).grant()).isNotNull();
    }

    @Test
    void grantCoversSubnetsOfItsPrefixes() {
        Grant grant = Grants.grant("b 172.16.165.244 10.42.2.0/24 10.42.8.0/22");
        Ipv4 ip = Ipv4.parse("172.16.165.244");
        List<Prefix> parts = List.of(Prefix.parse("10.42.2.128/25"), Prefix.parse("10.42.8.0/22"));
        assertThat(grant.excess("b", ip, parts)).isEmpty();
        assertThat(grant.excess("c", ip, parts)).isEqualTo("the grant is for node b");
        assertThat(grant.excess("b", Ipv4.parse("172.16.165.9"), parts))
                .isEqualTo("the grant is for node IP [172.16.165.244], not 172.16.165.9");
        assertThat(grant.excess("b", ip, List.of(Prefix.parse("10.42.2.0/23"))))
                .isEqualTo("the grant is for [10.42.2.0/24, 10.42.8.0/22], not 10.42.2.0/23");
    }

    @Test
    void grantsHaveALimitedSize() {
        List<Ipv4> ips = IntStream.range(0, 8).mapToObj(Ipv4::new).toList();
        List<Prefix> subnets = IntStream.range(0, 16)
                .mapToObj(i -> Prefix.parse("10." + i + ".0.0/16"))
                .toList();
        Grant largest = new Grant("n".repeat(63), ips, subnets);
        assertThat(GrantCodec.encode(largest)).hasSize(GrantToken.MAX_BYTES - GrantToken.SIGNATURE);
        assertThat(GrantCodec.decode(GrantCodec.encode(largest))).isEqualTo(largest);
        assertThatThrownBy(() -> GrantToken.of(new byte[GrantToken.MAX_BYTES + 1]))
                .hasMessage("a grant of 244 bytes is longer than 243");
        assertThatThrownBy(() -> new Grant("b", ips, List.of()))
                .hasMessage("a grant has 1 to 16 subnets, not 0;" + " a shorter prefix covers more");
        assertThatThrownBy(() -> new Grant("b\n", ips, subnets)).hasMessageContaining("1 to 63 characters");
    }

    @Test
    void equalGrantsHaveEqualBytes() {
        byte[] two = GrantCodec.encode(Grants.grant("b 172.16.165.244 10.42.2.0/24 10.42.3.0/24"));
        byte[] swapped = two.clone();
        System.arraycopy(two, two.length - 5, swapped, two.length - 10, 5);
        System.arraycopy(two, two.length - 10, swapped, two.length - 5, 5);
        assertThatThrownBy(() -> GrantCodec.decode(swapped)).hasMessage("it is not in the standard form");
        assertThatThrownBy(() -> GrantCodec.decode(new byte[] {2}))
                .hasMessage("it has version 2, but this agent supports only 1");
    }

    @Test
    void grantFileHasOneLineAndComments() {
        GrantToken token = ours.token(B);
        assertThat(GrantToken.parse("# for b\n\n" + token.base64() + "\n")).isEqualTo(token);
        assertThatThrownBy(() -> GrantToken.parse(""))
                .hasMessage("is not a grant file: it must contain one line of base64");
        assertThatThrownBy(() -> GrantToken.parse("????"))
                .hasMessageStartingWith("is not a grant file: Illegal base64");
    }

    @Test
    void invalidKeyFilesAreReported() {
        assertThatThrownBy(() -> Authority.parse("")).hasMessage("is not a file with 1 to 4 PEM public keys");
        assertThatThrownBy(() -> Authority.parse(Pem.encode("PUBLIC KEY", new byte[44])))
                .hasMessage("contains a key that is not an Ed25519 public key");
        assertThatThrownBy(() -> AuthorityKey.parse(ours.publicPem()))
                .hasMessage("is not a file with one PEM private key");
        assertThatThrownBy(() -> AuthorityKey.parse(Pem.encode("PRIVATE KEY", new byte[48])))
                .hasMessage("does not contain an Ed25519 private key");
    }

    @Test
    void keyIsNeverPrinted() {
        assertThat(AuthorityKey.generate()).hasToString("authority key");
        assertThat(AuthorityKey.parse(AuthorityKey.generate().privatePem())).hasToString("authority key");
    }
}
