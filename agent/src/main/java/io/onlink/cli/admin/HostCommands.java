package io.onlink.cli.admin;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.Privileges;
import io.onlink.base.http.Json;
import io.onlink.cli.query.Doctor;
import io.onlink.cli.query.DoctorChecks;
import io.onlink.cli.query.ExpectedHost;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostSettings;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.FactsFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.state.StateFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.extension.original.OriginalState;
import io.onlink.feature.access.AccessTable;
import io.onlink.feature.boot.BootSettings;
import io.onlink.feature.encryption.EspSupport;
import io.onlink.feature.grants.command.token.Tokens;
import io.onlink.feature.hostcheck.command.HostFirewall;
import io.onlink.feature.meshsettings.MeshValues;
import io.onlink.feature.meshsettings.SettingsLine;
import io.onlink.feature.meshsettings.command.SettingsClient;
import io.onlink.feature.names.HostNames;
import io.onlink.feature.names.command.ResolverService;
import io.onlink.feature.names.command.RootFiles;
import io.onlink.host.preflight.ConfigFileCheck;
import io.onlink.host.restore.Cleanup;
import io.onlink.linux.NamespaceLock;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.nft.OwnedTable;
import io.onlink.linux.nft.TableNames;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * This class implements commands that work on the local host, such as {@code cleanup}, {@code config} and the commands
 * that the systemd units run.
 */
public final class HostCommands {
    /** {@code onlink cleanup} waits up to this long for an agent that was just stopped to exit. */
    private static final Duration STOP_TIME = Duration.ofSeconds(5);

    private HostCommands() {}

    public static int keygen(Invocation call) throws ConfigException, ExitException {
        new ConfigReader().location(call.settings(), call.flags(), Map.of()); // This call refuses all flags.
        call.out().println(MeshKey.newText(new SecureRandom()));
        return call.written(0);
    }

    public static int config(Invocation call, Outcome outcome) throws ConfigException, ExitException {
        Optional<Setting> only = call.values(Options.KEY).isEmpty()
                ? Optional.empty()
                : Optional.of(HostSettings.setting(call.value(Options.KEY, "")));
        Config own = new ConfigReader().read(AgentLookup.flags(call), call.environment());
        Optional<SettingsLine> mesh = SettingsClient.line(own);
        Config config = mesh.map(line -> line.over(own)).orElse(own);
        Map<String, Object> settings = new LinkedHashMap<>();
        for (Config.Effective line : config.effective()) {
            if (only.orElse(line.setting()) == line.setting()) {
                settings.put(
                        line.setting().key(),
                        Json.object(
                                "value", line.value(), "source", line.origin().text()));
                if (!call.wantsJson() && (only.isPresent() || !line.setting().isTuning() || !line.isDefault())) {
                    call.out().println(only.isPresent() ? line.value() : line);
                }
            }
        }
        if (only.isEmpty() && !call.wantsJson()) {
            mesh.map(SettingsLine::values)
                    .filter(values -> !values.equals(MeshValues.NONE))
                    .ifPresent(values ->
                            call.out().println("# This command restores the mesh's settings: " + values.command()));
        }
        outcome.put("settings", settings);
        return call.written(only.isPresent() ? 0 : check(config, call, outcome));
    }

    /**
     * Checks the key and credential files that the settings refer to, and warns if {@code encrypt: require} would block
     * the traffic to some peers. Returns the exit status of {@code onlink config}.
     */
    private static int check(Config config, Invocation call, Outcome outcome) {
        List<String> problems = ConfigFileCheck.problems(config, config.nodeIp());
        if (!problems.isEmpty()) {
            outcome.put("error", String.join("\n", problems));
        }
        problems.forEach(problem -> call.streams().err().println("onlink: " + problem));
        config.seeds().stream()
                .flatMap(seed -> seed.warning().stream())
                .forEach(text -> call.streams().err().println("onlink: warning: " + text));
        IdleSettings.of(config).forEach(text -> call.streams().err().println("onlink: note: " + text));
        List<String> cutOff = config.encrypt() == Config.Encrypt.REQUIRE ? unencryptedPeers(config) : List.of();
        if (!cutOff.isEmpty()) {
            call.streams()
                    .err()
                    .println("onlink: warning: encrypt: require cuts off " + Problem.some(cutOff)
                            + "; 'onlink members' says when it is safe");
        }
        return problems.isEmpty() ? 0 : ExitException.CONFIG;
    }

