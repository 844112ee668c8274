package io.onlink.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.inet.Prefix;
import io.onlink.base.inet.PrefixLengths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigReaderTest {
    private static final String EVERYTHING = """
            node-name: b
            node-ip: 172.16.165.34
            subnet:
              - 10.42.2.0/24
              - 10.42.4.0/24
            seed: [172.16.165.33, "seed.example.net:6114"]
            overlay-cidr: 10.42.0.0/16
            overlay-unreachable: true
            min-prefix-length: 24
            authority: /etc/onlink/authority.pub
            grant: /etc/onlink/b.grant
            bind: 0.0.0.0
            gossip-port: 6114
            key-file: /etc/onlink-b/key
            insecure: false
            http: off
            metrics-peer-series: 0
            tunnel: onlink0
            mtu: 1480
            bridge: mybr0
            masquerade: true
            forward-rules: true
            lan: 192.168.75.0/24
            accept-lans: 192.168.0.0/16
            cni: /etc/CNI
            encrypt: prefer
            direct: off
            udp: never
            wireguard: auto
            relay: auto
            relay-limit: 7
            links: per-peer
            mode: ipip
            key: none
            ttl: 64
            tos: 0xb8
            pmtudisc: true
            nexthops: never
            guard: tc
            probe: false
            path-mtu: false
            hold: 5m
            mass-departure-share: 80
            resync: 1500ms
            view-max-age: 2h
            on-stop: leave
            ip-forward: false
            run-dir: /run/onlink-b
            state-dir: /var/lib/onlink-b
            log-format: json
            log-level: debug
            """;

    @TempDir
    Path directory;

    @Test
    void onlyTheSubnetIsRequired() throws ConfigException {
        assertThat(reading().flags("--subnet 10.42.1.0/24").listing())
                .containsExactly(
                        "node-name: a  # default",
                        "node-ip: auto  # default",
                        "public-ip: none  # default",
                        "private-network: none  # default",
                        "subnet: 10.42.1.0/24  # flag --subnet",
                        "lan: none  # default",
                        "accept-lans: none  # default",
                        "seed: none  # default",
                        "ephemeral: false  # default",
                        "overlay-cidr: 10.42.0.0/16  # default",
                        "overlay-unreachable: false  # default",
                        "min-prefix-length: 8,48  # default",
                        "authority: none  # default",
                        "grant: none  # default",
                        "bind: node-ip  # default",
                        "gossip-port: 5114  # default",
                        "key-file: /etc/onlink/key  # default",
                        "insecure: false  # default",
                        "accept-keys: true  # default",
                        "http: auto  # default",
                        "metrics-peer-series: auto  # default",
                        "tunnel: tunl0  # default",
                        "mtu: auto  # default",
                        "bridge: none  # default",
                        "masquerade: false  # default",
                        "forward-rules: auto  # default",
                        "names: false  # default",
                        "dns: false  # default",
                        "dhcp: false  # default",
                        "fast-path: false  # default",
                        "service: none  # default",
                        "service-hosts: none  # default",
                        "cni: none  # default",
                        "kubernetes: false  # default",
                        "encrypt: auto  # default",
                        "access: off  # default",
                        "allow: none  # default",
                        "shared-rules: false  # default",
                        "direct: off  # default",
                        "udp: auto  # default",
                        "udp-ports: 1  # default",
                        "wireguard: auto  # default",
                        "relay: repair  # default",
                        "relay-limit: 256  # default",
                        "links: shared  # default",
                        "mode: ipip  # default",
                        "key: none  # default",
                        "ttl: inherit  # default",
                        "tos: 0x00  # default",
                        "pmtudisc: auto  # default",
                        "nexthops: auto  # default",
                        "guard: auto  # default",
                        "probe: true  # default",
                        "path-mtu: true  # default",
                        "hold: 60s  # default",
                        "mass-departure-share: 50  # default",
                        "resync: 30s  # default",
                        "view-max-age: 24h  # default",
                        "on-stop: stay  # default",
                        "ip-forward: true  # default",
                        "run-dir: /run/onlink  # default",
                        "state-dir: /var/lib/onlink  # default",
                        "log-format: text  # default",
                        "log-level: info  # default",
                        "config: none  # default");
    }

    @Test
    void defaultsHaveTheseValues() throws ConfigException {
        Config config = reading().flags("--subnet=10.42.1.0/24").config();
        assertThat(config)
                .isEqualTo(new Config(
                        "a",
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        prefixes("10.42.1.0/24"),
                        Optional.empty(),
                        List.of(),
                        List.of(),
                        List.of(),
                        false,
                        prefixes("10.42.0.0/16"),
                        false,
                        new PrefixLengths(8, 48),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        5114,
                        Path.of("/etc/onlink/key"),
                        false,
                        true,
                        Optional.of(new Listen(Optional.empty(), 5115)),
                        128,
                        "tunl0",
                        OptionalInt.empty(),
                        Optional.empty(),
                        false,
                        true,
                        false,
                        Optional.empty(),
                        false,
                        Config.Encrypt.AUTO,
                        new CarrierSettings(
                                CarrierSettings.Direct.OFF,
                                CarrierSettings.Udp.AUTO,
                                1,
                                CarrierSettings.Links.SHARED,
                                CarrierSettings.Mode.IPIP,
                                0,
                                Optional.empty(),
                                CarrierSettings.WireGuard.AUTO,
                                CarrierSettings.Relay.REPAIR,
                                256),
                        Config.Nexthops.AUTO,
                        Config.PacketGuard.AUTO,
                        true,
                        true,
                        Duration.ofSeconds(60),
                        50,
                        Duration.ofSeconds(30),
                        Duration.ofHours(24),
                        Config.OnStop.STAY,
                        true,
                        Path.of("/run/onlink"),
                        Path.of("/var/lib/onlink"),
                        Config.LogFormat.TEXT,
                        Config.LogLevel.INFO,
                        config.effective()));
    }

    @Test
    void fileCanHoldEverySetting() throws ConfigException {
        assertEverything(reading().file(EVERYTHING).config());
    }

    @Test
    void everySettingHasAFlag() throws ConfigException {
        List<String> flags = reading().file(EVERYTHING).config().effective().stream()
                .filter(line -> line.setting() != Setting.CONFIG)
                .map(line -> line.setting().flag() + "=" + line.value())
                .toList();
        assertEverything(reading().file("").flags(flags).config());
    }

    @Test
    void everySettingHasAnEnvironmentVariable() throws ConfigException {
        Reading reading = reading();
        reading.file(EVERYTHING).config().effective().stream()
                .filter(line -> line.setting() != Setting.CONFIG)
                .forEach(line -> reading.variable(line.setting().variable(), line.value()));
        assertEverything(reading.file("").config());
    }

    private static void assertEverything(Config config) {
        assertThat(config)
                .isEqualTo(new Config(
                        "b",
                        Optional.of(Ipv4.parse("172.16.165.34")),
                        Optional.empty(),
                        Optional.empty(),
                        prefixes("10.42.2.0/24", "10.42.4.0/24"),
                        Optional.empty(),
                        prefixes("192.168.75.0/24"),
                        prefixes("192.168.0.0/16"),
                        List.of(new Seed("172.16.165.33", 5114), new Seed("seed.example.net", 6114)),
                        false,
                        prefixes("10.42.0.0/16"),
                        true,
                        new PrefixLengths(24, 48),
                        Optional.of(Path.of("/etc/onlink/authority.pub")),
                        Optional.of(Path.of("/etc/onlink/b.grant")),
                        Optional.of(Ipv4.ANY),
                        6114,
                        Path.of("/etc/onlink-b/key"),
                        false,
                        true,
                        Optional.empty(),
                        0,
                        "onlink0",
                        OptionalInt.of(1480),
                        Optional.of("mybr0"),
                        true,
                        true,
                        false,
                        Optional.of(Path.of("/etc/CNI")),
                        false,
                        Config.Encrypt.PREFER,
                        new CarrierSettings(
                                CarrierSettings.Direct.OFF,
                                CarrierSettings.Udp.NEVER,
                                1,
                                CarrierSettings.Links.PER_PEER,
                                CarrierSettings.Mode.IPIP,
                                0,
                                Optional.of(new OuterHeader(64, 0xb8, true)),
                                CarrierSettings.WireGuard.AUTO,
                                CarrierSettings.Relay.AUTO,
                                7),
                        Config.Nexthops.NEVER,
                        Config.PacketGuard.TC,
                        false,
                        false,
                        Duration.ofMinutes(5),
                        80,
                        Duration.ofMillis(1500),
                        Duration.ofHours(2),
                        Config.OnStop.LEAVE,
                        false,
                        Path.of("/run/onlink-b"),
                        Path.of("/var/lib/onlink-b"),
                        Config.LogFormat.JSON,
                        Config.LogLevel.DEBUG,
                        config.effective()));
    }

    @Test
    void flagOverridesEnvironmentWhichOverridesFile() throws ConfigException {
        Reading reading = reading().file("subnet: 10.42.1.0/24\nmtu: 1401\nhold: 11s\nresync: 11s\n");
        reading.variable("ONLINK_MTU", "1402").variable("ONLINK_HOLD", "12s");
        assertThat(reading.flags("--mtu 1403").listing())
                .contains(
                        "mtu: 1403  # flag --mtu",
                        "hold: 12s  # environment ONLINK_HOLD",
                        "resync: 11s  # onlink.yaml line 4",
                        "tunnel: tunl0  # default",
                        "config: onlink.yaml  # default");
    }

    @Test
    void explicitDefaultHoldCountsAsSet() throws ConfigException {
        String subnet = "--subnet 10.42.1.0/24";
        assertThat(reading().flags(subnet).config().isSet(Setting.HOLD)).isFalse();
        assertThat(reading().flags(subnet + " --hold 60s").config().isSet(Setting.HOLD))
                .isTrue();
        assertThat(reading()
                        .flags(subnet)
                        .variable("ONLINK_HOLD", "60s")
                        .config()
                        .isSet(Setting.HOLD))
                .isTrue();
        assertThat(reading().flags(subnet).file("hold: 60s\n").config().isSet(Setting.HOLD))
                .isTrue();
    }

    @Test
    void flagReplacesTheWholeListOfTheFile() throws ConfigException {
        Reading reading = reading().file("subnet: [10.42.1.0/24, 10.42.2.0/24]\n");
        assertThat(reading.config().subnets()).isEqualTo(prefixes("10.42.1.0/24", "10.42.2.0/24"));
        reading.flags("--subnet 10.42.7.0/24 --subnet 10.42.9.0/24,10.42.8.0/24");
        assertThat(reading.config().subnets()).isEqualTo(prefixes("10.42.7.0/24", "10.42.9.0/24", "10.42.8.0/24"));
    }

    @Test
    void autoAndNoneOverrideTheFile() throws ConfigException {
        Config config = reading()
                .file(EVERYTHING)
                .flags("--bridge none --cni none --mtu auto --node-ip auto --bind node-ip --seed none")
                .config();
        assertThat(config.seeds()).isEmpty();
        assertThat(config.bridge()).isEmpty();
        assertThat(config.mtu()).isEmpty();
        assertThat(config.nodeIp()).isEmpty();
        assertThat(config.bind()).isEmpty();
    }

    @Test
    void configFlagOverridesItsVariable() throws Exception {
        Path other = Files.writeString(directory.resolve("other.yaml"), "subnet: 10.42.9.0/24\n");
        Reading reading = reading().file("subnet: 10.42.1.0/24\n").variable("ONLINK_CONFIG", other.toString());
        assertThat(reading.config().subnets()).isEqualTo(prefixes("10.42.9.0/24"));
        reading.flags("--config " + directory.resolve("onlink.yaml"));
        assertThat(reading.config().subnets()).isEqualTo(prefixes("10.42.1.0/24"));
    }

    @Test
    void duplicateSeedsAreMerged() throws ConfigException {
        assertThat(reading()
                        .flags("--subnet 10.42.1.0/24 --seed b,c:5114 --seed b:5114")
                        .config()
                        .seeds())
                .containsExactly(new Seed("b", 5114), new Seed("c", 5114));
    }

    @Test
    void otherVariablesAreIgnored() throws ConfigException {
        Reading reading = reading().variable("ONLINK_JAVA_OPTS", "-Xmx64m").variable("ONLINK_CDS_DUMP", "1");
        assertThat(reading.variable("PATH", "/bin")
                        .flags("--subnet 10.42.1.0/24")
                        .config()
                        .mtu())
                .isEmpty();
    }

    @Test
    void otherSettingsDoNotHideTheAgent() throws ConfigException {
        ConfigReader reader =
                reading().file("run-dir: /run/b\nmtu: 7\nfoo: 1\n").reader();
        AgentLocation agent =
                reader.location(EnumSet.of(Setting.RUN_DIR), List.of(), Map.of("ONLINK_STATE_DIR", "/state"));
        assertThat(agent).isEqualTo(new AgentLocation(Path.of("/run/b"), Path.of("/state"), "tunl0"));
        assertThat(agent.socket()).isEqualTo(Path.of("/run/b/onlink.sock"));
    }

    @Test
    void runDirFlagMakesTheFileUnnecessary() throws ConfigException {
        ConfigReader reader = reading().file("[").reader();
        EnumSet<Setting> allowed = EnumSet.of(Setting.RUN_DIR, Setting.CONFIG);
        AgentLocation agent = new AgentLocation(Path.of("/run/b"), Path.of("/var/lib/onlink"), "tunl0");
        assertThat(reader.location(allowed, List.of("--run-dir", "/run/b"), Map.of()))
                .isEqualTo(agent);
        assertThat(reader.location(allowed, List.of(), Map.of("ONLINK_RUN_DIR", "/run/b")))
                .isEqualTo(agent);
        assertThat(reader.locationWithoutFile(allowed, List.of(), Map.of()).runDir())
                .isEqualTo(Path.of("/run/onlink"));
        assertThatThrownBy(() -> reader.location(allowed, List.of(), Map.of())).isInstanceOf(ConfigException.class);
    }

    @Test
    void agentLocationHasFewFlags() {
        ConfigReader reader = reading().reader();
        List<String> flags = List.of("--run-dri", "/run/b", "--mtu", "1400");
        assertThatThrownBy(() -> reader.location(EnumSet.of(Setting.RUN_DIR), flags, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessage("""
                        run-dri: this command has no such flag; did you mean --run-dir? (flag --run-dri)
                        mtu: this command has no such flag (flag --mtu)""");
    }

    private Reading reading() {
        return new Reading(directory);
    }

    private static List<Prefix> prefixes(String... texts) {
        return Arrays.stream(texts).map(Prefix::parse).toList();
    }
}
