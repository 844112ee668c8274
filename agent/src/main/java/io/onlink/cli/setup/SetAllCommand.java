package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.http.Json;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.Answers;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.SettingsLock;
import io.onlink.control.MeshWide;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.feature.access.command.DroppedRules;
import io.onlink.feature.grants.command.AuthorityDirectory;
import io.onlink.feature.meshsettings.MeshValues;
import io.onlink.feature.meshsettings.command.Issuer;
import io.onlink.feature.meshsettings.command.SettingsClient;
import io.onlink.feature.rotation.command.SignedJobs;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** {@code onlink set --all} and {@code onlink unset --all}: change a setting on all hosts that do not name it. */
public final class SetAllCommand {
    private final Invocation call;
    private final Outcome outcome;
    private final List<Assignment> assignments = new ArrayList<>();

    /** These keys were given without a value, so they move this host's own value to the mesh. */
    private final List<Setting> moved = new ArrayList<>();

    private SetAllCommand(Invocation call, Outcome outcome) {
        this.call = call;
        this.outcome = outcome;
    }

    static int set(Invocation call, List<String> words, Outcome outcome) throws ConfigException, ExitException {
        SetAllCommand command = new SetAllCommand(call, outcome);
        for (String word : words) {
            if (word.contains("=")) {
                Assignment next = Assignment.parse(word);
                Assignment.refuseSecond(next, command.assignments);
                command.add(next, "set " + Problem.word(next.text()));
            } else {
                command.move(HostSettings.setting(word));
            }
        }
        return command.run();
    }

    static int unset(Invocation call, Outcome outcome) throws ConfigException, ExitException {
        SetAllCommand command = new SetAllCommand(call, outcome);
        for (String key : call.values(Options.KEYS)) {
            command.add(new Assignment(HostSettings.setting(key), "", List.of()), "unset " + key);
        }
        return command.run();
    }

    private void add(Assignment assignment, String forOneHost) throws ExitException {
        if (!MeshValues.SETTINGS.contains(assignment.setting())) {
            throw ExitException.config(
                    "--all changes only access, allow, service-hosts and encrypt; nothing was changed\n"
                            + "Run this on each host that needs it: onlink " + forOneHost);
        }
        assignments.add(assignment);
    }

    private Config own() throws ConfigException, ExitException {
        return new ConfigReader().read(AgentLookup.flags(call), call.environment());
    }

    private void move(Setting setting) throws ConfigException, ExitException {
        List<String> flags = AgentLookup.flags(call);
        Config named = new ConfigReader().read(flags, call.environment());
        Config own = SettingsClient.withMesh(named);
        String withValue = setting.key() + "=VALUE";
        // The authority signs no value that only an agent names, be it as a flag or as the mesh's value.
        if (!MeshValues.SETTINGS.contains(setting) || MeshValues.isOwn(named, setting)) {
            add(new Assignment(setting, "", List.of(named.text(setting).split(",", -1))), "set " + withValue);
            if (!flags.equals(call.flags()) && new SignedJobs(call).signs()) {
                throw ExitException.config("the authority does not sign the flags of an agent; give " + withValue);
            }
        } else if (!own.isFromMesh(setting == Setting.ALLOW ? Setting.ACCESS : setting)) {
            throw ExitException.config(
                    setting.key() + ": this host has no value of its own or from the mesh; give " + withValue);
        }
        moved.add(setting);
        String here = MeshWide.settings(own).get(setting.key());
        List<NodeName> differing = otherHosts().stream()
                .filter(host -> here != null
                        && !host.settings()
                                .getOrDefault(setting.key(), List.of(here))
                                .contains(here))
                .map(Answers.OtherHost::name)
                .toList();
        if (!differing.isEmpty()) {
            throw new ExitException(
                    1,
                    setting.key() + " has another value on " + Problem.some(differing)
                            + "; make it equal as 'onlink members' advises, or give " + setting.key()
                            + "=VALUE\nNothing was changed on any host.");
        }
    }

    private List<Answers.OtherHost> otherHosts() throws ConfigException {
        return AgentLookup.exact(call).otherHosts().orElse(List.of());
    }

    private int run() throws ConfigException, ExitException {
        outcome.put("changes", List.of());
        if (assignments.isEmpty() && moved.isEmpty()) {
            throw ExitException.config(call.command().name()
                    + ": --all needs one of the settings access, allow, service-hosts and encrypt");
        }
        // Without the lock, an agent could stall one signed change until a second has ended, and then undo that one.
        AuthorityDirectory authority = new SignedJobs(call)
                .directory
                .filter(directory -> Files.isWritable(directory.path()))
                .orElse(null);
        SettingsLock lock =
                authority == null ? null : authority.lock(call.streams().err());
        try (lock) {
            return change(new Issuer(call));
        }
    }

