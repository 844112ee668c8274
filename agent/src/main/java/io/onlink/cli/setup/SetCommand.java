package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Json;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.query.Doctor;
import io.onlink.command.call.Interruption;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentWait;
import io.onlink.command.client.Answers;
import io.onlink.command.client.LiveStatus;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.RunMode;
import io.onlink.command.system.Service;
import io.onlink.command.system.ServiceAccess;
import io.onlink.command.system.SettingsEdit;
import io.onlink.command.system.SettingsLock;
import io.onlink.control.InvitationPage;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.access.command.DroppedRules;
import io.onlink.feature.encryption.OwnEncryption;
import io.onlink.feature.grants.GrantFiles;
import io.onlink.feature.hostcheck.command.Openings;
import io.onlink.feature.meshsettings.command.SettingsClient;
import io.onlink.feature.names.ResolverFiles;
import io.onlink.feature.names.command.ResolverService;
import io.onlink.feature.workload.Network;
import io.onlink.feature.workload.command.NetworkCommand;
import io.onlink.feature.workload.command.Runtimes;
import io.onlink.host.preflight.ConfigFileCheck;
import io.onlink.host.preflight.CutOffs;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code onlink set} and {@code onlink unset}: check a change of this host's settings, make it, and say what is left to do. */
public final class SetCommand {
    /** How long the mesh may take to show a change that was just made on another host. */
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private final Invocation call;
    private final Outcome outcome;
    private final PrintStream out;
    private final Preflight preflight;
    private final boolean dryRun;
    private final boolean force;

    /** A key without values is removed. */
    private final Map<String, List<String>> changes = new LinkedHashMap<>();

    private final List<Assignment> assignments = new ArrayList<>();

    /** These changes only name values that this host already has, so they concern no other host. */
    private final List<String> kept = new ArrayList<>();

    private SetCommand(Invocation call, Outcome outcome, Preflight preflight) throws ExitException {
        this.call = call;
        this.outcome = outcome;
        this.out = call.out();
        this.preflight = preflight;
        this.dryRun = call.has(Options.DRY_RUN);
        this.force = call.has(Options.ANYWAY);
    }

    public static int set(Invocation call, Outcome outcome, Preflight preflight) throws ConfigException, ExitException {
        List<String> words = new ArrayList<>(call.values(Options.ASSIGNMENTS));
        List<String> flags = new ArrayList<>();
        call.flags().forEach(flag -> (Assignment.isOne(flag, call) ? words : flags).add(flag));
        Invocation plain = call.with(call.own(), flags, call.streams());
        if (call.has(Options.ALL_HOSTS)) {
            return SetAllCommand.set(plain, words, outcome);
        }
        SetCommand command = new SetCommand(plain, outcome, preflight);
        for (String word : words) {
            Assignment next = Assignment.parse(word);
            Assignment.refuseSecond(next, command.assignments);
            command.assignments.add(next);
        }
        return command.run();
    }

    public static int unset(Invocation call, Outcome outcome, Preflight preflight)
            throws ConfigException, ExitException {
        if (call.has(Options.ALL_HOSTS)) {
            return SetAllCommand.unset(call, outcome);
        }
        SetCommand command = new SetCommand(call, outcome, preflight);
        call.values(Options.KEYS).forEach(key -> command.changes.put(key, List.of()));
        if (command.changes.isEmpty()) {
            throw ExitException.config("unset: give the key of a setting, such as mtu");
        }
        return command.run();
    }

    /** The settings before the change. They may have a mistake, so they are read only for {@code +=} and {@code -=}. */
    private interface Present {
        Config read() throws ConfigException, ExitException;
    }

    private void resolveAssignments(Present present) throws ConfigException, ExitException {
        for (Assignment one : assignments) {
            String key = one.setting().key();
            if (!one.isRelative()) {
                changes.put(key, one.values());
                continue;
            }
            List<String> before = changes.get(key);
            boolean isSet = before != null || present.read().isSet(one.setting());
            if (before == null) {
                before = List.of(present.read().text(one.setting()).split(",", -1));
            }
            List<String> after = one.applyTo(before);
            for (String value : one.missingIn(before)) {
                out.println("note: " + key + " has no " + Problem.printable(value)
                        + ", so it was not removed; 'onlink config " + key + "' prints the list");
            }
            if (isSet || !after.equals(before)) {
                changes.put(key, after);
            }
        }
    }

