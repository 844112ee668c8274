package io.onlink.command.call;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.http.Json;
import java.util.Map;
import java.util.stream.Collectors;

/** What a command has done to this host. With {@code --json}, scripts get it as one object; see docs/reference/output.md. */
public final class Outcome {
    private final Map<String, Object> fields = Json.object("changed", false);

    /** A command that notes what it does. Returns the exit status. */
    public interface Action {
        int run(Invocation call, Outcome outcome) throws ConfigException, ExitException;
    }

    /** With {@code --json}, the command asks nothing, and its text for people goes to standard error. A failure prints the object too. */
    public static Command.Action of(Action action) {
        return call -> call.wantsJson() ? new Outcome().printAfter(action, call) : action.run(call, new Outcome());
    }

    private int printAfter(Action action, Invocation call) throws ConfigException, ExitException {
        Streams streams = new Streams(
                call.streams().in(), call.streams().err(), call.streams().err(), false);
        int status;
        try {
            status = action.run(call.with(call.own(), call.flags(), streams), this);
        } catch (ConfigException e) {
            put("error", e.problems().stream().map(Object::toString).collect(Collectors.joining("\n")));
            throw e;
        } catch (ExitException | NoAnswerException e) {
            put("error", String.valueOf(e.getMessage()));
            throw e;
        } finally {
            call.out().println(Json.text(fields));
        }
        return call.written(status);
    }

    /** The command changes something, or would without {@code --dry-run}. */
    public void changed() {
        put("changed", true);
    }

    /** Notes a change if there is one, and returns the argument. */
    public boolean changedIf(boolean changed) {
        if (changed) {
            changed();
        }
        return changed;
    }

    public void put(String field, Object value) {
        fields.put(field, value);
    }
}
