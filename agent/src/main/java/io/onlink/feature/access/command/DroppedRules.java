package io.onlink.feature.access.command;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Questions;
import io.onlink.command.call.Streams;
import io.onlink.core.status.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Warns of the access rules that {@code allow=} or {@code unset allow} drops, because {@code allow+=} may be meant. */
public final class DroppedRules {
    private DroppedRules() {}

    /** Lists the dropped rules and the command that restores them. Throws if the user at a terminal declines. */
    public static void confirm(Invocation call, Config before, Config after) throws ExitException {
        List<String> dropped = onlyIn(before, after);
        if (dropped.isEmpty()) {
            return;
        }
        ask(call, before.nodeName(), dropped);
        if (call.has(Options.DRY_RUN)) {
            return;
        }
        List<String> words = new ArrayList<>(call.flags());
        if (before.access() != after.access()) {
            // Without --force, 'onlink set' refuses to go from access=off straight to access=enforce.
            words.addAll(before.access() == Config.AccessMode.ENFORCE ? List.of("--force") : List.of());
            words.add("access=" + before.text(Setting.ACCESS));
        }
        List<String> added = onlyIn(after, before);
        if (!added.isEmpty()) {
            words.add("allow-=" + String.join(",", added));
        }
        words.add("allow+=" + String.join(",", dropped));
        call.out()
                .println("To restore the old rules, run on " + before.nodeName() + ": onlink set "
                        + words.stream().map(Problem::word).collect(Collectors.joining(" ")));
    }

    /** Lists the rules that a host or the mesh loses. Throws if the user at a terminal declines. */
    public static void ask(Invocation call, String owner, List<String> dropped) throws ExitException {
        boolean dryRun = call.has(Options.DRY_RUN);
        call.out()
                .println("warning: " + owner + (dryRun ? " would lose" : " loses")
                        + " these rules; allow+= adds a rule and keeps the others:");
        dropped.forEach(rule -> call.out().println("  " + rule));
        boolean asks = !dryRun && call.streams().terminal() && Streams.isTerminal(0) && !call.has(Options.ANYWAY);
        if (asks && !Questions.atTerminal(call.streams(), false).confirm("Drop these rules?")) {
            throw new ExitException(1, "nothing was changed on " + owner);
        }
    }

    private static List<String> onlyIn(Config one, Config other) {
        List<AccessRule> rules = new ArrayList<>(one.allow());
        rules.removeAll(other.allow());
        return rules.stream().map(AccessRule::toString).toList();
    }
}
