package io.onlink.daemon;

import io.onlink.agent.PassReport;
import io.onlink.config.Config;

/** Connects the network of this host's workloads to the loop and to the pages. */
final class Workloads implements AutoCloseable {
    void start(Config config) {}

    void update(PassReport report) {}

    void withdraw(Config config) {}

    String text() {
        return "";
    }

    @Override
    public void close() {}
}
