package io.onlink.cli.setup;

import io.onlink.base.http.Json;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One reason why {@code onlink set} refuses a change without {@code --force}. Programs such as the Ansible role act on its kind and
 * its first step, so the text can change freely.
 *
 * @param first the arguments of the command that removes the risk if all hosts run it first; empty if a person has to decide
 */
record Risk(Kind kind, String text, List<String> first) {
    /** What is at risk. The names appear in lower case in the JSON, and docs/reference/output.md lists them. */
    enum Kind {
        WORKLOADS,
        PEERS,
        ROUTES,
        ENCRYPTION,
        CARRIER,
        GRANTS,
        HOSTS_OFF,
        ACCESS,
        HOST;

        Risk of(String text) {
            return new Risk(this, text, List.of());
        }
    }

    /** The commands that all hosts have to run first. None if any risk would remain. */
    static List<List<String>> firstSteps(List<Risk> risks) {
        List<List<String>> steps = risks.stream().map(Risk::first).toList();
        return steps.contains(List.of()) ? List.of() : steps;
    }

    Map<String, Object> json() {
        return Json.object("id", kind.name().toLowerCase(Locale.ROOT), "text", toString());
    }

    @Override
    public String toString() {
        return first.isEmpty() ? text : text + "; first run on all hosts: onlink " + String.join(" ", first);
    }
}
