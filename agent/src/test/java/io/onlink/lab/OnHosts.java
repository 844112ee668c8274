package io.onlink.lab;

import static org.awaitility.Awaitility.await;

import io.onlink.core.state.PeerCacheFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Base of tests that need new hosts for each test. */
@Tag("netns")
@Timeout(600)
class OnHosts {
    private final int hosts;

    @TempDir
    Path work;

    Netns net;

    OnHosts(int hosts) {
        this.hosts = hosts;
    }

    @BeforeEach
    final void makeHosts() {
        net = new Netns(hosts, work);
    }

    @AfterEach
    final void removeHosts() {
        net.close();
    }

    static String[] flags(int host, String... more) {
        List<String> flags =
                new ArrayList<>(List.of("--node-ip", "172.31.7." + host, "--subnet", "10.42." + host + ".0/24"));
        flags.addAll(List.of(more));
        return flags.toArray(String[]::new);
    }

    /** Waits until the host has saved that many peers for its next start; returns the file. */
    final byte[] awaitNoted(int host, int peers) throws Exception {
        await().atMost(Netns.SOON).until(() -> PeerCacheFile.read(net.dir(host)).size() == peers);
        return Files.readAllBytes(net.dir(host).resolve("view"));
    }
}
