package io.onlink.feature.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKey;
import io.onlink.base.key.Sha256;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.SharedNat;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.FactsFile.Fact;
import io.onlink.core.state.StateDirectory;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Route;
import io.onlink.linux.model.Via;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows an upgraded host while its peers encrypt, are switched off, return and are forgotten. */
class UpgradeTest {
    private static final Ipv4 PUBLIC = Ipv4.parse("198.51.100.2");
    private static final Prefix SUBNET = Prefix.parse("10.42.2.0/24");

    @TempDir
    private Path directory;

    private Ipv4 address = PUBLIC;

    /** The hosts whose names have passed to another machine. */
    private String replaced = "";

    private PairMode mode = PairMode.PREFER;

    /** While this is null, the agent restarts before each step. */
    private @Nullable Upgrade running;

    private List<String> flags = List.of("--node-name=a", "--subnet=10.42.1.0/24");

    /** Each call reads the file again, as a restart does. */
    private FactsFile facts() {
        return new FactsFile(StateDirectory.of(directory));
    }

    private String stored() {
        return String.join(" ", facts().get(Fact.PUBLIC_PAIRS))
                .replaceAll("@\\p{XDigit}{30}", "")
                .replace("@" + PUBLIC, "");
    }

    private String firstStart(boolean hasPolicies, Route... routes) {
        EspSupport esp = new EspSupport(Ipv4.parse("10.0.0.1"), true, hasPolicies, Optional::empty);
        new Upgrade(facts()).firstStart(List.of(routes), true, esp);
        return stored();
    }

    private void upgrade() {
        facts().keep(Fact.CARD, List.of("eth0"));
        assertThat(firstStart(false)).isEqualTo("prefer");
    }

    /** Each letter is a public host. Returns what is stored afterwards. */
    private String follow(String encrypted, String unencrypted, String off) throws ConfigException {
        List<Peer> peers = names(encrypted + unencrypted)
                .map(name ->
                        new Peer(name, address, List.of(SUBNET), 0, Set.of(), 0, List.of(), SharedNat.NONE, true, mode))
                .toList();
        List<HostEntry> members = names(encrypted + unencrypted + off)
                .map(name -> new KnownNode(name, PUBLIC, Optional.of(key(name.text())), KnownNode.Granted.OWN_KEY, 0))
                .map(node -> new HostEntry(node, HostEntry.State.SILENT, 0))
                .toList();
        Config config = FreshHost.reader().read(flags, Map.of());
        (running == null ? new Upgrade(facts()) : running)
                .follow(config, peers, peer -> encrypted.contains(peer.name().text()), () -> members);

        return stored();
    }

    private NodeKey key(String host) {
        return new NodeKey(Sha256.of((host + replaced.contains(host)).getBytes(StandardCharsets.UTF_8)));
    }

    private List<Upgrade.Awaited> awaited() throws ConfigException {
        return new Upgrade(facts()).awaited(FreshHost.reader().read(flags, Map.of()));
    }

    private static Stream<NodeName> names(String letters) {
        return letters.chars().mapToObj(letter -> new NodeName(Character.toString(letter)));
    }

    @Test
    void withoutItsStateFileOnlyAHostThatSendsPlainTextInPublicCountsAsUpgraded() {
        Route plain = Route.plain(SUBNET, PUBLIC);
        Route onWireGuard = new Route(SUBNET, PUBLIC, 0, 0, true, Via.peerLink(Device.WIREGUARD_LINK), false);
        Route inPrivate = Route.plain(SUBNET, Ipv4.parse("10.0.0.2"));
        assertThat(firstStart(false, plain)).isEqualTo("prefer");
        assertThat(firstStart(true, plain)).isEqualTo("require");
        assertThat(firstStart(false, onWireGuard, inPrivate)).isEqualTo("require");
        assertThat(firstStart(false)).isEqualTo("require");
    }

    @Test
    void upgradeEndsForGoodOnceAllPairsHaveBeenEncrypted() throws Exception {
        upgrade();
        assertThat(follow("b", "c", "")).isEqualTo("prefer");
        assertThat(follow("bc", "", "")).isEqualTo("require");
        assertThat(follow("b", "", "c")).isEqualTo("require");
        assertThat(follow("b", "c", "")).isEqualTo("require");
    }

