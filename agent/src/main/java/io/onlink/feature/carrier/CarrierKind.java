package io.onlink.feature.carrier;

import io.onlink.base.config.Config;
import io.onlink.core.route.plan.Carrier;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What is known about a carrier before a host creates it. The agent, {@code onlink doctor}, the firewall rules and the docs all read it.
 *
 * @param purpose for the docs, such as {@code the fallback WireGuard}
 * @param wanted whether the settings ask for it
 * @param factory gives nothing if the host cannot have it
 */
public record CarrierKind(
        Carrier.Format format,
        String purpose,
        Needs needs,
        Predicate<Config> wanted,
        Function<LocalHost, Optional<Carrier>> factory) {
    /**
     * What it needs from the host, besides a firewall that accepts its {@link Carrier.Format#outer outer packets}.
     *
     * @param module the kernel module; empty for none
     * @param linkKind the kind of link for which the kernel must load that module; empty if the agent can run without the module
     * @param innerPort a UDP port inside the tunnel; 0 for none
     */
    public record Needs(String module, String linkKind, int innerPort) {
        static final Needs NOTHING = new Needs("", "", 0);

        static Needs link(String kind, String module) {
            return new Needs(module, kind, 0);
        }

        static Needs optional(String module) {
            return new Needs(module, "", 0);
        }

        Needs andInnerPort(int port) {
            return new Needs(module, linkKind, port);
        }
    }

    /** Whether the settings ask for it, and have a subnet that it can carry. */
    boolean isOn(Config config) {
        return wanted.test(config) && format.families().stream().anyMatch(config::has);
    }
}