    /** A fixed subnet has other defaults. So a host that gives up its automatic subnet names what its workloads use. */
    private void keepDefaultsOfAutomaticSubnet(Config before) {
        List<String> subnets = changes.getOrDefault(Setting.SUBNET.key(), List.of());
        if (before.autoSubnet().isEmpty() || subnets.stream().allMatch(one -> one.startsWith("auto"))) {
            return;
        }
        List<Setting> settings = List.of("none").equals(changes.get(Setting.BRIDGE.key()))
                ? List.of(Setting.OVERLAY_CIDR)
                : List.of(Setting.OVERLAY_CIDR, Setting.OVERLAY_UNREACHABLE, Setting.BRIDGE, Setting.MASQUERADE);
        for (Setting setting : settings) {
            if (!before.isSet(setting) && changes.putIfAbsent(setting.key(), List.of(before.text(setting))) == null) {
                kept.add(setting.key());
            }
        }
    }

    /** A host that names {@code access} takes no rule from the mesh any more, so it starts with a copy of them. */
    private void keepRulesOfMesh(Config before) throws ExitException {
        if (!before.isFromMesh(Setting.ACCESS)) {
            return;
        }
        boolean shares = List.of("true").equals(changes.get(Setting.SHARED_RULES.key()));
        if (shares || !changes.getOrDefault(Setting.ACCESS.key(), List.of()).isEmpty()) {
            for (Setting setting : List.of(Setting.ACCESS, Setting.ALLOW)) {
                if (before.isFromMesh(setting)) {
                    changes.putIfAbsent(
                            setting.key(), List.of(before.text(setting).split(",", -1)));
                }
            }
            out.println("note: with that, " + before.nodeName()
                    + " no longer follows the mesh's access rules; to follow them again, run: onlink unset access allow"
                    + (shares ? " shared-rules" : ""));
        } else if (assignments.stream().anyMatch(one -> one.setting() == Setting.ALLOW)) {
            throw ExitException.config(
                    "allow: this host follows the mesh's rules; to give it rules of its own, set access here too\n"
                            + "To change the rules of all hosts, run: onlink set --all "
                            + assignments.stream()
                                    .map(one -> Problem.word(one.text()))
                                    .collect(Collectors.joining(" ")));
        }
    }

    private int run() throws ConfigException, ExitException {
        outcome.put("changes", List.of());
        HostSettings settings = new HostSettings(call);
        RunMode mode = RunMode.of(call.environment());
        if (mode == RunMode.POD) {
            refuseInPod();
        }
        boolean readOnly = mode == RunMode.CONTAINER && !Files.isWritable(settings.file());
        if (!readOnly) {
            settings.checkPermission();
        }
        List<String> keys = Stream.concat(
                        assignments.stream().map(one -> one.setting().key()), changes.keySet().stream())
                .toList();
        AgentFlags flags =
                AgentClient.at(call.location()).settings().map(AgentFlags::new).orElse(null);
        if (flags != null && flags.decideOn(keys) && mode != RunMode.SERVICE) {
            changeFlags(flags, mode);
            return call.written(0);
        } else if (readOnly || !settings.exist()) {
            throw withoutFile(settings.file(), readOnly, flags != null);
        }
        SettingsLock lock = SettingsLock.take(
                settings.file(), SettingsLock.PATIENCE, call.streams().err());
        Interruption interruption = new Interruption(call.streams().err());
        try (lock;
                interruption) {
            change(settings.file());
        }
        return call.written(0);
    }

    private void refuseInPod() throws ConfigException, ExitException {
        resolveAssignments(() -> new ConfigReader().readWithAnySubnet(call.flags(), call.environment()));
        if (changes.containsKey(Setting.NODE_NAME.key())) {
            throw ExitException.config(
                    "node-name: a pod has the name of its Node; register the Node under another name");
        }
        StringBuilder command = new StringBuilder("kubectl -n kube-system set env daemonset/onlink");
        for (Map.Entry<String, List<String>> change : changes.entrySet()) {
            command.append(' ')
                    .append(Problem.word(HostSettings.setting(change.getKey()).variable()
                            + (change.getValue().isEmpty() ? "-" : "=" + String.join(",", change.getValue()))));
        }
        throw ExitException.config(
                "a pod gets its settings from the DaemonSet; change your chart's values, or run: " + command);
    }

