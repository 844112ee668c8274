package io.onlink.base.config;

import io.onlink.base.config.Config.LogFormat;
import io.onlink.base.config.Config.LogLevel;
import io.onlink.base.config.Config.Nexthops;
import io.onlink.base.config.Config.OnStop;
import io.onlink.base.config.Config.PacketGuard;
import io.onlink.base.config.Values.Located;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads settings from flags, environment, file and defaults. The first of them that has a setting wins. */
public final class ConfigReader {
    /** The file that is read if no other is given. */
    public static final Path DEFAULT_FILE = Path.of("/etc/onlink/onlink.yaml");

    /** The largest settings file, in bytes. */
    public static final int MAX_FILE_BYTES = 64 * 1024;

    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    static final String NO_SUBNET =
            "missing; name a --seed to get a free subnet, or give the network behind this host, such as"
                    + " --subnet 10.42.1.0/24";

    /** Host names that many hosts share, so that they cannot be node names. */
    private static final Set<String> COMMON_NAMES = Set.of("", "(none)", "localhost", "localhost.localdomain");

    private static final PrefixLengths MIN_LENGTHS = new PrefixLengths(8, 48);

    private final Path defaultFile;
    private final Path hostNameFile;
    private Optional<byte[]> content = Optional.empty();
    private boolean atBoot;
    private List<Prefix> peers = List.of();

    public ConfigReader() {
        this(DEFAULT_FILE, HOST_NAME);
    }

    ConfigReader(Path defaultFile, Path hostNameFile) {
        this.defaultFile = defaultFile;
        this.hostNameFile = hostNameFile;
    }

    /** Makes the default overlay of a fixed subnet cover these subnets of peers too. */
    public ConfigReader covering(List<Prefix> subnets) {
        peers = subnets;
        return this;
    }

    /**
     * Reads all settings.
     *
     * @param flags {@code --key value} or {@code --key=value}
     * @param environment only its {@code ONLINK_*} variables are read
     * @throws ConfigException with all problems
     */
    public Config read(List<String> flags, Map<String, String> environment) throws ConfigException {
        return read(flags, environment, false);
    }

    /** Reads all settings as if the file had this content. */
    public static Config ofContent(Path file, byte[] content, Map<String, String> environment) throws ConfigException {
        ConfigReader reader = new ConfigReader();
        reader.content = Optional.of(content);
        return reader.read(List.of(Setting.CONFIG.flag() + "=" + file), environment);
    }

    /**
     * Reads the settings for the bridge and the access rules. A mistake in another setting must not leave the host open, and DHCP may
     * not have named the host yet. So invalid values are left out, and the node name can be empty.
     *
     * @throws ConfigException if a flag is unknown, the file is unreadable, or {@code access}, {@code tunnel} or {@code state-dir} is invalid
     */
    public static Config atBoot(List<String> flags, Map<String, String> environment) throws ConfigException {
        ConfigReader reader = new ConfigReader();
        reader.atBoot = true;
        return reader.read(flags, environment);
    }

    /** Like {@link #read}, to check a host before its subnet is chosen: an example takes the place of a missing one. */
    public Config readWithAnySubnet(List<String> flags, Map<String, String> environment) throws ConfigException {
        return read(flags, environment, true);
    }

    private Config read(List<String> flags, Map<String, String> environment, boolean anySubnet) throws ConfigException {
        SettingErrors problems = new SettingErrors();
        RawSettings settings = Flags.read(flags, EnumSet.allOf(Setting.class), problems);
        boolean flagsKnown = problems.list().isEmpty();
        settings.addMissing(Environment.read(environment, problems));
        boolean fileRead = addFile(settings, problems);
        boolean lacksSubnet = settings.of(Setting.SUBNET)
                .map(all -> all.get(0).text().isEmpty())
                .orElseGet(() -> !Defaults.choosesSubnet(settings));
        if (anySubnet && lacksSubnet) {
            settings.add(Setting.SUBNET, "10.42.1.0/24", Origin.EXAMPLE);
        }
        addHostName(settings, problems);
        Defaults.addTo(settings, peers);
        Values values = new Values(settings, problems);
        Config config = config(values, fileRead);
        if (!(atBoot && flagsKnown && fileRead && values.valid(Setting.ACCESS, Setting.TUNNEL, Setting.STATE_DIR))) {
            problems.throwIfAny();
        } else if (!values.valid(Setting.ALLOW)) {
            RawSettings closed = new RawSettings();
            closed.add(Setting.ALLOW, "none", Origin.DEFAULT);
            closed.addMissing(settings);
            return config(new Values(closed, problems), true);
        }
        return config;
    }

    /**
     * Reads only the settings that say where an agent is. Problems of other settings do not matter. The file is read only
     * if flags and environment leave something open.
     *
     * @param allowed the flags that the command has, beside {@code config}
     * @throws ConfigException with all problems of these settings
     */
    public AgentLocation location(Set<Setting> allowed, List<String> flags, Map<String, String> environment)
            throws ConfigException {
        return location(allowed, flags, environment, true);
    }

