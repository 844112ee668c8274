package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.Listen;
import io.onlink.base.config.Scope;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.client.Answers;
import io.onlink.control.MeshWide;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints the shell line that repeats an {@code onlink set} on the other hosts over SSH. No agent may change the
 * settings of another host, so the user runs that line. Of all that the hosts report, only parsed names and IPv4
 * addresses get into it.
 *
 * @param typed the arguments of {@code onlink set}; none for {@code onlink unset}
 */
public record Rollout(Invocation call, Config config, List<Assignment> typed) {
    /** Those of these settings that should be equal on all hosts. An address of this host is not. */
    public List<Setting> meshWide(Stream<Setting> given) {
        boolean ownAddress =
                config.http().flatMap(Listen::address).filter(Ipv4::isUnicast).isPresent();
        List<Setting> rules = config.sharedRules();
        return given.flatMap(setting -> setting == Setting.SHARED_RULES && sharesAllRules()
                        ? rules.stream().filter(config::isSet)
                        : Stream.of(setting))
                .distinct()
                .filter(setting ->
                        (rules.contains(setting) || setting.is(Scope.COMPARED) || setting.is(Scope.USUALLY_EQUAL))
                                && !(setting == Setting.HTTP && ownAddress))
                .toList();
    }

    /** Only {@code shared-rules=true} copies the rules of this host, because this host may have missed a change. */
    private boolean sharesAllRules() {
        return !config.sharedRules().isEmpty() && typed.stream().anyMatch(one -> one.setting() == Setting.SHARED_RULES);
    }

    /**
     * Prints the line for the hosts that have other values, and a note for those that it cannot cover.
     *
     * @param peers show which hosts are short-lived
     */
    public void print(List<Setting> settings, List<Answers.OtherHost> hosts, List<Advertisement> peers)
            throws ExitException {
        Map<String, String> own = MeshWide.settings(config);
        List<Answers.OtherHost> differing = new ArrayList<>();
        List<NodeName> unknown = new ArrayList<>();
        for (Answers.OtherHost host : hosts) {
            boolean differs = settings.stream()
                    .anyMatch(setting -> !own.containsKey(setting.key())
                            || !host.settings()
                                    .getOrDefault(setting.key(), List.of())
                                    .contains(own.getOrDefault(setting.key(), "")));
            if (host.address().isEmpty()) {
                unknown.add(host.name());
            } else if (differs) {
                differing.add(host);
            }
        }
        if (!unknown.isEmpty()) {
            call.out()
                    .println("note: the settings of " + Problem.some(unknown)
                            + " are not known; when 'onlink members' shows them, run this command again");
        }
        print(command(settings), differing, unknown, peers);
    }

    /** Prints the line that runs a command on these hosts, if any. It names {@code unknown} as not changed. */
    void print(String command, List<Answers.OtherHost> hosts, List<NodeName> unknown, List<Advertisement> peers)
            throws ExitException {
        List<Answers.OtherHost> differing = new ArrayList<>(hosts);
        if (!differing.isEmpty()) {
            Set<NodeName> shortLived = peers.stream()
                    .filter(Advertisement::isEphemeral)
                    .map(Advertisement::name)
                    .collect(Collectors.toSet());
            differing.sort(Comparator.comparing(host -> shortLived.contains(host.name())));
            List<NodeName> names =
                    differing.stream().map(Answers.OtherHost::name).toList();
            call.out().println("To do the same on " + Problem.some(names) + ", run this where you can log in to them:");
            call.out().println("    " + line(command, differing, unknown, shortLived));
        }
    }

    /**
     * The line goes on after a failure of ssh itself, which has the status 255. It tries no further host after a
     * failure of {@code onlink set}, because the change may harm those hosts too. Ctrl-C needs the trap, because ssh
     * can report it as 255. The subshell keeps the variables and {@code exit} away from the user's shell.
     */
    private String line(String command, List<Answers.OtherHost> hosts, List<NodeName> leftOut, Set<NodeName> shortLived)
            throws ExitException {
        List<String> words = hosts.stream()
                .map(host -> Problem.word(host.name() + "=" + host.address().orElseThrow()))
                .toList();
        int lasting = (int)
                hosts.stream().filter(host -> !shortLived.contains(host.name())).count();
        String batch = "";
        String options = "-n -oConnectTimeout=20 ";
        String advice = "";
        if (lasting < hosts.size()) {
            batch = "case $host in " + words.get(lasting) + ") batch=-oBatchMode=yes;; esac; ";
            options += "$batch ";
            advice = ". To change a host of an autoscaler, change its inviter, and then replace the host.";
        }
        String left = leftOut.stream().map(name -> " " + name).collect(Collectors.joining());
        return "(left=" + (left.isEmpty() ? "" : Problem.word(left)) + (batch.isEmpty() ? "" : " batch=")
                + " stop=; trap stop=1 INT; for host in " + String.join(" ", words) + "; do " + batch
                + "[ -z \"$stop\" ] && " + call.overSsh(options, "${host#*=}") + command
                + " || { [ $? = 255 ] || stop=1; left=\"$left ${host%=*}\"; }; done;"
                + " [ -z \"$left\" ] || { echo \"Not changed:$left" + advice + "\" >&2; exit 1; })";
    }

    /** Two shells read each word: this host's and the other host's. */
    private String command(List<Setting> settings) throws ExitException {
        return call.command().name() + " " + Options.BRIEF.name()
                + (call.has(Options.DRY_RUN) ? " --dry-run" : "")
                + (call.has(Options.ANYWAY) ? " --force " : " ")
                + settings.stream()
                        .flatMap(this::arguments)
                        .map(argument -> Problem.word(Problem.word(argument)))
                        .collect(Collectors.joining(" "));
    }

    private Stream<String> arguments(Setting setting) {
        if (isRelative(setting)) {
            return typed.stream().filter(one -> one.setting() == setting).map(Assignment::text);
        }
        return Stream.of(setting.key() + (config.isSet(setting) ? "=" + config.text(setting) : ""));
    }

    /** Whether the other hosts add or remove values, and keep the rest of their own list. */
    private boolean isRelative(Setting setting) {
        boolean copied = setting == Setting.ALLOW && sharesAllRules() && config.isSet(setting);
        return Assignment.editsList(typed, setting) && !copied;
    }
}