    private ExitException withoutFile(Path file, boolean readOnly, boolean runs) {
        if (readOnly) {
            return ExitException.config(
                    "this container cannot write " + file + "; edit the file on the host, and restart the container");
        } else if (runs) {
            return ExitException.config(file + " has no settings, so the service gets them from its unit or from"
                    + " /etc/default/onlink; change them there, and run 'systemctl restart onlink'");
        }
        // A repeated flag adds to a list.
        String flags = assignments.stream()
                .filter(one -> !one.operator().equals("-"))
                .map(one -> " " + Problem.word(one.setting().flag() + "=" + String.join(",", one.values())))
                .collect(Collectors.joining());
        return ExitException.config(file + " has no settings yet, and no agent runs. If this host's agent has flags, "
                + (flags.isEmpty() ? "change them at its next start" : "start it with" + flags)
                + "\nFor a new host, " + HostSettings.WAYS_IN);
    }

    /** Checks the change as for a file, and prints the command line that has it. */
    private void changeFlags(AgentFlags flags, RunMode mode) throws ConfigException, ExitException {
        Config before = SettingsClient.withMesh(flags.config());
        resolveAssignments(() -> before);
        keepDefaultsOfAutomaticSubnet(before);
        keepRulesOfMesh(before);
        AgentFlags changed = flags.with(changes);
        Config after = SettingsClient.withMesh(changed.config());
        if (changes.isEmpty() && assignments.isEmpty()) {
            SettingsAdvice.commonChanges(after, out);
        } else if (before.differences(after).isEmpty()) {
            out.println(after.nodeName() + " already has these settings");
            if (!call.has(Options.BRIEF)) {
                adviseOnOthers(before, after);
            }
        } else {
            SettingsAdvice.likelyMistakes(before, after).forEach(text -> out.println("warning: " + text));
            check(before, after, false).forEach(problem -> out.println("note: " + problem));
            refuse(dryRun ? List.of() : EncryptionTrial.run(before, after, force), before);
            if (!new Rollout(call, after, assignments)
                    .meshWide(before.differences(after).stream())
                    .isEmpty()) {
                out.println("note: the other hosts need the same change");
            }
            throw ExitException.config("the agent of " + before.nodeName() + " has flags, which no command can change. "
                    + changed.advice(mode));
        }
    }

    private void change(Path file) throws ConfigException, ExitException {
        SettingsInUse inUse = SettingsInUse.of(call, file);
        resolveAssignments(() -> SettingsClient.withMesh(new SettingsEdit(file, Map.of()).after(inUse.environment())));
        Optional<Config> inFile =
                new SettingsEdit(file, Map.of()).before(inUse.environment()).map(SettingsClient::withMesh);
        if (inFile.isPresent()) {
            keepDefaultsOfAutomaticSubnet(inFile.get());
            keepRulesOfMesh(inFile.get());
        }
        SettingsEdit edit = new SettingsEdit(file, changes);
        checkKeys(file, inUse);
        Config after = SettingsClient.withMesh(edit.after(inUse.environment()));
        if (changes.isEmpty() && assignments.isEmpty()) {
            SettingsAdvice.commonChanges(after, out);
            return;
        }
        // The file may be ahead of the agent, after an edit by hand or an interrupted command.
        Optional<Config> valid =
                inUse.running().or(() -> edit.before(inUse.environment())).map(SettingsClient::withMesh);
        Config before = valid.orElse(after);
        if (valid.isEmpty() || !before.differences(after).isEmpty()) {
            apply(edit, before, after, inUse);
        } else {
            outcome.changedIf(edit.changesFile());
            if (!dryRun) {
                edit.apply();
                outcome.changedIf(SettingsSwitch.finishFirewall(after, out));
            }
            out.println(after.nodeName() + " already has these settings; " + file
                    + (!edit.changesFile()
                            ? " was not changed"
                            : dryRun ? " would get them too" : " now has them too"));
        }
        if (edit.changesFile() && HostFiles.read(file).contains("Ansible managed")) {
            out.println("note: " + file + " says \"Ansible managed\"; make the same change in its template");
        }
        if (!call.has(Options.BRIEF)) {
            adviseOnOthers(before, after);
        }
    }

    private void checkKeys(Path file, SettingsInUse inUse) throws ExitException {
        for (String key : changes.keySet()) {
            // A misspelt key can be removed from the file.
            if (Setting.ofKey(key).isEmpty() && !new SettingsEdit(file, Map.of(key, List.of())).changesFile()) {
                var unused = HostSettings.setting(key);
            }
            Optional<Config.Effective> override = inUse.overrides().stream()
                    .filter(line -> line.setting().key().equals(key))
                    .reduce((first, last) -> last);
            if (override.isPresent()) {
                throw ExitException.config(
                        key + ": the agent's " + override.get().origin()
                                + " overrides the file; change the value there, and restart the agent");
            }
        }
    }

