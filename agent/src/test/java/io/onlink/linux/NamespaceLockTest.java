package io.onlink.linux;

import static io.onlink.linux.Namespace.inside;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.linux.model.KernelException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
class NamespaceLockTest {
    @Test
    void onlyOneAgentPerNamespace() throws Exception {
        inside(() -> {
            NamespaceLock first = NamespaceLock.take();
            assertThat(Namespace.run("ss -xa src @onlink-114")).contains("@onlink-114");
            assertThatThrownBy(NamespaceLock::take)
                    .isInstanceOf(KernelException.class)
                    .hasMessageStartingWith("an agent is already running on this host")
                    .satisfies(e -> assertThat(((KernelException) e).errno()).isEqualTo("EADDRINUSE"));
            inside(() -> NamespaceLock.take().close());
            first.close();
            NamespaceLock.take().close();
        });
    }

    @Test
    void waitsForTheOtherAgentToEnd() throws Exception {
        inside(() -> {
            NamespaceLock first = NamespaceLock.take();
            assertThatThrownBy(() -> NamespaceLock.take(Duration.ofMillis(200))).isInstanceOf(KernelException.class);
            CompletableFuture<Void> other = CompletableFuture.runAsync(
                    first::close, CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS));
            NamespaceLock.take(Duration.ofSeconds(30)).close();
            other.join();
        });
    }
}
