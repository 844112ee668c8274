package io.onlink.host.restore;

import io.onlink.config.AgentLocation;
import io.onlink.config.IoErrors;
import io.onlink.config.StartupException;
import io.onlink.host.workload.NetworkFiles;
import io.onlink.linux.nft.NatTable;
import io.onlink.route.KernelException;
import java.io.IOException;

/** The part of {@code onlink cleanup} that removes masquerading, {@code subnet.env} and the CNI configuration. */
public final class WorkloadCleanup {
    private WorkloadCleanup() {}

    /** Cleans up, prints what it did, and returns the exit status. */
    public static int run(AgentLocation agent) throws KernelException {
        if (NatTable.remove()) {
            System.out.println("removed: masquerading");
        }
        try {
            new NetworkFiles(agent.runDir(), agent.stateDir())
                    .remove()
                    .ifPresent(file -> System.out.println("removed: " + file));
            return 0;
        } catch (IOException e) {
            System.err.println("onlink: cannot delete subnet.env or the CNI configuration: " + IoErrors.text(e)
                    + "; delete them by hand");
            return StartupException.UNAVAILABLE;
        }
    }
}