    private void apply(SettingsEdit edit, Config before, Config after, SettingsInUse inUse) throws ExitException {
        SettingsAdvice.likelyMistakes(before, after).forEach(text -> out.println("warning: " + text));
        List<Problem> warnings = check(before, after, inUse.service());
        if (changes.containsKey(Setting.ALLOW.key()) && !Assignment.editsList(assignments, Setting.ALLOW)) {
            DroppedRules.confirm(call, before, after);
        }
        SettingsSwitch change = new SettingsSwitch(before, after, inUse, out);
        if (!dryRun) {
            change.openForEncryption();
            refuse(EncryptionTrial.run(before, after, force), before);
        }
        outcome.changed();
        outcome.put(
                "changes",
                before.differences(after).stream()
                        .map(setting -> Json.object(
                                "key", setting.key(), "from", before.text(setting), "to", after.text(setting)))
                        .toList());
        before.differences(after)
                .forEach(setting -> out.println(
                        before.nodeName() + ": " + setting.key() + (dryRun ? " would change from " : " changes from ")
                                + value(before, after, setting) + " to " + value(after, before, setting)));
        if (dryRun) {
            if (EncryptionTrial.isNeeded(before, after)) {
                out.println("note: the real change first tries encryption with the peers, and refuses if that fails");
            }
            change.firewall()
                    .ifPresent(firewall ->
                            out.println(firewall.name() + " would accept " + firewall.describe(Openings.of(after))));
            warnings.stream()
                    .filter(problem -> change.firewall().isEmpty() || !Doctor.isFirewall(problem))
                    .forEach(problem -> out.println("note: " + problem));
            return;
        }
        Optional<Network> network = SettingsAdvice.network(before);
        // Missing peers are no reason to send plain text again.
        change.run(edit, force || isStricter(before, after));
        if (network.isPresent()) {
            NetworkCommand.updatePodman(AgentClient.at(after.location()), out);
        }
        SettingsAdvice.containers(network, after).ifPresent(out::println);
        Runtimes.check(() -> Runtimes.rangeProblem(after)).ifPresent(problem -> out.println("note: " + problem));
        AgentClient.at(after.location()).problems().stream()
                .filter(problem -> problem.code() == Code.GRANT
                        || (!problem.isNote()
                                && (problem.code() == Code.HTTP_PORT
                                        || problem.code().isLocal())))
                .forEach(problem -> out.println("warning: " + problem));
    }

    private static boolean isStricter(Config before, Config after) {
        return Stream.of(true, false)
                .anyMatch(isPublic -> PairMode.wish(OwnEncryption.wish(after.encrypt()), isPublic)
                                .compareTo(PairMode.wish(OwnEncryption.wish(before.encrypt()), isPublic))
                        > 0);
    }

    private static String value(Config config, Config other, Setting setting) {
        if (!config.isSet(setting) && config.text(setting).equals(other.text(setting))) {
            return config.isFromMesh(setting) ? "the mesh's value" : "its default";
        }
        return config.text(setting).isEmpty() ? "none" : config.text(setting);
    }