    /**
     * Returns the names of the peers whose traffic {@code encrypt: require} would block. These are the peers in the
     * agent's cache file that do not offer IPsec, unless WireGuard encrypts their traffic now and will keep doing so.
     * The list also has the peers for which the running agent reports that encryption fails.
     */
    private static List<String> unencryptedPeers(Config config) {
        AgentClient agent = AgentClient.at(config.location());
        Set<NodeName> encrypted = EspSupport.allowsWireGuard(config) ? Set.copyOf(agent.encryptedPeers()) : Set.of();
        Stream<String> off = PeerCacheFile.readIfAllowed(config.stateDir()).stream()
                .filter(advert -> !advert.features().contains(Feature.ENCRYPT))
                .filter(advert -> !(advert.features().contains(Feature.WIREGUARD) && encrypted.contains(advert.name())))
                .map(advert -> advert.name().text());
        Stream<String> failing = agent.problems().stream()
                .filter(problem -> problem.code() == Code.NOT_ENCRYPTED)
                .map(Problem::subject);
        return Stream.concat(off, failing).sorted().distinct().toList();
    }

    /** Returns the settings for which {@code onlink doctor} checks the host. */
    public static Config checkedSettings(Invocation call) throws ConfigException, ExitException {
        // For these two settings, --fix gives the service more rights. So no agent may choose them.
        List<String> flags = AgentLookup.flags(call, Setting.CNI, Setting.FAST_PATH);
        return SettingsClient.withMesh(new ConfigReader().readWithAnySubnet(flags, call.environment()));
    }

    public static int doctor(Invocation call) throws ConfigException, ExitException {
        Config config = checkedSettings(call);
        boolean json = call.wantsJson();
        boolean flag = call.has(Options.OPEN_FIREWALL);
        Questions questions = json ? question -> "" : Questions.atTerminal(call.streams(), false);
        Doctor.FirewallOffer firewall =
                inTheWay -> (flag || (inTheWay && call.streams().terminal()))
                        && HostFirewall.offer(
                                config,
                                DoctorChecks.underlay(config),
                                flag,
                                questions,
                                json ? call.streams().err() : call.out());
        List<Problem> tokens = new Tokens(call, AgentClient.at(config.location())).problems(config);
        return call.written(Doctor.run(config, call.has(Options.FIX), firewall, tokens, json, call.out()));
    }

    public static int cleanup(Invocation call) throws ConfigException, ExitException {
        AgentLocation agent = call.location();
        int status = cleanup(agent);
        Optional<ExpectedHost> host = ExpectedHost.find(call, AgentClient.at(agent));
        if (host.isPresent()) {
            call.streams()
                    .err()
                    .println("onlink: " + host.get().warning("the agent is stopped; 'onlink reset' can tell them"));
        }
        return status;
    }

    /** A leave may have kept the stored subnets, from which the next boot would restore the unreachable routes. */
    private static void forgetSubnetsAfterLeave(Path stateDir) throws ExitException {
        FactsFile facts = new FactsFile(StateDirectory.of(stateDir));
        Path subnets = StateFile.SUBNETS.in(stateDir);
        if (Files.exists(subnets) && !facts.get(FactsFile.Fact.LEFT).isEmpty()) {
            HostFiles.delete(subnets);
            facts.keep(FactsFile.Fact.HAD_PUBLIC_PAIR, List.of());
        }
    }

    static int cleanup(AgentLocation agent) throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(agent.tunnel());
                NamespaceLock lock = NamespaceLock.take(STOP_TIME)) {
            LoggerFactory.getLogger(HostCommands.class).debug("took {}", lock);
            int status = new Cleanup(kernel, kernel, OriginalState.in(agent.stateDir()), agent.tunnel()).run();
            for (StateFile file : BootSettings.FILES) {
                Path enforced = file.in(agent.stateDir());
                if (Files.exists(enforced) && !AccessTable.exists()) {
                    HostFiles.delete(enforced);
                }
            }
            forgetSubnetsAfterLeave(agent.stateDir());
            if (Files.exists(StateFile.WORKLOADS.in(agent.stateDir()))) {
                HostFiles.delete(StateFile.WORKLOADS.in(agent.stateDir()));
            }
            int workloads = Cleanup.workloads(agent);
            for (Path file : HostNames.files(agent.runDir())) {
                HostFiles.delete(file);
            }
            // The following host-wide files belong to the agent of the systemd service. They must stay when 'onlink
            // cleanup' runs for a second agent, which has its control socket in another directory.
            if (agent.isDefault()) {
                ResolverService.dependents().forEach(reason -> System.err.println("onlink: warning: " + reason));
                ResolverService.remove();
                HostFiles.delete(Path.of("/run/onlink-subnet.env"));
                RootFiles.writeHosts(List.of());
            } else {
                OwnedTable.remove(TableNames.DNS);
            }
            return status == 0 ? workloads : status;
        } catch (KernelException e) {
            int status = ExitException.statusOf(e.errno());
            String denied = Privileges.read().commandDenied();
            throw new ExitException(status, status == ExitException.NO_PERMISSION ? denied : e.text());
        }
    }
}
