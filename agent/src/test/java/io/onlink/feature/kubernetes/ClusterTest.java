package io.onlink.feature.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.FreshHost;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.inet.Ipv4;
import io.onlink.control.Statuses;
import io.onlink.core.gossip.Membership;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.Silence;
import io.onlink.core.state.AtomicFiles;
import io.onlink.core.status.Problem;
import io.onlink.feature.kubernetes.FakeApi.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The agent of the Node a, with a clock that the test moves. */
class ClusterTest {
    private final Gossip gossip = new Gossip();
    private final List<String> deleted = new ArrayList<>();
    private Path directory;
    private FakeApi api;
    private Cluster cluster;
    private long now;
    private boolean ready;
    private boolean stopped;
    private boolean withdrawn;

    private static final class Gossip implements Membership {
        Set<Ipv4> seeds = Set.of();
        boolean alone;
        boolean foundNone;

        @Override
        public void discovered(Set<Ipv4> found) {
            seeds = found;
            foundNone = found.isEmpty();
        }

        @Override
        public boolean hasJoined() {
            return !alone || foundNone;
        }

        @Override
        public boolean isAlone() {
            return alone;
        }

        @Override
        public Set<Ipv4> seeds() {
            return seeds;
        }

        @Override
        public void start() {}

        @Override
        public void advertise(Advertisement self) {}

        @Override
        public void leave() {}

        @Override
        public void close() {}
    }

