package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Options;
import io.onlink.control.MeshWide;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command that brings a mesh-wide setting to the other hosts. Of all that they report, only parsed IPv4 addresses get into it. */
public record Rollout(Invocation call, Config config) {

    /** Those of these settings that should be equal on all hosts. An address of this host is not. */
    public List<Setting> meshWide(Stream<Setting> given) {
        boolean ownAddress =
                config.http().flatMap(Listen::address).filter(Ipv4::isUnicast).isPresent();
        return given.filter(setting -> (setting.is(Scope.COMPARED) || setting.is(Scope.UNREPORTED))
                        && !(setting == Setting.HTTP && ownAddress))
                .toList();
    }

    /** {@code page} is {@code /v1/rollout} of the agent. */
    public void print(List<Setting> settings, String page) throws ExitException {
        List<String> wanted = settings.stream()
                .map(setting -> setting.key() + "=" + MeshWide.settings(config).get(setting.key()))
                .toList();
        Map<Ipv4, String> differing = new LinkedHashMap<>();
        List<String> older = new ArrayList<>();
        List<String> unknown = new ArrayList<>();
        for (List<String> host :
                page.lines().map(line -> List.of(line.split("\t", -1))).toList()) {
            if (host.size() == 1) {
                unknown.add(host.get(0));
            } else if (settings.stream().anyMatch(setting -> setting.is(Scope.UNREPORTED))
                    || !host.containsAll(wanted)) {
                // Every version with this command reports the setting names, once its host has a subnet.
                if (host.size() == 2 || host.stream().anyMatch(field -> field.startsWith(Setting.NAMES.key() + "="))) {
                    differing.put(Ipv4.parse(host.get(1)), host.get(0));
                } else {
                    older.add(host.get(0));
                }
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