    /** Like {@link #location}, but without the file. */
    public AgentLocation locationWithoutFile(Set<Setting> allowed, List<String> flags, Map<String, String> environment)
            throws ConfigException {
        return location(allowed, flags, environment, false);
    }

    private AgentLocation location(
            Set<Setting> allowed, List<String> flags, Map<String, String> environment, boolean withFile)
            throws ConfigException {
        Set<Setting> accepted = EnumSet.of(Setting.CONFIG);
        accepted.addAll(allowed);
        Set<String> keys = accepted.stream().map(Setting::key).collect(Collectors.toSet());
        SettingErrors problems = new SettingErrors();
        RawSettings settings = Flags.read(flags, accepted, problems);
        SettingErrors others = new SettingErrors();
        settings.addMissing(Environment.read(environment, others));
        boolean complete = allowed.stream()
                .allMatch(setting ->
                        setting == Setting.CONFIG || settings.of(setting).isPresent());
        if (withFile && !complete) {
            addFile(settings, others);
        }
        settings.addMissing(RawSettings.defaults());
        Values values = new Values(settings, others);
        Path runDir = values.one(Setting.RUN_DIR, ValueParser::runDir, Path.of("/"));
        Path stateDir = values.one(Setting.STATE_DIR, ValueParser::absolute, Path.of("/"));
        String tunnel = values.one(Setting.TUNNEL, ValueParser::linkName, "");
        others.list().stream().filter(p -> keys.contains(p.setting())).forEach(problems::add);
        problems.throwIfAny();
        return new AgentLocation(runDir, stateDir, tunnel);
    }

    /** Adds the settings of the file; returns false if there is one that cannot be read. */
    private boolean addFile(RawSettings settings, SettingErrors problems) {
        if (settings.of(Setting.CONFIG).isEmpty() && Files.exists(defaultFile)) {
            settings.add(Setting.CONFIG, defaultFile.toString(), Origin.DEFAULT);
        }
        Values values = new Values(settings, problems);
        Optional<Path> file = values.one(Setting.CONFIG, text -> Optional.of(ValueParser.path(text)), Optional.empty());
        Optional<RawSettings> fromFile = file.flatMap(path -> YamlFile.read(path, content, problems));
        fromFile.ifPresent(settings::addMissing);
        return fromFile.isPresent() || !values.has(Setting.CONFIG);
    }

    private void addHostName(RawSettings settings, SettingErrors problems) {
        if (settings.of(Setting.NODE_NAME).isPresent()) {
            return;
        }
        String problem;
        try {
            String name = Files.readString(hostNameFile).strip();
            if (COMMON_NAMES.contains(name)) {
                problem = "the host name is not set or is localhost";
            } else if (name.length() > ValueParser.MAX_NODE_NAME) {
                problem = "the host name '" + name + "' has " + name.length()
                        + " characters, but a node name has at most " + ValueParser.MAX_NODE_NAME;
            } else {
                settings.add(Setting.NODE_NAME, name, Origin.DEFAULT);
                return;
            }
        } catch (IOException e) {
            problem = hostNameFile + " cannot be read";
        }
        problems.add(Setting.NODE_NAME.key(), Origin.DEFAULT, problem + "; set --node-name");
    }

