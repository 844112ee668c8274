package io.onlink.extension.underlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Seed;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SeedLookupTest {
    private static final List<Seed> SEEDS = List.of(Seed.parse("a"), Seed.parse("b:7000"), Seed.parse("c"));

    private static SeedLookup dns(Map<String, List<String>> names) {
        SeedLookup.Resolver resolver = host -> {
            List<String> texts = names.getOrDefault(host, List.of());
            if (texts.isEmpty()) {
                throw new UnknownHostException(host);
            }
            InetAddress[] addresses = new InetAddress[texts.size()];
            for (int i = 0; i < addresses.length; i++) {
                addresses[i] = InetAddress.getByName(texts.get(i));
            }
            return addresses;
        };
        return new SeedLookup(resolver, SeedLookup.TIMEOUT);
    }

    private static String found(SeedLookup lookup, Seed... seeds) {
        return lookup.first(List.of(seeds))
                .map(found -> found.seed() + " " + found.address())
                .orElse("none");
    }

    @Test
    void seedNamesAreResolvedInParallel() {
        CountDownLatch asked = new CountDownLatch(SEEDS.size());
        List<Boolean> together = new java.util.concurrent.CopyOnWriteArrayList<>();
        SeedLookup.Resolver unresolved = host -> {
            asked.countDown();
            try {
                together.add(asked.await(5, TimeUnit.SECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new UnknownHostException(host);
        };
        assertThat(new SeedLookup(unresolved, SeedLookup.TIMEOUT).first(SEEDS)).isEqualTo(Optional.empty());
        assertThat(together).containsExactly(true, true, true);
    }

    @Test
    @Timeout(10)
    void aSilentNameServerTimesOut() {
        CountDownLatch never = new CountDownLatch(1);
        SeedLookup.Resolver silent = host -> {
            try {
                never.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new UnknownHostException(host);
        };
        assertThat(new SeedLookup(silent, Duration.ofMillis(50)).first(SEEDS)).isEqualTo(Optional.empty());
    }

    @Test
    void theFirstSeedOnAnotherHostCounts() {
        SeedLookup dns = dns(Map.of("b", List.of("::1", "127.0.1.1", "172.31.7.2"), "c", List.of("172.31.7.3")));
        assertThat(found(dns, SEEDS.toArray(Seed[]::new))).isEqualTo("b:7000 172.31.7.2");
        assertThat(found(dns, Seed.parse("a"), Seed.parse("127.0.0.1"))).isEqualTo("none");
        assertThat(found(dns, Seed.parse("127.0.0.1"), Seed.parse("172.31.7.9"), Seed.parse("c")))
                .isEqualTo("172.31.7.9:5114 172.31.7.9");
        assertThat(found(dns)).isEqualTo("none");
    }
}
