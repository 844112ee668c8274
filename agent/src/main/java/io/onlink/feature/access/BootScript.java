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

/** The script with which {@code onlink-access@.service} closes a host at boot. An agent in a container cannot run before the other containers. */
public final class BootScript {
    /** The file in the state directory into which that unit copies the boot ID. */
    public static final String MARK = "access-boot";

    static final String CHAIN = "boot";

    private BootScript() {}

    /** Input for {@code nft -f}. Its table has the name of the agent's table, so the agent replaces it. */
    public static String of(Config config, List<Prefix> subnets) {
        List<String> rules = new ArrayList<>(
                List.of("ct direction reply accept", "ct state related accept", "iifname \"lo\" accept"));
        String drop = " counter name \"" + AccessLayout.COUNTER + "\" drop";
        config.bridge().ifPresent(bridge -> {
            rules.add("iifname \"" + bridge + "\" accept");
            // A runtime keeps its containers in a former subnet of this host.
            config.overlay()
                    .forEach(overlay -> rules.add(to(overlay) + " fib daddr oifname \"" + bridge + "\"" + drop));
        });
        subnets.forEach(subnet -> rules.add(to(subnet) + drop));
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

    private static String to(Prefix prefix) {
        return (prefix.family() == Family.IPV4 ? "ip" : "ip6") + " daddr " + prefix;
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
