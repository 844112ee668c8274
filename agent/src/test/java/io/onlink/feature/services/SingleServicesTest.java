package io.onlink.feature.services;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.feature.access.Policies;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The hosts a, b and c can each have an instance of the single service db. A step of time is one second. */
class SingleServicesTest {
    private static final long SECOND = 1_000_000_000;

    private final Map<String, Host> hosts = new TreeMap<>();
    private long now;

    private static final class Host {
        final Config config;
        final Peer peer;
        final Instance instance;
        SingleServices singles;
        List<Instance> offered = List.of();
        boolean runs;

        /** Hosts hear each other if they have the same number. */
        int side;

        Host(String name, int number) throws ConfigException {
            config = Policies.config("node-name=" + name);
            peer = Policies.peer(name, number, "10.42." + number + ".0/24");
            instance = new Instance("db", List.of(Ip.parse("10.42." + number + ".2")));
            singles = new SingleServices(peer.name());
        }

        Advertisement claim() {
            return Claims.one(peer.name() + " 192.0.2.9 10.42.0.0/16").attached(Attachment.NONE.offering(offered));
        }
    }

    @BeforeEach
    void start() throws ConfigException {
        for (String name : List.of("a", "b", "c")) {
            hosts.put(name, new Host(name, hosts.size() + 2));
        }
    }

    private ServiceDirectory mesh(Host host) {
        List<Host> heard = hosts.values().stream()
                .filter(other -> !other.peer.equals(host.peer) && other.side == host.side)
                .toList();
        PeerView view = new PeerView(heard.stream().map(other -> other.peer).toList(), List.of());
        return new ServiceDirectory(
                host.config, view, heard.stream().map(Host::claim).toList(), List.of(), Map.of(), true);
    }

    /** All hosts decide at the same moment, so each sees the offers of the second before. */
    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++, now += SECOND) {
            List<Runnable> changes = new ArrayList<>();
            for (Host host : hosts.values()) {
                List<Instance> next =
                        host.singles.assign(host.runs ? List.of(host.instance) : List.of(), mesh(host), now);
                changes.add(() -> host.offered = next);
            }
            changes.forEach(Runnable::run);
        }
    }

    /** Returns the hosts whose instances are in the answers of any host. */
    private Set<String> serving() {
        Set<String> names = new TreeSet<>();
        for (Host host : hosts.values()) {
            List<Listing> own = host.offered.stream()
                    .map(one -> Listing.of(one, host.peer.name()))
                    .toList();
            mesh(host).with(own).stream()
                    .filter(Listing::isOk)
                    .forEach(one -> names.add(one.host().text()));
        }
        return names;
    }

    private void run(String... names) {
        for (String name : names) {
            hosts.get(name).runs = true;
            pass(5);
        }
    }

    @Test
    void returningHostMakesNoSecondDatabase() {
        run("c");
        hosts.get("a").singles = new SingleServices(new NodeName("a"));
        hosts.get("a").runs = true;

        for (int second = 0; second < 30; second++) {
            pass(1);
            assertThat(serving()).containsExactly("c");
        }
    }

    @Test
    void onlyOneOfTwoStandbysTakesOver() {
        run("c", "b", "a");
        hosts.get("c").runs = false;
        pass(2);

        assertThat(hosts.get("b").offered).map(Instance::role).containsExactly(Instance.Role.STANDBY);
        assertThat(serving()).containsExactly("a");
    }

    @Test
    void restartedAgentGoesOnServing() {
        run("c", "a");
        Host host = hosts.get("c");
        host.singles = new SingleServices(host.peer.name());
        host.singles.resume(List.of(host.instance), any -> true);

        for (int second = 0; second < 30; second++) {
            pass(1);
            assertThat(serving()).containsExactly("c");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void hostThatWasCutOffGivesWay(String first) {
        run(first, "a", "b");
        hosts.get("a").side = 1;
        pass(30);
        assertThat(serving()).as("both sides of the split serve").containsExactly("a", "b");

        hosts.get("a").side = 0;
        assertThat(serving()).containsExactly("b");
        pass(30);
        assertThat(serving()).containsExactly("b");
    }

    @Test
    void instanceWaitsForOneWithoutTheLabel() {
        Host old = hosts.remove("c");
        old.offered = List.of(old.instance);
        Host host = hosts.get("a");
        ServiceDirectory mesh = new ServiceDirectory(
                host.config,
                new PeerView(List.of(old.peer), List.of()),
                List.of(old.claim()),
                List.of(),
                Map.of(),
                true);
        host.singles.follow(mesh, 0);

        assertThat(host.singles.assign(List.of(host.instance), mesh, 60 * SECOND))
                .map(Instance::role)
                .containsExactly(Instance.Role.STANDBY);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void wholeNetworkEndsWithExactlyOneInstance(int seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 20; round++) {
            for (int event = 0; event < 5; event++) {
                Host host = hosts.get(String.valueOf((char) ('a' + random.nextInt(3))));
                host.runs = random.nextInt(4) > 0;
                host.side = random.nextInt(2);
                pass(random.nextInt(20));
            }
            hosts.values().forEach(host -> host.side = 0);
            pass(10);
            Set<String> settled = serving();
            pass(20);

            assertThat(serving())
                    .isEqualTo(settled)
                    .hasSize(hosts.values().stream().anyMatch(one -> one.runs) ? 1 : 0);
        }
    }
}
