package io.onlink.feature.access;

import io.onlink.base.config.Config;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.linux.nft.TableNames;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The script with which {@code onlink-access@.service} closes a host at boot. An agent in a container cannot run before the other
 * containers, so the host loads this script with {@code nft}. It has the rules of {@link AccessLayout} that need no peer.
 *
 * <p>The unit refuses unknown kinds of line, and hosts keep their unit when the image changes. So a new kind of line needs a new
 * file.
 */
public final class BootScript {
    /** The file in the state directory into which that unit copies the boot ID. */
    public static final String MARK = "access-boot";

    static final String CHAIN = "boot";

    private BootScript() {}

    /** Input for {@code nft -f}. Its table has the name of the agent's table, so the agent replaces it. */
    public static String of(Config config, List<Prefix> subnets) {
        List<String> rules = new ArrayList<>(List.of(AccessLayout.REPLIES.words() + " accept"));
        AccessLayout.exempt(config).forEach(packets -> rules.add(packets.words() + " accept"));
        for (Family family : Family.values()) {
            AccessLayout.forWorkloads(config, subnets, family)
                    .forEach(packets ->
                            rules.add(packets.words() + " counter name \"" + AccessLayout.COUNTER + "\" drop"));
        }
        return """
        # onlink access-nft 1
        table inet %1$s
        delete table inet %1$s
        table inet %1$s {
          counter %2$s {}
          chain %5$s {
            type filter hook prerouting priority %3$s
            %4$s
          }
        }
        """.formatted(
                        TableNames.ACCESS,
                        AccessLayout.COUNTER,
                        AccessLayout.ARRIVING.priority(),
                        String.join("\n    ", rules),
                        CHAIN);
    }

    /** A note if this agent needs the unit, and the unit has not run since the boot. Kubernetes needs no unit. */
    static Optional<Problem> problem(Config config, Map<String, String> environment) {
        boolean needed = config.access() == Config.AccessMode.ENFORCE
                && environment.containsKey("IN_ONLINK_IMAGE")
                && !config.kubernetes();
        return !needed || hasRun(config.stateDir())
                ? Optional.empty()
                : Optional.of(Code.ACCESS
                        .note(
                                "onlink-access@.service has recorded no run since the boot; without it, this host has no access rules from its boot until the agent runs")
                        .advise("install or check that unit on the host; see 'Container' in docs/install.md"));
    }

    private static boolean hasRun(Path state) {
        try {
            return Files.readString(state.resolve(MARK)).strip().equals(ProcFiles.bootId());
        } catch (IOException missing) {
            return false;
        }
    }
}
