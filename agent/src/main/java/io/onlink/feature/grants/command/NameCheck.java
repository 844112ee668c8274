package io.onlink.feature.grants.command;

import io.onlink.base.config.Config;
import io.onlink.command.client.AgentClient;
import io.onlink.core.mesh.NodeName;
import io.onlink.feature.services.command.ServicesClient;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/** Refuses a name for a new or renamed host if it would collide with another name in DNS, which ignores case. */
public final class NameCheck {
    private NameCheck() {}

    /**
     * Throws {@link IllegalArgumentException} with a message for people if the name differs from a taken name only in
     * case, or equals a service that runs or that the settings name. An exact match in {@code taken} passes.
     */
    public static void check(String name, Collection<String> taken, Config config, AgentClient agent) {
        if (taken.contains(name)) {
            return;
        }
        for (String other : taken) {
            if (other.equalsIgnoreCase(name)) {
                throw new IllegalArgumentException(name + " differs from the host " + other
                        + " only in case, so DNS would know neither of them; choose another name");
            }
        }
        Set<String> services = new HashSet<>(config.services());
        config.allow().forEach(rule -> rule.to().service().ifPresent(services::add));
        config.serviceHosts().forEach(rule -> services.add(rule.services().pattern()));
        String lower = name.toLowerCase(Locale.ROOT);
        if (services.contains(lower) || new ServicesClient(agent).knowsService(lower)) {
            throw new IllegalArgumentException("a host called " + name + " would hide the service " + lower
                    + NodeName.DOMAIN + "; choose another name, such as " + lower + "-1");
        }
    }
}
