package io.onlink.core.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.base.config.Seed;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** These tests resolve the DNS names of seeds (bootstrap peers) while the DNS server fails and recovers. */
class SeedsTest {
    private static final Contact SELF = new Contact(Ipv4.parse("172.16.165.33"), 5114, 1);

    private final Map<String, String> dns = new ConcurrentHashMap<>();
    private final AtomicInteger lookups = new AtomicInteger();
    private final AtomicInteger changes = new AtomicInteger();
    private final Seeds seeds = new Seeds(seeds("s1", "s2", "172.16.168.113"), SELF, this::lookUp);
    private long now;

    private static List<Seed> seeds(String... hosts) {
        return Stream.of(hosts).map(Seed::parse).toList();
    }

    @AfterEach
    void close() {
        seeds.close();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        if (host.equals("172.16.168.113")) {
            return new InetAddress[] {InetAddress.getByName(host)};
        }
        String answer = dns.get(host);
        if (answer == null) {
            throw new UnknownHostException(host);
        }
        List<InetAddress> addresses = new ArrayList<>();
        for (String address : answer.split(" ", -1)) {
            addresses.add(InetAddress.getByName(address));
        }
        return addresses.toArray(InetAddress[]::new);
    }

    /** Resolves the DNS names of all seeds (bootstrap peers) again and waits for the result. */
    private void resolve() {
        int before = lookups.get();
        await().until(() -> {
            now += TimeUnit.MINUTES.toNanos(1);
            seeds.refresh(now, false, changes::incrementAndGet);
            return lookups.get() >= before + 6;
        });
    }

    private List<String> addresses() {
        return seeds.endpoints().stream()
                .map(seed -> seed.ip().toString())
                .sorted()
                .toList();
    }

    @Test
    void keepsAddressesWhileDnsIsDown() {
        dns.put("s1", "172.16.165.244 172.16.165.245");
        dns.put("s2", "172.16.165.246");
        resolve();
        assertThat(addresses()).containsExactly("172.16.165.244", "172.16.165.245", "172.16.165.246", "172.16.168.113");
        int before = changes.get();

        dns.clear();
        resolve();
        assertThat(addresses()).containsExactly("172.16.165.244", "172.16.165.245", "172.16.165.246", "172.16.168.113");
        assertThat(changes).hasValue(before);
    }

    @Test
    void replacesAddressesOfTheChangedNameOnly() {
        dns.put("s1", "172.16.165.244");
        dns.put("s2", "172.16.165.246");
        resolve();
        dns.remove("s2");
        dns.put("s1", "172.16.165.250");
        resolve();
        assertThat(addresses()).containsExactly("172.16.165.246", "172.16.165.250", "172.16.168.113");
    }

    @Test
    void unresolvedNameMayBeAnotherSeed() {
        Seeds one = new Seeds(seeds("s1"), SELF, this::lookUp);
        assertThat(one.onlySelf()).isFalse();
        dns.put("s1", "172.16.165.33");
        await().until(() -> {
            now += TimeUnit.MINUTES.toNanos(1);
            one.refresh(now, false, changes::incrementAndGet);
            return one.onlySelf();
        });
        assertThat(one.addresses()).containsExactly(SELF.ip());
        one.close();
    }

    @Test
    void nodeIsAloneOnlyAfterTheDiscovery() {
        Seeds none = new Seeds(List.of(), SELF, this::lookUp);
        none.awaitDiscovery();
        assertThat(none.onlySelf()).isFalse();

        none.discovered(Set.of(SELF.ip()));
        assertThat(none.onlySelf()).isTrue();

        none.discovered(Set.of(SELF.ip(), Ipv4.parse("172.16.168.113")));
        assertThat(none.onlySelf()).isFalse();
        assertThat(none.endpoints()).containsExactly(new Contact(Ipv4.parse("172.16.168.113"), 5114, 0));
        none.close();
    }
}
