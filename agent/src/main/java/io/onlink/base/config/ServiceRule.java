package io.onlink.base.config;

import io.onlink.base.inet.ServiceNames;
import java.util.Optional;

/** One value of the setting {@code service-hosts}: {@code SERVICE@HOSTS}. In both parts, {@code *} stands for any characters. */
public record ServiceRule(AccessRule.Hosts services, AccessRule.Hosts hosts) {
    /** The largest number of rules. */
    public static final int MAX_RULES = 64;

    /** The largest number of instances that one host offers. */
    public static final int MAX_INSTANCES = 32;

    /** Throws {@link IllegalArgumentException} with a message for people. */
    public static ServiceRule parse(String text) {
        String[] parts = text.split("@", -1);
        String services = ServiceNames.withoutDomain(parts[0]);
        if (parts.length != 2
                || !ServiceNames.isName(services.replace('*', '-'))
                || AccessRule.Hosts.parse(parts[1]).prefix().isPresent()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a service with the names of its hosts, such as redis@db-*");
        }
        return new ServiceRule(new AccessRule.Hosts(services, Optional.empty()), AccessRule.Hosts.parse(parts[1]));
    }

    public boolean allows(String service, String host) {
        return services.covers(service) && hosts.covers(host);
    }

    @Override
    public String toString() {
        return services + "@" + hosts;
    }
}