    @BeforeEach
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        api = new FakeApi(directory);
        api.add("a", "192.0.2.11", "10.244.1.0/24");
        api.add("b", "192.0.2.12", "10.244.2.0/24");
        startAgent("192.0.2.11", "10.244.1.0/24");
    }

    private void startWithoutAddresses(String subnet) throws Exception {
        cluster.close();
        api.removeAddresses();
        gossip.alone = true;
        startAgent("", subnet);
    }

    private void startAgent(String nodeIp, String subnet) throws Exception {
        Config config = FreshHost.reader()
                .read(
                        List.of(
                                "--node-name=a",
                                "--key-file=" + directory.resolve("key"),
                                "--run-dir=" + directory,
                                "--kubernetes=true",
                                "--overlay-cidr=10.244.0.0/16",
                                "--subnet=" + subnet,
                                "--config=/dev/null"),
                        Map.of("ONLINK_NODE_IP", nodeIp));
        Cluster.Loop loop = new Cluster.Loop(
                () -> ready, peer -> deleted.add(peer.name().text()), () -> stopped = true, () -> withdrawn = true);
        cluster = new Cluster(
                config, api.client(() -> now), loop, Statuses.history(), () -> now, new SplittableRandom(1));
        cluster.use(gossip);
    }

    @AfterEach
    void stop() {
        cluster.close();
        api.close();
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.step();
            now += TimeUnit.SECONDS.toNanos(1);
        }
    }

    private List<String> seeds() {
        return gossip.seeds.stream().sorted().map(Ipv4::toString).toList();
    }

    private List<String> problems() {
        return Statuses.of(cluster).problems().stream().map(Problem::toString).toList();
    }

    /** The agent of b is silent, and its host answers. */
    private void absence(int clusterOfB) {
        Advertisement b =
                Claims.one("b 192.0.2.12 10.244.2.0/24").attached(new Attachment(List.of(), 0, 0, clusterOfB));
        cluster.afterPass(Reports.of(
                Status.STARTING,
                new PassReport.News(
                        List.of(), List.of(), List.of(b), Set.of(), OptionalLong.empty(), Map.of(), List.of())));
    }

    private void silence(int clusterOfB) {
        Advertisement b =
                Claims.one("b 192.0.2.12 10.244.2.0/24").attached(new Attachment(List.of(), 0, 0, clusterOfB));
        Status status = new Status(
                true, true, 0, 0, 0, PeerView.EMPTY, () -> 0, List.of(), 0, true, Map.of(b.name(), Silence.REACHABLE));
        cluster.afterPass(Reports.of(
                status,
                new PassReport.News(
                        List.of(), List.of(b), List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of())));
    }

    @Test
    void seedsAreTheFirstLiveNodes() {
        IntStream.range(100, 200).forEach(i -> api.add("n" + i, "192.0.2." + i).ready = i < 135 ? "Unknown" : "True");
        run(1);

        assertThat(seeds())
                .hasSize(8)
                .startsWith("192.0.2.11", "192.0.2.12", "192.0.2.135")
                .endsWith("192.0.2.140");
        assertThat(api.requests).containsExactly("GET nodes", "GET nodes", "GET nodes");
    }

    @Test
    void loneAgentNamesSeedsAndFindsNewOnes() {
        gossip.alone = true;
        run(11);
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("no answer from the Nodes at 192.0.2.12, so this host has not joined");

        IntStream.range(100, 110).forEach(i -> api.add("n" + i, "192.0.2." + i));
        run(90);
        assertThat(seeds()).hasSize(12);
    }

    @Test
    void nodeWithOnlyAnExternalIpIsASeed() {
        api.nodes.get("b").addresses = List.of(FakeApi.address("ExternalIP", "203.0.113.12"));
        run(1);

        assertThat(seeds()).containsExactly("192.0.2.11", "203.0.113.12");
        assertThat(stopped).isFalse();
    }

    @Test
    void agentRunsAloneUntilNodesHaveAddresses() throws Exception {
        startWithoutAddresses("10.244.1.0/24");
        run(60);
        assertThat(gossip.hasJoined()).isTrue();
        assertThat(problems()).singleElement().asString().startsWith("this Node has no address yet");
        assertThat(api.requests).hasSizeLessThan(20);

        api.add("b", "192.0.2.12");
        run(60);
        assertThat(seeds()).containsExactly("192.0.2.12");
        assertThat(stopped).isFalse();

        api.add("a", "192.0.2.11");
        run(7);
        assertThat(stopped).isTrue();
    }

    @Test
    void onlyASingleNodeChoosesItsSubnetAlone() throws Exception {
        startWithoutAddresses("auto");
        run(20);
        assertThat(gossip.hasJoined()).isFalse();
        assertThat(problems())
                .anyMatch(text -> text.contains("--node-ip"))
                .noneMatch(text -> text.contains("kube-proxy"));

        api.nodes.remove("b");
        run(60);
        assertThat(gossip.hasJoined()).isTrue();
    }

    @Test
    void emptyListKeepsTheSeeds() {
        run(1);
        api.nodes.clear();
        run(700);

        assertThat(seeds()).containsExactly("192.0.2.11", "192.0.2.12");
    }

    @Test
    void expiredListBeginsAgain() {
        IntStream.range(100, 130).forEach(i -> api.add("n" + i, "192.0.2." + i).ready = i < 129 ? "Unknown" : "True");
        api.fault =
                request -> Optional.of(Reply.failure(410, "Expired", "")).filter(any -> request.endsWith("continued"));
        run(1);
        assertThat(seeds()).isEmpty();

        api.fault = request -> Optional.empty();
        run(2);
        assertThat(seeds()).containsExactly("192.0.2.11", "192.0.2.12", "192.0.2.129");
    }

    @Test
    void busyServerGetsItsPause() {
        api.fault = request -> Optional.of(new Reply(429, "Too many requests", "120"));
        run(120);
        assertThat(api.requests).hasSize(1);
        assertThat(problems()).containsExactly("the API server is busy; traffic does not depend on it");

        api.fault = request -> Optional.empty();
        run(31);
        assertThat(seeds()).hasSize(2);
        assertThat(problems()).isEmpty();
    }

    @Test
    void rotatedTokenIsUsed() throws IOException {
        ready = true;
        run(1);
        api.token = "second";
        Files.writeString(api.account.directory().resolve("token"), "second\n");
        run(61);

        assertThat(problems()).isEmpty();
        assertThat(api.requests).containsExactly("GET nodes", "GET nodes/a", "GET nodes/a");
    }

    @Test
    void missingRoleIsAnError() {
        api.fault = request -> Optional.of(Reply.failure(403, "Forbidden", "nodes"));
        run(1);

        assertThat(Statuses.of(cluster).errors()).isOne();
        assertThat(problems())
                .containsExactly("the API server answers 403: Forbidden; apply the roles of Onlink's manifests");
    }

    @Test
    void networkUnavailableIsClearedOnceReady() {
        api.nodes.get("a").networkUnavailable = "True";
        run(5);
        assertThat(api.nodes.get("a").networkUnavailable).isEqualTo("True");

        ready = true;
        run(200);
        assertThat(api.nodes.get("a").networkUnavailable).isEqualTo("False");
        assertThat(api.requests).containsOnlyOnce("PATCH nodes/a/status");
    }

    @Test
    void quietHourTakes66Requests() {
        ready = true;
        run(3600);

        assertThat(api.requests).hasSize(66);
    }

    @Test
    void otherPodCidrsAreReported() {
        ready = true;
        api.add("a", "192.0.2.11", "10.244.9.0/24");
        run(1);

        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("the Node has the podCIDRs 10.244.9.0/24, but this agent has 10.244.1.0/24");
        assertThat(withdrawn).isTrue();
    }

    @Test
    void silentPeerGoesWhenItsNodeIsDeleted() {
        silence(api.account.cluster());
        run(100);
        assertThat(deleted).isEmpty();

        api.nodes.remove("b");
        run(28);
        assertThat(deleted).containsOnly("b");
    }

    @Test
    void absentHostIsGivenUpWhenItsNodeIsDeleted() {
        absence(api.account.cluster());
        api.nodes.remove("b");
        run(28);
        assertThat(deleted).containsOnly("b");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7})
    void hostOutsideTheClusterStays(int itsCluster) {
        api.nodes.remove("b");
        silence(itsCluster);
        run(100);

        assertThat(deleted).isEmpty();
    }

    @Test
    void serverWithoutAnyNodeRemovesNoPeer() {
        run(1);
        api.nodes.clear();
        silence(api.account.cluster());
        run(100);

        assertThat(api.requests).contains("GET nodes/b");
        assertThat(deleted).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 401, 403, 404, 429, 500, 503})
    void answerOfAProxyRemovesNoPeer(int status) {
        api.nodes.remove("b");
        api.fault = request ->
                Optional.of(Reply.of(status, "<html>no</html>")).filter(any -> request.equals("GET nodes/b"));
        silence(api.account.cluster());
        run(100);

        assertThat(api.requests).contains("GET nodes/b");
        assertThat(deleted).isEmpty();
    }

    @Test
    void loneAgentAsksLessAndLess() {
        gossip.alone = true;
        run(3600);

        assertThat(api.requests).hasSizeLessThan(16);
    }

    @Test
    void agentThatChoosesAlsoAsksSilentNodes() throws ApiException {
        api.nodes.get("b").ready = "Unknown";
        SeedSearch search = new SeedSearch(new Nodes(api.client(() -> now)), true, false);
        search.step(true, 1, now);
        run(1);

        assertThat(search.seeds().orElseThrow()).hasSize(2);
        assertThat(seeds()).containsExactly("192.0.2.11");
    }

    private String mount(String key, String... names) throws IOException {
        for (String name : names) {
            AtomicFiles.replace(directory.resolve(name), StandardCharsets.UTF_8.encode(key));
        }
        return key;
    }

    private void unmount(String... names) throws IOException {
        for (String name : names) {
            Files.delete(directory.resolve(name));
        }
    }

    private static String newKey() {
        return MeshKey.newText(new SecureRandom()) + "\n";
    }

    @Test
    void emptiedSecretGetsTheLatestKeysBack() throws IOException {
        String first = mount(newKey(), "key", "onlink-cluster");
        run(1);
        String both = mount(first + newKey(), "key", "onlink-cluster");
        run(1);
        unmount("key", "onlink-cluster");
        run(1);

        assertThat(api.key).isEqualTo(both);
    }

    @Test
    void keyThatTheVolumeDoesNotShowYetStays() throws IOException {
        mount(newKey(), "key", "onlink-cluster");
        run(1);
        unmount("key", "onlink-cluster");
        api.store("of the administrator", "auto");
        run(60);

        assertThat(api.key).isEqualTo("of the administrator");
        assertThat(api.requests).containsOnlyOnce("GET namespaces/kube-system/secrets/onlink-cluster");
    }

    @Test
    void generatedKeyDoesNotReturnAfterTheOwnOne() throws IOException {
        api.store(mount(newKey(), "onlink-cluster"), "auto");
        String own = mount(newKey(), "key", "onlink-key");
        run(1);
        assertThat(api.key).isEmpty();

        unmount("key", "onlink-key", "onlink-cluster");
        run(60);
        assertThat(api.key).isEqualTo(own);
        assertThat(api.subnets).isEqualTo("auto");
    }

    @Test
    void invalidOwnKeyDeletesNothing() throws IOException {
        String generated = mount(newKey(), "onlink-cluster");
        api.store(generated, "auto");
        mount("a typing error", "key", "onlink-key");
        run(60);

        assertThat(api.key).isEqualTo(generated);
    }

    @Test
    void agentOfADeletedNodeTakesItsCniFileAlong() {
        api.nodes.remove("a");
        cluster.close();
        assertThat(withdrawn).isTrue();
    }

    @Test
    void cniFileOutlastsAStopAlsoWithoutTheApiServer() {
        cluster.close();
        api.close();
        cluster.close();
        assertThat(withdrawn).isFalse();
    }

    @Test
    void nodeThatReturnsWithItsSubnetGetsTheCniFileAgain() {
        ready = true;
        api.nodes.remove("a");
        run(1);
        assertThat(withdrawn).isTrue();
        assertThat(stopped).isFalse();

        api.add("a", "192.0.2.11", "10.244.1.0/24");
        run(60);
        assertThat(stopped).isTrue();
    }
}
