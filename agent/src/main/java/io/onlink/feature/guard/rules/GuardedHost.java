package io.onlink.feature.guard.rules;

import io.onlink.base.inet.Prefix;
import java.util.Optional;

/**
 * The facts about this host that shape the guard's fixed rules. They do not change while an agent runs.
 *
 * @param subnet this host's first IPv4 subnet. Its packets pass without a lookup
 * @param bridge the link whose packets must not have loopback addresses
 * @param standIn whether the tunnel may be another kind of link than ipip, as in tests. The rules then compare its name too
 */
public record GuardedHost(Optional<Prefix> subnet, Optional<String> bridge, boolean standIn) {
    public static final GuardedHost UNKNOWN = new GuardedHost(Optional.empty(), Optional.empty(), true);
}
