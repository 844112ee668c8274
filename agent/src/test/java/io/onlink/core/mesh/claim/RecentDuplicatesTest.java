package io.onlink.core.mesh.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.mesh.Claims;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecentDuplicatesTest {
    private static final String B = "b 172.16.165.244 10.42.2.0/24";
    private static final String B_ELSEWHERE = "b 172.16.165.9 10.42.2.0/24";

    private final RecentDuplicates duplicates = new RecentDuplicates(Claims.one("a 172.16.165.33 10.42.1.0/24"));

    private String among(long seconds, String... live) {
        StringBuilder text = new StringBuilder();
        duplicates
                .among(Claims.of(String.join("\n", live)), TimeUnit.SECONDS.toNanos(seconds))
                .forEach(one -> text.append(one.nodeIp()));
        return text.toString();
    }

    @Test
    void duplicateNameCountsAfterTenSeconds() {
        assertThat(among(0, B)).isEmpty();
        assertThat(among(5, B, B_ELSEWHERE)).isEqualTo("172.16.165.9");
        assertThat(duplicates.until()).hasValue(TimeUnit.SECONDS.toNanos(15));
        assertThat(among(14, B, B_ELSEWHERE)).isEqualTo("172.16.165.9");
        assertThat(among(15, B, B_ELSEWHERE)).isEmpty();
        assertThat(duplicates.until()).isEmpty();
    }

    @Test
    void movedNodeCountsOnceItsFormerRunEnds() {
        assertThat(among(0, B)).isEmpty();
        assertThat(among(5, B, B_ELSEWHERE)).isEqualTo("172.16.165.9");
        assertThat(among(7, B_ELSEWHERE)).isEmpty();
    }

    @Test
    void duplicatesThatWereThereFirstCountAtOnce() {
        assertThat(among(0, B, B_ELSEWHERE)).isEmpty();
    }

    @Test
    void duplicatesOfOwnNameAreRecentToo() {
        assertThat(among(0, "a 172.16.165.9 10.42.9.0/24", B)).isEqualTo("172.16.165.9");
        assertThat(among(10, "a 172.16.165.9 10.42.9.0/24", B)).isEmpty();
    }

    @Test
    void overloadedHostWaitsLonger() {
        duplicates.waitLonger(TimeUnit.SECONDS.toNanos(30));
        among(0, B);
        among(5, B, B_ELSEWHERE);
        duplicates.waitLonger(0);
        assertThat(among(44, B, B_ELSEWHERE)).isEqualTo("172.16.165.9");
        assertThat(among(45, B, B_ELSEWHERE)).isEmpty();

        duplicates.waitLonger(TimeUnit.SECONDS.toNanos(60));
        assertThat(among(46, B, B_ELSEWHERE)).as("a host that counts already").isEmpty();
    }
}
