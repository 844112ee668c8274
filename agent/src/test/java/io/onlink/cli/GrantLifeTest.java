package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.cli.FakeAgent.Member;
import io.onlink.cli.FakeAgent.Result;
import io.onlink.cli.admin.Invitation;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.member.Exclusions;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.grants.command.Holder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * These tests run {@code invite}, {@code remove} and {@code key rotate} against the authority's list, while hosts join,
 * die, return and leave. They remember every grant that was ever printed, because its holder may have kept it.
 */
class GrantLifeTest {
    private static final List<String> GROUPS = List.of("web-*", "job-*");

    /** The authority has printed this grant for this node key. {@code holder} is the group, or else the name. */
    private record Printed(String holder, Grant grant, NodeKey key, Ipv4 address) {
        KnownNode node() {
            return new KnownNode(new NodeName(grant.node()), address, Optional.of(key), KnownNode.Granted.OWN_KEY, 0);
        }

        Prefix prefix() {
            return grant.subnets().get(0);
        }
    }

    private FakeAgent mesh;
    private final List<Printed> printed = new ArrayList<>();
    private final Map<String, NodeKey> keys = new HashMap<>();
    private final StringBuilder story = new StringBuilder();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        mesh = new FakeAgent(directory);
    }

    @AfterEach
    void stop() throws IOException {
        mesh.close();
    }

    private static Ipv4 address(int number) {
        return new Ipv4(Ipv4.parse("198.51.0.0").bits() + number);
    }

    private Result run(String line) {
        Result result = mesh.run(line);
        story.append("\n# onlink ")
                .append(line)
                .append('\n')
                .append(result.err().strip());
        return result;
    }

    private Optional<Printed> note(Result result, String holder, Ipv4 address) {
        if (result.status() != 0) {
            return Optional.empty();
        }
        Invitation invitation = result.invitation();
        invitation.extras().nodeKey().ifPresent(pair -> keys.put(pair.key().fingerprint(), pair.key()));
        Grant grant = invitation.verified().orElseThrow();
        Printed one = new Printed(holder, grant, keys.get(grant.nodeKey().orElseThrow()), address);
        mesh.withMeshKey.add(one.key);
        printed.add(one);
        return Optional.of(one);
    }

    private Optional<Printed> invite(String name, Ipv4 address, String flags) {
        return note(run("invite " + name + " " + address + flags), name, address);
    }

    private Printed granted(String name, Ipv4 address, String flags) {
        return invite(name, address, flags).orElseThrow(() -> new AssertionError("the last command failed:" + story));
    }

    private Printed joined(String name, int number) {
        Printed grant = granted(name, address(number), "");
        join(grant);
        return grant;
    }

    /** Returns whether the members would accept the holder of this grant. */
    private boolean works(Printed one) {
        return mesh.withMeshKey.contains(one.key) && !mesh.exclusions.isRemoved(one.node());
    }

    /** The host starts with this grant, unless the mesh refuses it or a running host has its name or address. */
    private void join(Printed one) {
        List<Member> others = mesh.members.values().stream()
                .filter(member -> member.live() && !member.key().equals(one.key))
                .toList();
        Optional<Prefix> subnet = LongStream.range(0, 1L << (24 - one.prefix().length()))
                .mapToObj(index -> one.prefix().subnet(24, index))
                .filter(free ->
                        others.stream().noneMatch(member -> member.subnet().equals(free)))
                .findFirst();
        if (works(one)
                && subnet.isPresent()
                && others.stream()
                        .noneMatch(member -> member.name().equals(one.grant.node())
                                || member.address().equals(one.address))) {
            story.append("\njoins: ").append(one.grant);
            mesh.members.values().removeIf(member -> member.key().equals(one.key));
            boolean ephemeral = GROUPS.contains(one.holder);
            mesh.members.put(
                    one.grant.node(),
                    new Member(one.grant.node(), one.key, one.address, subnet.get(), true, ephemeral));
        }
    }

    private void die(String name) {
        story.append("\ndies: ").append(name);
        mesh.members.computeIfPresent(name, (any, member) -> member.ephemeral() ? null : member.withLive(false));
    }

    private void leave(String name) {
        story.append("\nleaves, or is forgotten: ").append(name);
        mesh.members.remove(name);
    }

    private void assertOneHolderForEachSubnet() {
        List<Printed> working = printed.stream().filter(this::works).toList();
        for (Printed one : working) {
            for (Printed other : working) {
                if (one.prefix().overlaps(other.prefix())
                        && !one.holder.equals(other.holder)
                        && !one.key.equals(other.key)) {
                    throw new AssertionError(one.grant + " and " + other.grant + " both work:" + story);
                }
            }
        }
    }

    /** A name gets a second node key only for the machine that has had the name, which its address shows. */
    private void assertOneHolderOfName(Printed fresh) {
        List<Printed> earlier = printed.stream()
                .filter(one -> one.holder.equals(fresh.holder) && !one.key.equals(fresh.key) && works(one))
                .toList();
        if (!earlier.isEmpty()) {
            assertThat(earlier)
                    .as("%s", story)
                    .anyMatch(one -> one.grant.nodeIps().contains(fresh.address));
        }
    }

    private void assertRenews(Member member) {
        Printed renewal = granted(member.name(), member.address(), " --renew");
        assertThat(renewal.key).as("%s", story).isEqualTo(member.key());
        assertThat(renewal.grant.subnets()).as("%s", story).contains(member.subnet());
        assertThat(works(renewal)).as("%s", story).isTrue();
    }

    private void step(Random random) {
        String name = "h" + random.nextInt(6);
        Member member = mesh.members.get(name);
        Ipv4 anywhere = address(1 + random.nextInt(12));
        Ipv4 address = member != null && random.nextBoolean() ? member.address() : anywhere;
        String group = GROUPS.get(random.nextInt(2));
        String removal = "remove " + group;
        Optional<Printed> grant = Optional.empty();
        String subnet = " --subnet=10.50." + (96 + random.nextInt(8)) + ".0/24";
        switch (random.nextInt(21)) {
            case 0, 1, 2, 3 -> grant = withNewKey(invite(name, address, ""));
            case 4, 5 -> grant = withNewKey(invite(name, address, " --replace"));
            case 6 -> grant = invite(name, anywhere, " --renew");
            case 7, 8, 9 -> grant = withNewKey(invite("h" + random.nextInt(6), address, " --rename " + name));
            case 10 -> {
                String fresh = "old" + printed.size();
                String flags = " --node-name=" + fresh + " --node-ip=" + anywhere + subnet;
                grant = note(run("invite --authority=" + mesh.authority + flags), fresh, anywhere);
            }
            case 11 -> {
                mesh.listGroup(group);
                grant = note(mesh.token(group, anywhere), group, anywhere);
            }
            case 12, 13 ->
                die(random.nextBoolean() || mesh.members.isEmpty() ? name : pick(mesh.members.keySet(), random));
            case 14 -> leave(name);
            case 15 -> run("remove " + name + (random.nextInt(4) == 0 ? " --yes" : " --keep-key"));
            case 16 -> run(pick(List.of("key rotate", removal + " --keep-key", removal + " --yes"), random));
            case 17 -> grant = note(mesh.token(group + subnet, anywhere), group, anywhere);
            default -> grant = printed.isEmpty() ? grant : Optional.of(pick(printed, random));
        }
        // Some invitations are used late, or never.
        if (grant.isPresent() && random.nextInt(4) > 0) {
            join(grant.get());
        }
    }

    private Optional<Printed> withNewKey(Optional<Printed> grant) {
        grant.ifPresent(this::assertOneHolderOfName);
        return grant;
    }

    private static <T> T pick(Collection<T> values, Random random) {
        return List.copyOf(values).get(random.nextInt(values.size()));
    }

    /** More seeds run with the system property {@code grant.seeds}. */
    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("grant.seeds", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void randomLivesGiveNothingToTwoHolders(int seed) {
        Random random = new Random(seed);
        for (int i = 0; i < 120; i++) {
            checkedStep(random);
        }
        assertThat(story).contains("granted", "revoked", "joins");
    }

    private void checkedStep(Random random) {
        step(random);
        assertOneHolderForEachSubnet();
        Member member = mesh.members.get("h" + random.nextInt(6));
        if (member != null && member.live()) {
            assertRenews(member);
        }
    }

    @Test
    @Tag("slow")
    void randomLivesGoOnAfterAgentsHaveForgottenRemovals() {
        Random random = new Random(1);
        Set<Removal> removals = new HashSet<>();
        for (int i = 0; i < 10_000 && removals.size() < Exclusions.MAX_REMOVALS + 50; i++) {
            checkedStep(random);
            removals.addAll(mesh.exclusions.removals());
            story.delete(0, Math.max(0, story.length() - 20_000));
        }
        assertThat(removals).hasSizeGreaterThan(mesh.exclusions.removals().size() + 40);
    }

    @Test
    void noRevokedGrantReturnsAfterMoreRemovalsThanAgentsKeep() {
        Member lasting = mesh.members.get(joined("lasting", 1).holder);
        int rotations = 0;
        for (int i = 0; i < Exclusions.MAX_REMOVALS + 10; i++) {
            Printed host = joined("h" + i, 2);
            Result removal = run("remove " + host.holder + " --keep-key");
            if (removal.err().contains("run 'onlink key rotate' first")) {
                assertThat(run("key rotate").status()).isZero();
                rotations++;
                removal = run("remove " + host.holder + " --keep-key");
            }
            assertThat(removal.status()).as(removal.err()).isZero();
            story.setLength(0);
        }
        assertOneHolderForEachSubnet();
        assertThat(rotations).isOne();
        assertRenews(lasting);
    }

    @Test
    void thousandHostsOfAGroupUseNothingUp() throws IOException {
        join(note(mesh.token("web-*", address(1)), "web-*", address(1)).orElseThrow());
        String list = Files.readString(mesh.authority.resolve("grants"));
        for (int i = 2; i <= 1000; i++) {
            Result result = mesh.token("web-*", address(i));
            assertThat(result.status()).as(result.err()).isZero();
            join(note(result, "web-*", address(i)).orElseThrow());
            if (i > 3) {
                die(printed.get(i - 4).grant.node());
            }
        }
        assertThat(printed).map(one -> one.grant.node()).doesNotHaveDuplicates().hasSize(1000);
        assertThat(mesh.members).hasSize(3);
        assertThat(mesh.authority.resolve("grants")).hasContent(list);
        assertThat(mesh.authority.resolve("ended")).doesNotExist();
        assertThat(mesh.exclusions.removals()).isEmpty();
    }

    @Test
    void tokenWorksAtAnAddressThatALastingHostHasGivenUp() {
        joined("db-1", 1);
        assertThat(mesh.token("web-*", address(1)).err())
                .contains("the member db-1 has")
                .doesNotContain("remove");

        Printed moved = granted("db-1", address(2), " --renew");
        assertThat(moved.grant.nodeIps()).containsExactly(address(1), address(2));
        join(moved);
        // The agent's file of peers follows a move only after some seconds.
        new PeerCacheFile(StateDirectory.of(mesh.authority.resolveSibling("state")))
                .keep(List.of(Claims.one("db-1 " + address(1) + " " + moved.prefix())));
        assertThat(mesh.token("web-*", address(1)).status()).isZero();

        die("db-1");
        assertThat(mesh.token("web-*", address(2)).err()).contains("db-1 is gone", "'onlink forget db-1'");
        leave("db-1");
        assertThat(mesh.token("web-*", address(2)).status()).isZero();
    }

    @Test
    void unusedInvitationDoesNotBreakRenewals() {
        Printed first = joined("b", 1);
        die("b");
        granted("b", address(1), "");
        join(first);

        assertRenews(mesh.members.get("b"));
    }

    @Test
    void deadHostIsReplacedAtAnotherAddressWithItsSubnet() {
        Printed old = joined("b", 1);
        assertThat(run("invite b " + address(2) + " --replace").err()).contains("b is running at " + address(1));
        die("b");
        assertThat(run("invite b " + address(2)).err()).contains("--replace if it is gone for good");
        assertThat(works(old)).isTrue();

        Printed successor = granted("b", address(2), " --replace");

        assertThat(successor.prefix()).isEqualTo(old.prefix());
        assertThat(works(old)).isFalse();
        assertThat(works(successor)).isTrue();
    }

    @Test
    void successorIsToldASubnetThatItWouldNotChoose() {
        granted("b", address(1), " --subnet 10.50.7.0/26");
        granted("c", address(2), "");

        assertThat(run("invite b " + address(3) + " --replace").invitation().settings())
                .contains("subnet=10.50.7.0/26");
        assertThat(run("invite c " + address(4) + " --replace").invitation().settings())
                .noneMatch(setting -> setting.startsWith("subnet=10."));
    }

    @Test
    void replacementInASharedRangeGetsOnlyTheSubnetOfItsHost() throws Exception {
        // A stored list can have one range under several names.
        AuthorityDirectory authority = new AuthorityDirectory(mesh.authority);
        List<Prefix> range = List.of(Prefix.parse("10.50.16.0/20"));
        for (int number : List.of(1, 2)) {
            String name = number == 1 ? "x" : "y";
            NodeKey key = NodeKeyPair.generate(new SplittableRandom(number)).key();
            Holder holder = new Holder(name, Optional.of(key), List.of(address(number)), range);
            Files.writeString(mesh.authority.resolve("grants"), holder + "\n", StandardOpenOption.APPEND);
            mesh.withMeshKey.add(key);
            join(new Printed(
                    name,
                    new Grant(name, holder.addresses(), range, Optional.of(key.fingerprint())),
                    key,
                    address(number)));
        }
        assertThat(authority.read().valid()).hasSize(3);

        assertThat(granted("x", address(1), " --replace").prefix()).hasToString("10.50.16.0/24");
        assertThat(granted("y", address(2), " --replace").prefix()).hasToString("10.50.17.0/24");
    }

    @Test
    void inviteWithFlagsInPlaceOfArgumentsGrantsOneSubnet() {
        Result result = run("invite --authority=" + mesh.authority + " --node-ip=192.0.2.7 --node-name=x");

        assertThat(note(result, "x", address(1)).orElseThrow().prefix()).hasToString("10.50.97.0/24");
    }

    @Test
    void refusedReplacementRevokesNothing() {
        Printed old = joined("b", 1);
        joined("c", 2);
        die("b");

        assertThat(run("invite b " + address(2) + " --replace").err()).contains("the member c has the address");
        assertThat(works(old)).isTrue();
    }

    @Test
    void renamedHostRunsOnAndAnotherHostGetsItsOldName() {
        Printed old = joined("b", 1);
        assertThat(run("invite c " + address(1) + " --renew").err()).contains("--rename b in place of --renew");

        Printed renamed = granted("c", address(1), " --rename b");
        assertThat(works(old)).isTrue();
        assertThat(renamed.key).isEqualTo(old.key);
        assertThat(renamed.prefix()).isEqualTo(old.prefix());
        join(renamed);

        assertThat(joined("b", 2).prefix()).isNotEqualTo(old.prefix());
        assertThat(works(old)).isFalse();
        assertThat(mesh.members).containsOnlyKeys("b", "c");

        run("remove b --keep-key");
        Printed back = granted("b", address(1), " --rename c");
        assertThat(works(back))
                .as("with a new key, because members refuse the old one under this name")
                .isTrue();
        assertThat(back.prefix()).isEqualTo(old.prefix());
    }

    @Test
    void memberCannotRenameItselfThroughTheRole() {
        Printed member = joined("dev-1", 1);

        assertThat(invite("db-9", address(1), " --renew --node-key " + member.key))
                .isEmpty();
    }

    @Test
    void newMeshKeyFreesTheNameAndSubnetOfARetiredHost() {
        Printed retired = joined("b", 1);
        leave("b");
        String again = " --subnet " + retired.prefix();
        assertThat(run("invite c " + address(2) + again).err()).contains("is taken by b");

        run("key rotate");

        granted("c", address(2), again);
        granted("b", address(3), "");
    }

    @Test
    void hostThatHasMissedTwoRotationsRenewsWithItsSubnet() {
        joined("b", 1);
        Member member = mesh.members.get("b");
        die("b");
        run("key rotate");
        run("key rotate");

        assertRenews(member);
        assertThat(run("invite c " + address(2) + " --subnet " + member.subnet())
                        .err())
                .contains("is taken by b");
    }

    @Test
    void removedGroupLosesItsHostsAndItsPool() {
        Printed host =
                note(mesh.token("job-*", address(1)), "job-*", address(1)).orElseThrow();
        join(host);
        String inPool = " --subnet " + host.prefix().subnet(24, 0);

        assertThat(run("remove job-* --keep-key").out()).contains("Removed " + host.grant.node(), "stays taken");
        assertThat(mesh.members).isEmpty();
        assertThat(run("invite x " + address(2) + inPool).err()).contains("is taken by job-*");

        assertThat(run("remove job-* --yes").out()).contains("The pool of job-* is free.");
        granted("x", address(2), inPool);
        assertThat(run("remove job-* --yes").out()).contains("The pool of job-* is free already.");

        mesh.listGroup("job-*");
        join(note(mesh.token("job-*", address(3)), "job-*", address(3)).orElseThrow());
        assertThat(run("remove job-* --yes").out()).contains("Removed job-", "The pool of job-* is free.");
    }

    @Test
    void rotationLeavesThePoolOfAGroupWithoutHosts() {
        Printed host =
                note(mesh.token("job-*", address(1)), "job-*", address(1)).orElseThrow();
        run("key rotate");

        assertThat(run("invite x " + address(2) + " --subnet " + host.prefix()).err())
                .contains("is taken by job-*");
    }

    @Test
    void grantThatWasSignedByHandHoldsItsSubnet() {
        String sign = "authority sign " + mesh.authority + " --node-ip=192.0.2.7 --subnet=10.50.7.0/24 --name=";
        assertThat(run(sign + "x").err()).isEmpty();

        assertThat(run("invite y " + address(2) + " --subnet 10.50.7.0/24").err())
                .contains("is taken by x");
        assertThat(run(sign + "z").err()).contains("overlaps the grants of x");
    }

    @Test
    void handSignedGrantOutlastsARotationAndIsNotCalledRevoked() {
        run("authority sign " + mesh.authority + " --node-ip=192.0.2.7 --subnet=10.50.7.0/24 --name=x");
        run("key rotate");

        assertThat(run("invite y " + address(2) + " --subnet 10.50.7.0/24").err())
                .contains("is taken by x");
        assertThat(run("remove x --keep-key").err()).contains("does not know the node key of x");
    }

    @Test
    void stolenHostDoesNotSurviveUnderItsEarlierName() {
        Printed old = joined("b", 1);
        join(granted("c", address(1), " --rename b"));
        join(old);

        run("remove c --yes");

        assertThat(mesh.members).isEmpty();
        assertThat(mesh.exclusions.isRemoved(old.node())).isTrue();
    }

    @Test
    void removalRevokesTheEarlierNameOfAnOutdatedGrant() {
        Printed old = joined("b", 1);
        join(granted("c", address(1), " --rename b"));
        leave("c");
        run("key rotate");

        run("remove c --yes");

        assertThat(mesh.exclusions.isRemoved(old.node())).isTrue();
    }

    @Test
    void tokenWithAnEarlierPoolDoesNotUndoALargerOne() {
        for (int length : List.of(23, 20, 23)) {
            mesh.token("web-* --subnet=10.50.16.0/" + length, address(1));
        }

        assertThat(mesh.token("web-*", address(1)).err()).contains("granted 10.50.16.0/20");
    }

    @Test
    void outdatedGrantCanBeRevokedAfterItsSubnetHasPassedOn() {
        Printed old = granted("b", address(1), "");
        run("key rotate");
        assertThat(joined("c", 2).prefix()).isEqualTo(old.prefix());

        assertThat(run("invite b " + address(1) + " --renew").err()).contains("--replace in place of --renew");
        Printed successor = granted("b", address(1), " --replace");

        assertThat(mesh.exclusions.isRemoved(old.node())).isTrue();
        assertThat(successor.prefix()).isNotEqualTo(old.prefix());
    }

    @Test
    void damagedListDoesNotStopARotation() throws IOException {
        Files.writeString(mesh.authority.resolve("ended"), "damaged");

        Result rotation = run("key rotate");

        assertThat(rotation.status()).isZero();
        assertThat(rotation.err()).contains("frees no grant", "does not begin with");
    }

    @Test
    void advisedCommandsKeepTheDirectoryOfTheAuthority() {
        joined("b", 1);
        die("b");

        assertThat(run("invite c " + address(1) + " --authority " + mesh.authority)
                        .err())
                .contains("run 'onlink forget b --authority " + mesh.authority + "'\n");
        assertThat(run("invite c " + address(2) + " --subnet "
                                + mesh.members.get("b").subnet() + " --authority " + mesh.authority)
                        .err())
                .contains("run: onlink remove b --keep-key --authority " + mesh.authority + "\n");
        assertThat(run("forget --authority " + mesh.authority).out())
                .isEqualTo("name them: 'onlink forget b --authority " + mesh.authority + "'\n");
        assertThat(run("forget").out()).isEqualTo("name them: 'onlink forget b'\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            db ADDRESS                  | would hide the service db.onlink
            Cache ADDRESS               | would hide the service cache.onlink
            db ADDRESS --replace        | would hide the service db.onlink
            db 198.51.0.1 --rename db-1 | would hide the service db.onlink
            DB-1 ADDRESS                | differs from the host db-1 only in case
            A ADDRESS                   | differs from the host a only in case
            a 192.0.2.1 --replace       | a is this host
            x ADDRESS --renew --replace | give only one of
            x ADDRESS --rename y        | y is no member
            a ADDRESS --rename db-1     | a is a member
            """)
    void unusableNameIsRefused(String words, String message) {
        joined("db-1", 1);

        Result result = run("invite " + words.replace("ADDRESS", address(2).toString()));

        assertThat(result.err()).contains(message);
        assertThat(result.status()).isEqualTo(78);
    }
}