    /** Replaces each invalid value by a default, so that all problems are found. */
    private static Config config(Values values, boolean fileRead) {
        boolean auto = values.isOnly(Setting.SUBNET, "auto.*");
        List<Located<Prefix>> subnets =
                auto ? List.of() : values.many(Setting.SUBNET, Config.MAX_PREFIXES, ValueParser::subnet);
        List<Located<Seed>> seeds = values.manyUnless("none", Setting.SEED, Config.MAX_SEEDS, Seed::parse);
        List<Located<Prefix>> overlay = values.many(Setting.OVERLAY_CIDR, Config.MAX_PREFIXES, Prefix::parse);
        // The kubelet gives a pod no address before its Node has one, and sends its probes to loopback.
        boolean noAddress = values.isOnly(Setting.KUBERNETES, "true") && values.isOnly(Setting.NODE_IP, "");
        Config config = new Config(
                values.one(Setting.NODE_NAME, ValueParser::nodeName, ""),
                noAddress ? Optional.empty() : values.oneUnless("auto", Setting.NODE_IP, ValueParser::nodeIp),
                values.isOnly(Setting.PUBLIC_IP, "auto") || values.isOnly(Setting.PUBLIC_IP, "shared")
                        ? Optional.empty()
                        : values.oneUnless("none", Setting.PUBLIC_IP, ValueParser::nodeIp),
                values.oneUnless("none", Setting.PRIVATE_NETWORK, ValueParser::networkName),
                subnets.stream().map(Located::value).toList(),
                auto
                        ? Optional.of(
                                lengths(values, Setting.SUBNET, ValueParser::autoSubnet, ValueParser.AUTO_LENGTHS))
                        : Optional.empty(),
                prefixes(values, Setting.LAN, Config.MAX_LANS),
                prefixes(values, Setting.ACCEPT_LANS, Config.MAX_PREFIXES),
                seeds.stream().map(Located::value).distinct().toList(),
                values.one(Setting.EPHEMERAL, ValueParser::bool, false),
                overlay.stream().map(Located::value).toList(),
                values.one(Setting.OVERLAY_UNREACHABLE, ValueParser::bool, false),
                lengths(values, Setting.MIN_PREFIX_LENGTH, ValueParser::prefixLength, MIN_LENGTHS),
                values.oneUnless("none", Setting.AUTHORITY, ValueParser::absolute),
                values.oneUnless("none", Setting.GRANT, ValueParser::absolute),
                values.oneUnless("node-ip", Setting.BIND, ValueParser::listenAddress),
                values.one(Setting.GOSSIP_PORT, ValueParser::port, 0),
                values.one(Setting.KEY_FILE, ValueParser::absolute, Path.of("/")),
                values.one(Setting.INSECURE, ValueParser::bool, false),
                values.one(Setting.ACCEPT_KEYS, ValueParser::bool, false),
                values.oneUnless(
                        "off", Setting.HTTP, text -> text.equals("auto") ? Listen.METRICS : Listen.parse(text)),
                values.one(Setting.METRICS_PEER_SERIES, ValueParser::peerSeries, 0),
                values.one(Setting.TUNNEL, ValueParser::linkName, ""),
                values.one(Setting.MTU, ValueParser::mtu, OptionalInt.empty()),
                values.oneUnless("none", Setting.BRIDGE, ValueParser::bridge),
                values.one(Setting.MASQUERADE, ValueParser::bool, false),
                values.oneUnless("auto", Setting.FORWARD_RULES, ValueParser::bool)
                        .orElse(true),
                values.one(Setting.NAMES, ValueParser::bool, false),
                values.oneUnless("none", Setting.CNI, ValueParser::absolute),
                values.one(Setting.KUBERNETES, ValueParser::bool, false),
                values.one(
                        Setting.ENCRYPT, text -> ValueParser.choice(Config.Encrypt.class, text), Config.Encrypt.AUTO),
                CarrierSettings.read(values),
                values.one(Setting.NEXTHOPS, text -> ValueParser.choice(Nexthops.class, text), Nexthops.AUTO),
                values.one(Setting.GUARD, text -> ValueParser.choice(PacketGuard.class, text), PacketGuard.AUTO),
                values.one(Setting.PROBE, ValueParser::bool, true),
                values.one(Setting.PATH_MTU, ValueParser::bool, true),
                values.one(Setting.HOLD, ValueParser::duration, Duration.ZERO),
                values.one(Setting.MASS_DEPARTURE_SHARE, ValueParser::percentage, 100),
                values.one(Setting.RESYNC, ValueParser::duration, Duration.ZERO),
                values.one(Setting.VIEW_MAX_AGE, ValueParser::age, Duration.ZERO),
                values.one(Setting.ON_STOP, text -> ValueParser.choice(OnStop.class, text), OnStop.STAY),
                values.one(Setting.IP_FORWARD, ValueParser::bool, true),
                values.one(Setting.RUN_DIR, ValueParser::runDir, Path.of("/")),
                values.one(Setting.STATE_DIR, ValueParser::absolute, Path.of("/")),
                values.one(Setting.LOG_FORMAT, text -> ValueParser.choice(LogFormat.class, text), LogFormat.TEXT),
                values.one(Setting.LOG_LEVEL, text -> ValueParser.choice(LogLevel.class, text), LogLevel.INFO),
                values.effective());
        if (fileRead && !values.has(Setting.SUBNET)) {
            values.problem(Setting.SUBNET, NO_SUBNET);
        }
        new CrossChecks(config, values).check(subnets, seeds);
        config.carriers().check(config, values);
        return config;
    }

    private static List<Prefix> prefixes(Values values, Setting setting, int max) {
        return values.manyUnless("none", setting, max, Prefix::parse).stream()
                .map(Located::value)
                .distinct()
                .toList();
    }

    /** At most one length for each family. A length above 32 is for IPv6. */
    private static PrefixLengths lengths(
            Values values, Setting setting, Function<String, Integer> parser, PrefixLengths defaults) {
        PrefixLengths lengths = defaults;
        Set<Family> seen = EnumSet.noneOf(Family.class);
        for (Located<Integer> length : values.many(setting, Family.values().length, parser)) {
            Family family = length.value() > Family.IPV4.bits() ? Family.IPV6 : Family.IPV4;
            if (!seen.add(family)) {
                values.problem(
                        setting,
                        "has two lengths for " + family + "; give one up to 32 for IPv4, and one above 32 for IPv6");
            }
            lengths = lengths.with(family, length.value());
        }
        return lengths;
    }
}