    private int change(Issuer issuer) throws ConfigException, ExitException {
        MeshValues before = issuer.present();
        MeshValues after = values(issuer);
        boolean drops = !Assignment.editsList(assignments, Setting.ALLOW)
                && !before.onlyHere(Setting.ALLOW, after).isEmpty();
        if (drops) {
            DroppedRules.ask(call, "the mesh", before.onlyHere(Setting.ALLOW, after));
        }
        String failure = issuer.issue(after);
        outcome.changedIf(!issuer.has(after));
        outcome.put(
                "changes",
                before.differences(after).stream()
                        .map(setting -> Json.object(
                                "key",
                                setting.key(),
                                "from",
                                String.join(",", before.get(setting)),
                                "to",
                                String.join(",", after.get(setting))))
                        .toList());
        if (!call.has(Options.DRY_RUN)) {
            if (drops) {
                // Rules need a mode, and enforce is refused until they have been counted.
                call.out()
                        .println("To restore the old rules"
                                + (after.has(Setting.ACCESS)
                                        ? ", run: onlink set --all "
                                        : " and count denials, run: onlink set --all access=count ")
                                + Problem.word("allow=" + String.join(",", before.get(Setting.ALLOW))));
            }
            if (!moved.isEmpty()) {
                finishMove(issuer.serialOf(after));
            }
        }
        if (!failure.isEmpty()) {
            throw new ExitException(1, failure);
        }
        return call.written(0);
    }

    private MeshValues values(Issuer issuer) throws ExitException {
        MeshValues values = issuer.base(assignments.stream()
                .filter(one -> !one.isRelative())
                .map(Assignment::setting)
                .toList());
        for (Assignment one : assignments) {
            List<String> present = values.get(one.setting());
            for (String value : one.missingIn(present)) {
                call.out()
                        .println("note: the mesh's " + one.setting().key() + " has no " + Problem.printable(value)
                                + ", so it was not removed");
            }
            try {
                values = values.with(one.setting(), one.isRelative() ? one.applyTo(present) : one.values());
            } catch (IllegalArgumentException e) {
                throw ExitException.config(
                        one.setting().key() + ": " + Problem.printable(String.valueOf(e.getMessage())));
            }
        }
        if (values.has(Setting.ALLOW) && !values.has(Setting.ACCESS)) {
            throw ExitException.config(
                    "allow: has no effect without access; give the mesh access=count too, or unset both");
        } else if (values.has(Setting.SERVICE_HOSTS)
                && !issuer.signs()
                && !issuer.present().has(Setting.SERVICE_HOSTS)) {
            throw ExitException.config(
                    "service-hosts: has no effect without grants; with grants, run this on the authority's host");
        }
        return values;
    }

    /** Prints how to drop the hosts' own values. A host that lacks the change would be open then, so it is left out. */
    private void finishMove(long serial) throws ConfigException, ExitException {
        List<Setting> settings = new ArrayList<>(moved);
        if (moved.contains(Setting.ACCESS)) {
            settings.addAll(List.of(Setting.SHARED_RULES, Setting.ALLOW));
        }
        List<String> keys =
                settings.stream().distinct().sorted().map(Setting::key).toList();
        String unset = "unset " + Options.BRIEF.name() + " " + String.join(" ", keys);
        Config own = own();
        if (settings.stream().anyMatch(own::isSet)) {
            call.out().println("To follow the mesh here, run: onlink " + unset);
        }
        List<Answers.OtherHost> hosts = otherHosts().stream()
                .filter(host -> host.address().isPresent()
                        && List.of("change " + serial).equals(host.settings().get(Report.MESH_SETTINGS))
                        && host.settings().getOrDefault(Report.OWN_SETTINGS, List.of()).stream()
                                .anyMatch(
                                        named -> Stream.of(named.split(",", -1)).anyMatch(keys::contains)
                                                // A host with rules of its own is not a part of the move.
                                                && (!moved.contains(Setting.ACCESS)
                                                        || named.contains(Setting.SHARED_RULES.key()))))
                .toList();
        new Rollout(call, own, List.of()).print(unset, hosts, List.of(), PeerCacheFile.read(own.stateDir()));
    }
}