    /** Throws if the settings cannot work or are not safe. Returns what {@code onlink doctor} would say about them. */
    private List<Problem> check(Config before, Config after, boolean service) throws ExitException {
        AgentClient agent = AgentClient.at(before.location());
        LiveStatus status = agent.liveStatus();
        // The advice for a grant that does not fit needs this host's address, unless the change gives it another one.
        Optional<Ipv4> nodeIp =
                before.nodeIp().equals(after.nodeIp()) ? after.nodeIp().or(status::nodeIp) : after.nodeIp();
        Optional<String> unfit = ConfigFileCheck.problems(after, nodeIp).stream()
                .findFirst()
                .or(() -> service && Service.objection(before).isEmpty() ? Service.objection(after) : Optional.empty());
        if (unfit.isPresent()) {
            throw ExitException.config(unfit.get());
        }
        List<String> certain = new ArrayList<>(Risks.clashes(before, after, status));
        agent.problems().stream()
                .filter(problem -> problem.code() == Code.SETTINGS)
                .forEach(problem -> certain.add(problem.toString()));
        if (!certain.isEmpty()) {
            throw new ExitException(
                    1, String.join("\nonlink: ", certain) + "\nNothing was changed on " + before.nodeName() + ".");
        }
        if (force) {
            try {
                return preflight.check(after, true);
            } catch (ExitException e) {
                out.println("warning: " + e.text().lines().findFirst().orElse(""));
                return List.of();
            }
        }
        if (service) {
            refuse(
                    ServiceAccess.problem(after).map(Problem::toString).map(Risk.Kind.HOST::of).stream()
                            .toList(),
                    before);
        }
        if (after.dns() && !before.dns()) {
            boolean installed = Service.reads(Path.of(after.text(Setting.CONFIG)));
            refuse(
                    ResolverService.obstacle(after, installed).map(Problem::toString).map(Risk.Kind.HOST::of).stream()
                            .toList(),
                    before);
        }
        Risks risks =
                new Risks(before, after, GrantFiles.read(after, after.nodeIp()).authority());
        List<Risk> found = new ArrayList<>(risks.certain(Risks.Mesh.read(before)));
        Risks.lockOut(before, after).stream().map(Risk.Kind.ACCESS::of).forEach(found::add);
        new CutOffs(before, after).find().stream().map(Risk.Kind.HOST::of).forEach(found::add);
        if (before.dns() && !after.dns()) {
            ResolverService.dependents().stream().map(Risk.Kind.WORKLOADS::of).forEach(found::add);
        }
        if (before.dhcp()
                && !after.dhcp()
                && ResolverFiles.LEASES.resolve("leases").toFile().length() > 0) {
            found.add(Risk.Kind.WORKLOADS.of(
                    "guests have leases, and would lose their addresses; give them static addresses first"));
        }
        if (found.isEmpty()) {
            found = AgentWait.untilNone(
                    () -> risks.present(Risks.Mesh.read(before)), agent.isRunning() ? SETTLING : Duration.ZERO);
        }
        refuse(found, before);
        List<Problem> problems = preflight.check(after, true);
        refuse(
                problems.stream()
                        .filter(problem ->
                                problem.code() == Code.MTU && !before.mtu().equals(after.mtu()))
                        .map(problem -> Risk.Kind.HOST.of(problem.text()))
                        .toList(),
                before);
        return problems;
    }

    private void refuse(List<Risk> risks, Config config) throws ExitException {
        if (!risks.isEmpty()) {
            outcome.put("first", Risk.firstSteps(risks));
            outcome.put("risks", risks.stream().map(Risk::json).toList());
            throw new ExitException(
                    1,
                    risks.stream().map(Risk::toString).collect(Collectors.joining("\nonlink: "))
                            + "\nNothing was changed on " + config.nodeName()
                            + ". To make the change anyway, add --force.");
        }
    }

    private void adviseOnOthers(Config before, Config after) throws ExitException {
        Rollout rollout = new Rollout(call, after, assignments);
        if (!InvitationPage.shared(before).equals(InvitationPage.shared(after))
                || !before.authority().equals(after.authority())
                || !before.seeds().equals(after.seeds())
                || before.onStop() != after.onStop()
                || !rollout.meshWide(before.differences(after).stream()).isEmpty()) {
            out.println(
                    after.authority().isPresent()
                            ? "note: stored invitations keep the old settings; invite the hosts that have not joined"
                                    + " yet again"
                            : "note: images, copies of the settings file and stored invitations keep the old settings;"
                                    + " update them before you add a host");
        }
        List<Setting> meshWide = rollout.meshWide(Stream.concat(
                assignments.stream().map(Assignment::setting),
                changes.keySet().stream()
                        .filter(key -> !kept.contains(key))
                        .flatMap(key -> Setting.ofKey(key).stream())));
        if (meshWide.isEmpty()) {
            return;
        }
        Optional<List<Answers.OtherHost>> others = askOthers(after);
        if (others.isPresent()) {
            rollout.print(meshWide, others.get(), PeerCacheFile.read(after.stateDir()));
        } else {
            out.println(
                    "note: the other hosts need the same change; when this host is in the mesh, run this command again");
        }
    }

    /** Hosts behind NAT need a moment to find an agent that has just restarted. */
    private static Optional<List<Answers.OtherHost>> askOthers(Config config) {
        AtomicReference<Optional<List<Answers.OtherHost>>> last = new AtomicReference<>(Optional.empty());
        var unused = AgentWait.untilNone(
                () -> {
                    Optional<List<Answers.OtherHost>> reply =
                            AgentClient.at(config.location()).otherHosts();
                    last.set(reply);
                    Set<NodeName> missing = reply.orElse(List.of()).stream()
                            .filter(host -> host.address().isEmpty())
                            .map(Answers.OtherHost::name)
                            .collect(Collectors.toSet());
                    return PeerCacheFile.read(config.stateDir()).stream()
                            .filter(Advertisement::isBehindSharedNat)
                            .map(Advertisement::name)
                            .filter(missing::contains)
                            .toList();
                },
                SETTLING);
        return Objects.requireNonNull(last.get());
    }
}
