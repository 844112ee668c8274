package io.onlink.base.config;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses the defaults that depend on other settings. One rule decides most of them: an automatic subnet is Onlink's,
 * so it gets a bridge, masquerading and the overlay's unreachable route. A subnet that the user names is the user's
 * network, and gets none of them.
 */
public final class Defaults {
    /** Automatic subnets lie in this range, unless {@code overlay-cidr} names another one. */
    public static final Prefix OVERLAY = Prefix.parse("10.50.0.0/16");

    public static final String BRIDGE = "mybr0";

    /** This class chooses the defaults of these settings. */
    public static final List<Setting> DEPENDENT = List.of(
            Setting.SUBNET,
            Setting.OVERLAY_CIDR,
            Setting.OVERLAY_UNREACHABLE,
            Setting.BRIDGE,
            Setting.MASQUERADE,
            Setting.ACCEPT_KEYS);

    /** The default overlay of a fixed subnet is the prefix of this length around it. */
    private static final PrefixLengths RANGE = new PrefixLengths(16, 48);

    /** This pattern matches the automatic subnets that are too small for a bridge and a workload. */
    private static final String TINY = "auto/(3[12]|12[78])";

    private Defaults() {}

    /**
     * Adds the default of each setting that is still missing.
     *
     * @param peers the subnets to which earlier runs have routed. A default overlay keeps covering them
     */
    static void addTo(RawSettings settings, List<Prefix> peers) {
        settings.addMissing(RawSettings.defaults());
        // The problems are found again when the settings are read.
        Values values = new Values(settings, new SettingErrors());
        if (choosesSubnet(settings)) {
            add(settings, Setting.SUBNET, "auto");
        }
        boolean auto = values.isOnly(Setting.SUBNET, "auto.*");
        boolean tiny = settings.of(Setting.SUBNET).stream()
                .flatMap(List::stream)
                .anyMatch(value -> value.text().matches(TINY));
        add(settings, Setting.BRIDGE, auto && !tiny ? BRIDGE : "none");
        add(settings, Setting.MASQUERADE, auto);
        add(settings, Setting.OVERLAY_UNREACHABLE, auto);
        add(settings, Setting.ACCEPT_KEYS, !values.isOnly(Setting.KUBERNETES, "true"));
        List<Prefix> fixed = auto
                ? List.of()
                : values.many(Setting.SUBNET, Config.MAX_PREFIXES, ValueParser::subnet).stream()
                        .map(Values.Located::value)
                        .toList();
        List<Prefix> overlay = fixed.isEmpty()
                ? List.of(OVERLAY)
                : rangesAround(Stream.concat(fixed.stream(), peers.stream()).toList());
        add(settings, Setting.OVERLAY_CIDR, Prefix.joined(overlay));
    }

    /** The packaged service is enabled on every host, so a key file without a seed must not start an agent. */
    static boolean choosesSubnet(RawSettings settings) {
        Values values = new Values(settings, new SettingErrors());
        return values.has(Setting.SEED)
                && !values.isOnly(Setting.SEED, "none|")
                && !values.isOnly(Setting.KUBERNETES, "true");
    }

    private static void add(RawSettings settings, Setting setting, Object value) {
        if (settings.of(setting).isEmpty()) {
            settings.add(setting, value.toString(), Origin.DEFAULT);
        }
    }

    /** Returns the default overlay for these subnets. Its ranges grow if there would be too many for the setting. */
    public static List<Prefix> rangesAround(List<Prefix> subnets) {
        for (int wider = 0; ; wider++) {
            Set<Prefix> ranges = new TreeSet<>();
            for (Prefix subnet : subnets) {
                Family family = subnet.family();
                ranges.add(Prefix.of(subnet.base(), Math.min(subnet.length(), Math.max(0, RANGE.of(family) - wider))));
            }
            List<Prefix> outermost = ranges.stream()
                    .filter(range -> range.length() == 0
                            || !Prefix.of(range.base(), range.length() - 1).isWithin(ranges))
                    .toList();
            if (outermost.size() <= Config.MAX_PREFIXES) {
                return outermost;
            }
        }
    }
}
