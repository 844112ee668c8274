package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Options;
import io.onlink.cli.client.Answers;
import io.onlink.control.MeshWide;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the shell line that repeats an {@code onlink set} on the other hosts over SSH. No agent may change the settings of
 * another host, so the user runs that line. Of all that the hosts report, only parsed IPv4 addresses get into it.
 */
public record Rollout(Invocation call, Config config) {

    /** Those of these settings that should be equal on all hosts. An address of this host is not. */
    public List<Setting> meshWide(Stream<Setting> given) {
        boolean ownAddress =
                config.http().flatMap(Listen::address).filter(Ipv4::isUnicast).isPresent();
        List<Setting> rules = config.sharedRules();
        // A host that has missed one change of the rules gets all of them.
        return given.flatMap(setting -> rules.contains(setting) && config.isSet(setting)
                        ? rules.stream().filter(config::isSet)
                        : Stream.of(setting))
                .distinct()
                .filter(setting ->
                        (rules.contains(setting) || setting.is(Scope.COMPARED) || setting.is(Scope.USUALLY_EQUAL))
                                && !(setting == Setting.HTTP && ownAddress))
                .toList();
    }

    /** Prints the line for the hosts that have other values, and a note for those that it cannot cover. */
    public void print(List<Setting> settings, List<Answers.OtherHost> hosts) throws ExitException {
        Map<String, String> own = MeshWide.settings(config);
        Map<Ipv4, NodeName> differing = new LinkedHashMap<>();
        List<NodeName> older = new ArrayList<>();
        List<NodeName> unknown = new ArrayList<>();
        for (Answers.OtherHost host : hosts) {
            boolean differs = settings.stream()
                    .anyMatch(setting -> !own.containsKey(setting.key())
                            || !host.settings()
                                    .getOrDefault(setting.key(), List.of())
                                    .contains(own.getOrDefault(setting.key(), "")));
            if (host.address().isEmpty()) {
                unknown.add(host.name());
            } else if (differs && host.lacksSetCommand()) {
                older.add(host.name());
            } else if (differs) {
                differing.put(host.address().get(), host.name());
            }
        }
        if (!older.isEmpty()) {
            call.out()
                    .println("note: the version on " + Problem.some(older)
                            + " lacks this command; upgrade it, or edit its file and restart its agent");
        }
        if (!unknown.isEmpty()) {
            call.out()
                    .println("note: the settings of " + Problem.some(unknown)
                            + " are not known; when 'onlink members' shows them, run this command again");
        }
        if (!differing.isEmpty()) {
            call.out()
                    .println("To do the same on " + Problem.some(List.copyOf(differing.values()))
                            + ", run this where you can log in to them:");
            call.out()
                    .println("    for host in "
                            + differing.keySet().stream().map(Ipv4::toString).collect(Collectors.joining(" ")) + "; do "
                            + call.overSsh("$host") + command(settings) + " || break; done");
        }
    }

    /** Two shells read each word: this host's and the other host's. */
    private String command(List<Setting> settings) throws ExitException {
        return call.command().name() + " " + Options.BRIEF.name()
                + (call.has(Options.DRY_RUN) ? " --dry-run" : "")
                + (call.has(Options.ANYWAY) ? " --force " : " ")
                + settings.stream()
                        .map(setting -> Problem.word(Problem.word(
                                setting.key() + (config.isSet(setting) ? "=" + config.text(setting) : ""))))
                        .collect(Collectors.joining(" "));
    }
}
