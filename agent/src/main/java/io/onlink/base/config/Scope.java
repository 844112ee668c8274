package io.onlink.base.config;

import java.util.List;
import java.util.stream.Stream;

/**
 * How a setting concerns the whole mesh. Hosts report every setting that has a scope, and {@code onlink members}
 * compares the values. A setting without a scope belongs to one host.
 */
public enum Scope {
    /** An invitation passes it on if it is set. */
    INVITED,
    /** All hosts should have the same value. {@code onlink set} prints the command for the other hosts. */
    COMPARED,
    /**
     * Most meshes share the value, but a host may have a reason for its own. {@code onlink set} prints the command for
     * the other hosts.
     */
    USUALLY_EQUAL;

    /** The settings with this scope, in the order of {@link Setting}. */
    public Stream<Setting> settings() {
        return Stream.of(Setting.values()).filter(setting -> setting.is(this));
    }

    /** Whether an invitation can have this setting of the inviting host. */
    public static boolean isPassedOn(Setting setting) {
        return setting.is(INVITED)
                || List.of(
                                Setting.SEED,
                                Setting.SUBNET,
                                Setting.HTTP,
                                Setting.SHARED_RULES,
                                Setting.ACCESS,
                                Setting.ALLOW)
                        .contains(setting);
    }
}
