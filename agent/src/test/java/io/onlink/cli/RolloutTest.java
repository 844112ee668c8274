package io.onlink.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.FreshHost;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.cli.setup.Rollout;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Streams;
import io.onlink.command.client.Answers;
import io.onlink.control.MeshWide;
import io.onlink.core.status.Report;
import io.onlink.feature.report.ReportCodec;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which settings {@code onlink set} brings to which other hosts. */
class RolloutTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    private static Config config(String setting) throws ConfigException {
        return FreshHost.reader()
                .read(List.of("--subnet=auto", "--overlay-cidr=10.42.0.0/16", "--" + setting), Map.of());
    }

    private Rollout rollout(String setting) throws Exception {
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        return new Rollout(
                Invocation.parse(
                        CommandTable.root(config -> 0, (config, starts) -> List.of())
                                .subcommand("set")
                                .orElseThrow(),
                        List.of(),
                        Map.of(),
                        new Streams(InputStream.nullInputStream(), out, out, false),
                        StoppedAgent::problem),
                config(setting),
                List.of());
    }

    @Test
    void everySettingThatReachesOtherHostsIsReported() throws Exception {
        // An invitation has the living hosts as its seeds, so hosts do not share the value of that setting.
        Stream<Setting> invited =
                Stream.of(Setting.values()).filter(Scope::isPassedOn).filter(one -> one != Setting.SEED);
        Rollout rollout = rollout("shared-rules=true");
        List<Setting> rolledOut = rollout.meshWide(Stream.of(Setting.values()));
        Map<String, String> own = MeshWide.of(rollout.config(), Keyring.INSECURE, Optional.empty());
        byte[] sent = ReportCodec.encode(new Report(0, "", "", own, Set.of(), 0, 0, 0, List.of(), true, 0, ""));

        assertThat(new ReportCodec().decode(sent, 0).orElseThrow().settings().keySet())
                .containsAll(Stream.concat(invited, rolledOut.stream())
                        .map(Setting::key)
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"MTU, 1400, auto", "DNS, true, false", "SERVICE_HOSTS, db@a, none"})
    void lineLeavesOutOnlyHostsThatReportTheValue(Setting setting, String value, String other) throws Exception {
        Rollout rollout = rollout(setting.key() + "=" + value);

        rollout.print(
                rollout.meshWide(Stream.of(setting)),
                Stream.of(
                                "same\t192.0.2.1\tnames=false\t" + setting.key() + "=" + value,
                                "other\t192.0.2.2\tnames=false\t" + setting.key() + "=" + other,
                                "released\t192.0.2.3\tnames=false")
                        .map(Answers.OtherHost::parse)
                        .toList(),
                List.of());

        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("for host in other=192.0.2.2 released=192.0.2.3; do");
    }

    @Test
    void settingsThatOnlyAnInvitationPassesOnGetNoLine() throws Exception {
        assertThat(rollout("bridge=br1").meshWide(Stream.of(Setting.BRIDGE, Setting.GOSSIP_PORT, Setting.SUBNET)))
                .isEmpty();
    }
}
