package io.onlink.feature.grants.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.KeyedClaim;
import io.onlink.core.mesh.Placeholder;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.AuthorityKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GrantingTest {
    private static final NodeKey DB = key(1);
    private static final NodeKey OLD = key(2);
    private static final NodeKey NEW = key(3);

    private final List<Holder> live = holders(
            "a - 192.0.2.1 10.50.97.0/24",
            "db " + DB + " 192.0.2.2 10.50.98.0/24",
            "old " + OLD + " 192.0.2.3 10.50.99.0/24");
    private final List<Holder> absent = holders("off - 192.0.2.4 10.50.100.0/24");
    private final List<Holder> listed = holders(
            "db " + DB + " 192.0.2.2 10.50.98.0/24",
            "invited " + key(4) + " 192.0.2.5 10.50.101.0/24",
            "web-* - - 10.50.0.0/23");

    private final List<Advertisement> claims = new ArrayList<>();

    private static NodeKey key(int seed) {
        return NodeKeyPair.generate(new SplittableRandom(seed)).key();
    }

    private static List<Holder> holders(String... lines) {
        return new ArrayList<>(Stream.of(lines).map(Holder::parse).toList());
    }

    private Granting rules() throws ConfigException {
        return rules("--subnet=auto", "--overlay-cidr=10.50.0.0/16,fd42::/48", "--overlay-unreachable");
    }

    private Granting rules(String... settings) throws ConfigException {
        List<String> flags = new ArrayList<>(List.of("--config=/dev/null", "--node-name=a"));
        flags.addAll(List.of(settings));
        Config config = FreshHost.reader().read(flags, Map.of());
        return new Granting(
                new MeshFacts(config, live, Set.of(), absent, claims, List.of(), List.of("0195eade")),
                new GrantList(listed, List.of(), List.of()),
                "");
    }

    /** The kind of request, its name, address and prefix, and the result. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            new      | x       | 192.0.2.9  |                 | [10.50.102.0/24, fd42:0:0:6600::/64]
            new      | invited | 192.0.2.5  |                 | [10.50.101.0/24, fd42:0:0:6500::/64]
            new      | db      | 192.0.2.2  |                 | db is a member
            new      | invited | 192.0.2.9  |                 | the name invited is taken
            new      | off     | 192.0.2.9  |                 | the name off is taken
            new      | x       | 192.0.2.2  |                 | the member db has the address
            new      | x       | 10.50.7.7  |                 | an address within the mesh
            new      | x       | 198.19.0.1 |                 | an address within the mesh
            new      | x       | 192.0.2.9  | 10.50.99.128/25 | taken by old
            new      | x       | 192.0.2.9  | 10.50.100.0/24  | taken by off
            new      | x       | 192.0.2.9  | 10.50.101.0/24  | taken by invited
            new      | web-1   | 192.0.2.9  | 10.50.1.0/24    | taken by web-*
            new      | x       | 192.0.2.9  | 10.60.1.0/24    | not within overlay-cidr
            renew    | db      | 192.0.2.9  |                 | [10.50.98.0/24, fd42:0:0:6200::/64]
            renew    | db      | 192.0.2.3  |                 | the member old has the address
            renew    | db      | 192.0.2.2  | 10.50.97.0/24   | taken by a
            renew    | old     | 192.0.2.3  |                 | add --node-key
            lan      | db      | 192.0.2.2  | 192.168.1.0/24  | [10.50.98.0/24, 192.168.1.0/24, fd42
            lan      | db      | 192.0.2.2  | 10.0.0.0/8      | overlaps overlay-cidr
            with-key | old     | 192.0.2.3  |                 | [10.50.99.0/24, fd42:0:0:6300::/64]
            with-key | db      | 192.0.2.9  |                 | db has another node key
            with-key | web-9   | 192.0.2.9  |                 | web-9 is no member
            with-key | web-9   | 192.0.2.9  | 10.50.7.0/24    | web-9 is no member
            renew    | db      | 192.0.2.4  |                 | off is gone, and is expected back
            token    | web-*   | 192.0.2.9  |                 | [10.50.0.0/23, fd42::/55]
            token    | job-*   | 192.0.2.9  |                 | [10.50.32.0/19, fd42:0:0:2000::/51]
            token    | web-*   | 192.0.2.3  |                 | the member old has the address
            token    | web-*   | 192.0.2.4  |                 | off is gone, and is expected back
            token    | web-*   | 192.0.2.5  |                 | [10.50.0.0/23, fd42::/55]
            token    | web-*   | 10.50.98.2 |                 | an address within the mesh
            token    | d*      | 192.0.2.9  | 10.50.98.0/24   | taken by db
            """)
    void grantTakesNothingFromAnotherName(String kind, String name, String address, String prefix, String expected)
            throws ConfigException {
        List<Prefix> given = Stream.ofNullable(prefix).map(Prefix::parse).toList();
        Granting.Wish wish = new Granting.Wish(
                name,
                List.of(Ipv4.parse(address)),
                kind.equals("lan") ? List.of() : given,
                kind.equals("lan") ? given : List.of());
        String result;
        try {
            Holder granted = switch (kind) {
                case "new" -> rules().invite(wish, NEW);
                case "with-key" -> rules().renew(wish, Optional.of(OLD));
                case "token" -> rules().groupHost(rules().pool(name, given), Ipv4.parse(address), NEW);
                default -> rules().renew(wish, Optional.empty());
            };
            assertThat(granted.addresses()).containsAll(wish.addresses());
            result = granted.prefixes().toString();
        } catch (IllegalArgumentException e) {
            result = e.getMessage();
        }
        assertThat(result).contains(expected);
    }

    /** The list lacks the member "old", as after a restore. The host "off" has no node key, and no listed grant. */
    @ParameterizedTest
    @CsvSource({"db, 192.0.2.2", "invited, 192.0.2.9", "old, 192.0.2.3", "off, 192.0.2.9"})
    void replacementRevokesTheHostOfThatName(String name, String address) throws ConfigException {
        Granting rules = rules();

        rules.replace(new Granting.Wish(name, List.of(Ipv4.parse(address)), List.of(), List.of()), NEW);

        assertThat(rules.revocations()).extracting(Holder::name).containsExactly(name);
    }

    @Test
    void fullPoolIsNamed() {
        live.addAll(holders("web-00000000 - - 10.50.0.0/24", "web-00000001 - - 10.50.1.0/24"));

        assertThatThrownBy(() -> rules().groupHost(rules().pool("web-*", List.of()), Ipv4.parse("192.0.2.9"), NEW))
                .hasMessageContaining("is full");
    }

    @Test
    void memberRenewsAlthoughAListOf060HasItsSubnetUnderTwoNames() throws ConfigException {
        listed.add(Holder.parse("twin " + key(5) + " 192.0.2.6 10.50.98.0/24"));

        assertThat(rules().renew(wish("db", "192.0.2.2"), Optional.empty()).prefixes())
                .contains(Prefix.parse("10.50.98.0/24"));
    }

    @Test
    void unusedInvitationIsNotRepeatedForTheSubnetOfAMember() {
        listed.add(Holder.parse("twin " + key(5) + " 192.0.2.6 10.50.98.0/24"));

        assertThatThrownBy(() -> rules().invite(wish("twin", "192.0.2.6"), NEW)).hasMessageContaining("taken by db");
    }

    @Test
    void hostOfAGroupStaysInItAlthoughItClaimsToLast() throws ConfigException {
        AuthorityKey.Files authority = AuthorityKey.generate();
        String host = "web-0a1b2c3d " + key(6) + " 192.0.2.7 ";
        live.add(Holder.parse(host + "10.50.1.0/24"));
        claims.add(KeyedClaim.of("web-0a1b2c3d 192.0.2.7 10.50.1.0/24", NodeKeyPair.generate(new SplittableRandom(6)))
                .grant(AuthorityKey.parse(authority.privatePem())
                        .sign(Holder.parse(host + "10.50.0.0/23").grant()))
                .signed());
        Granting rules = rules();

        rules.adoptGrantsInUse(Authority.parse(authority.publicPem()));

        assertThat(rules.hostsOf("web-*")).map(Holder::name).containsExactly("web-0a1b2c3d");
    }

    /** The backup is older than the member "old", and still has an earlier holder of that member's subnet. */
    @ParameterizedTest
    @CsvSource({"true, 2, 10.50.99.0/24", "false, 2, add --node-key", "true, 3, add --node-key"})
    void restoredListLearnsOnlyGrantsThatItsAuthorityHasSigned(boolean own, int grantedKey, String expected)
            throws ConfigException {
        listed.add(Holder.parse("retired " + key(5) + " 192.0.2.6 10.50.99.0/24"));
        AuthorityKey.Files authority = AuthorityKey.generate();
        GrantToken grant = AuthorityKey.parse((own ? authority : AuthorityKey.generate()).privatePem())
                .sign(Holder.parse("old " + key(grantedKey) + " 192.0.2.3 10.50.99.0/24")
                        .grant());
        claims.add(KeyedClaim.of("old 192.0.2.3 10.50.99.0/24", NodeKeyPair.generate(new SplittableRandom(2)))
                .grant(grant)
                .signed());
        Granting rules = rules();
        rules.adoptGrantsInUse(Authority.parse(authority.publicPem()));

        String result;
        try {
            result = rules.renew(wish("old", "192.0.2.3"), Optional.empty()).toString();
        } catch (IllegalArgumentException e) {
            result = e.getMessage();
        }
        assertThat(result).contains(expected);
    }

    @Test
    void renewalKeepsNoAddressThatOnlyGossipShows() throws ConfigException {
        live.set(1, Holder.parse("db " + DB + " 192.0.2.2,192.0.2.66 10.50.98.0/24"));

        assertThat(rules().renew(wish("db", "192.0.2.9"), Optional.empty()).addresses())
                .hasToString("[192.0.2.2, 192.0.2.9]");
    }

    @Test
    void renewalTakesNoKeyThatOnlyGossipShows() {
        live.set(1, Holder.parse("db " + NEW + " 192.0.2.2 10.50.98.0/24"));

        assertThatThrownBy(() -> rules().renew(wish("db", "192.0.2.2"), Optional.empty()))
                .hasMessageContaining("add --node-key");
    }

    @Test
    void replacementAlsoRevokesAKeyThatABackupOfTheListLacks() throws ConfigException {
        live.set(1, Holder.parse("db " + OLD + " 192.0.2.2 10.50.98.0/24"));
        live.remove(2);
        Granting rules = rules();

        rules.replace(wish("db", "192.0.2.2"), NEW);

        assertThat(rules.revocations()).map(one -> one.key().orElseThrow()).containsExactly(DB, OLD);
    }

    @Test
    void hostBehindSharedNatIsRenamedWithANewKey() throws ConfigException {
        live.set(1, Holder.parse("db " + DB + " " + Placeholder.of(DB) + " 10.50.98.0/24"));
        Granting rules = rules();

        Holder renamed = rules.rename("db", wish("home", "192.168.1.10"), Optional.empty(), NEW);

        assertThat(renamed.key()).contains(NEW);
        assertThat(renamed.prefixes()).contains(Prefix.parse("10.50.98.0/24"));
        assertThat(rules.revocations()).map(Holder::name).containsExactly("db");
    }

    @Test
    void grantForTheWholeOverlayHoldsNoSubnet() throws ConfigException {
        listed.clear();
        listed.add(Holder.parse("a - 192.0.2.1 10.50.0.0/16"));
        assertThat(rules().invite(wish("y", "192.0.2.8"), NEW).prefixes()).contains(Prefix.parse("10.50.101.0/24"));
    }

    private static Granting.Wish wish(String name, String address) {
        return new Granting.Wish(name, List.of(Ipv4.parse(address)), List.of(), List.of());
    }

    @Test
    void endedGrantsAreReadAsTheyWereWritten(@TempDir Path directory) throws Exception {
        String ended = "# onlink ended 1\nrevoked 0195eade,d2ccea7d b " + OLD + " 192.0.2.3 10.50.99.0/24\n"
                + "outdated - c " + NEW + " 192.0.2.4 10.50.100.0/24\n";
        Files.writeString(directory.resolve("ended"), ended);
        GrantList list = new AuthorityDirectory(directory).read();
        assertThat(list.revoked).map(GrantList.Revoked::meshKeys).containsExactly(List.of("0195eade", "d2ccea7d"));
        assertThat(list.outdated).map(Holder::name).containsExactly("c");

        new AuthorityDirectory(directory.resolve("copy")).write(list);

        assertThat(directory.resolve("copy/ended")).hasContent(ended);
    }

    @Test
    void placeholderOfAnotherHostIsNeverGranted() throws ConfigException {
        Granting.Wish home = new Granting.Wish("db", List.of(Ipv4.parse("192.168.1.10")), List.of(), List.of());
        assertThat(rules().renew(home, Optional.empty()).addresses()).contains(Placeholder.of(DB));

        live.add(Holder.parse("home - " + Placeholder.of(DB) + " -"));
        assertThat(rules().renew(home, Optional.empty()).addresses()).doesNotContain(Placeholder.of(DB));
        assertThat(rules().newKey(new SplittableRandom(1)).key()).isNotEqualTo(DB);
    }

    @Test
    void listOfAnotherFormatIsNotTakenForEmpty(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("grants"), "# onlink grants 2\n");

        assertThatThrownBy(new AuthorityDirectory(directory)::read).hasMessageContaining("does not begin with");
    }

    @Test
    void meshWithoutAnOverlayNeedsAGivenSubnet() throws ConfigException {
        Granting rules = rules("--subnet=10.50.97.0/24");

        assertThatThrownBy(() -> rules.pool("job-*", List.of())).hasMessageContaining("add --subnet");
    }
}