    @Test
    void hostThatIsOffDelaysNothingAndIsNotCutOffAtItsReturn() throws Exception {
        upgrade();
        assertThat(follow("b", "", "cd")).isEqualTo("require c d");
        assertThat(follow("", "b", "cd")).isEqualTo("require c d");
        assertThat(follow("b", "c", "d")).isEqualTo("require c d");
        assertThat(follow("bc", "", "d")).isEqualTo("require d");
        assertThat(follow("b", "c", "d")).isEqualTo("require d");
    }

    @Test
    void hostThatIsBackComesFirstAndHasItsNewAddress() throws Exception {
        upgrade();
        follow("b", "", "cd");
        address = Ipv4.parse("198.51.100.9");
        assertThat(follow("", "bd", "c")).isEqualTo("require d@198.51.100.9 c");
        assertThat(awaited())
                .containsExactly(
                        new Upgrade.Awaited(new NodeName("d"), address, key("d").fingerprint()),
                        new Upgrade.Awaited(new NodeName("c"), PUBLIC, key("c").fingerprint()));
    }

    @Test
    void hostThatIsOffDuringAReturnIsNotAwaited() throws Exception {
        upgrade();
        follow("b", "", "c");
        follow("", "c", "b");
        assertThat(follow("c", "", "b")).isEqualTo("require");
    }

    @Test
    void hostWhosePairHasBeenEncryptedIsNotAwaited() throws Exception {
        upgrade();
        running = new Upgrade(facts());
        follow("d", "b", "c");
        assertThat(follow("b", "", "cd")).isEqualTo("require c");
    }

    @Test
    void blockedPairThatRequiresEncryptionDoesNotKeepTheUpgradeOpen() throws Exception {
        upgrade();
        mode = PairMode.REQUIRE;
        assertThat(follow("b", "n", "")).isEqualTo("require");
    }

    @Test
    void hostThatNamesTheSettingAwaitsNobody() throws Exception {
        upgrade();
        follow("b", "", "c");
        flags = List.of("--node-name=a", "--subnet=10.42.1.0/24", "--encrypt=require");
        assertThat(awaited()).isEmpty();
    }

    @Test
    void machineThatTakesTheNameOfAnAwaitedHostIsNotAwaited() throws Exception {
        upgrade();
        follow("b", "", "cd");
        replaced = "c";
        assertThat(follow("b", "cd", "")).isEqualTo("require d");
    }

    @Test
    void storedDemandForEncryptionIsDroppedOnlyWherePlainTextFlowsAlready() {
        Advertisement peer =
                Claims.one("b " + PUBLIC + " " + SUBNET).featuring(Set.of(Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED));
        Route plain = Route.plain(SUBNET, PUBLIC);
        Route onWireGuard = new Route(SUBNET, PUBLIC, 0, 0, true, Via.peerLink(Device.WIREGUARD_LINK), false);
        assertThat(inherited(peer, false, plain)).isEqualTo(PairMode.PREFER);
        assertThat(List.of(inherited(peer, true, plain), inherited(peer, false, onWireGuard), inherited(peer, false)))
                .containsOnly(PairMode.REQUIRE);
    }

    private static PairMode inherited(Advertisement peer, boolean hasPolicies, Route... routes) {
        EspSupport esp = new EspSupport(Ipv4.parse("10.0.0.1"), true, hasPolicies, Optional::empty);
        return PairMode.wish(
                Upgrade.inherit(List.of(peer), List.of(routes), esp).get(0).features(), true);
    }

    @Test
    void pairThatEncryptsWhilePreferIsNamedIsNotAwaitedAfterwards() throws Exception {
        upgrade();
        follow("b", "", "c");
        flags = List.of("--node-name=a", "--subnet=10.42.1.0/24", "--encrypt=prefer");
        assertThat(follow("bc", "", "")).isEqualTo("require");
    }

    @Test
    void nameOfAForgottenHostOpensNothing() throws Exception {
        upgrade();
        follow("b", "", "c");
        assertThat(follow("b", "", "")).isEqualTo("require");
        assertThat(follow("b", "c", "")).isEqualTo("require");
    }

    @Test
    void outageDoesNotCutAPairThatHasNeverEncrypted() throws Exception {
        upgrade();
        follow("", "b", "");
        assertThat(follow("", "", "b")).isEqualTo("require b");
        assertThat(follow("", "b", "")).isEqualTo("require b");
    }
}
