package io.onlink.command.call;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.base.http.Json;
import java.util.Map;
import java.util.stream.Collectors;

/** Records what a command has done to this host, for its {@code --json} output; see docs/reference/output.md. */
public final class Outcome {
    private final Map<String, Object> fields = Json.object("changed", false);

    /** Does the work of a command, records its changes in the {@link Outcome}, and returns the exit status. */
    public interface Action {
        int run(Invocation call, Outcome outcome) throws ConfigException, ExitException;
    }

    /**
     * Adds {@code --json} to an action. With that flag, the command asks no questions, writes its usual text to
     * standard error, and prints its outcome as one JSON object, also after a failure.
     */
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

    /** Records that the command changes something, or would do so without {@code --dry-run}. */
    public void changed() {
        put("changed", true);
    }

    /** Calls {@link #changed()} if the argument is true, and returns the argument. */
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
