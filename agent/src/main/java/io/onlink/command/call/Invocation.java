package io.onlink.command.call;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Flags;
import io.onlink.base.config.Flags.Word;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.core.status.Problem;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One call of a command, with its parsed arguments, its environment and its streams.
 *
 * @param own the options that the command reads itself
 * @param flags all other words, for {@link ConfigReader}; each flag has the form {@code --key=value}
 * @param whyStopped finds in this host's files why the agent is not in the mesh; used if no agent answers
 */
public record Invocation(
        Command command,
        List<Word> own,
        List<String> flags,
        Map<String, String> environment,
        Streams streams,
        Function<Config, Optional<Problem>> whyStopped) {

    public static Invocation parse(
            Command command,
            List<String> words,
            Map<String, String> environment,
            Streams streams,
            Function<Config, Optional<Problem>> whyStopped) {
        List<Option> options =
                command.options().stream().filter(one -> one.setting() == null).toList();
        List<String> switches = options.stream()
                .filter(one -> one.label().isEmpty())
                .map(Option::name)
                .toList();
        List<String> names = new ArrayList<>(options.stream().map(Option::name).toList());
        boolean several = options.stream().anyMatch(one -> one.label().endsWith("..."));
        List<Word> own = new ArrayList<>();
        List<String> flags = new ArrayList<>();
        // Split "-c1" into "-c 1", because ping(8) accepts both forms.
        List<String> separate = words.stream()
                .flatMap(word -> word.matches("-[a-z][0-9]+") && names.contains(word.substring(0, 2))
                        ? Stream.of(word.substring(0, 2), word.substring(2))
                        : Stream.of(word))
                .toList();
        for (Word word : Flags.split(separate, switches)) {
            if (word.name().isEmpty() ? (several || names.remove("")) : names.contains(word.name())) {
                own.add(word);
            } else {
                flags.add(word.text());
            }
        }
        return new Invocation(command, own, flags, environment, streams, whyStopped);
    }

    /**
     * Refuses a flag that has different values if the command would use only one of them. The flags {@code -o} and
     * {@code -c} only shape the output, so their last value counts. {@link Flags} refuses repeated settings.
     */
    public void refuseSecondValues() throws ExitException {
        for (Option option : command.options()) {
            List<String> values = values(option);
            boolean single = option.name().startsWith("--") && !option.repeatable();
            if (single && Set.copyOf(values).size() > 1) {
                // The message leaves out the values, because the URL of a webhook can be a secret.
                throw new ExitException(
                        settings().isEmpty() ? ExitException.USAGE : ExitException.CONFIG,
                        option.name() + " is given " + values.size() + " times\nIt takes only one value.");
            }
        }
    }

    /** Returns a copy of this call with other options, flags and streams. */
    public Invocation with(List<Word> otherOwn, List<String> otherFlags, Streams others) {
        return new Invocation(command, otherOwn, otherFlags, environment, others, whyStopped);
    }

    /** Returns one value for each time that the user gave the option. A missing value is an empty string. */
    public List<String> values(Option option) {
        return own.stream()
                .filter(word -> word.name().equals(option.name()))
                .map(word -> word.value().orElse(""))
                .toList();
    }

    /** Returns the last value that the user gave for the option, or else the default. */
    public String value(Option option, String defaultValue) {
        return values(option).stream().reduce(defaultValue, (earlier, later) -> later);
    }

    /** Returns whether the user gave this switch, an option without a value. Throws if it has a value. */
    public boolean has(Option option) throws ExitException {
        if (!values(option).stream().allMatch(String::isEmpty)) {
            throw ExitException.config(option.name() + ": takes no value");
        }
        return !values(option).isEmpty();
    }

    public boolean wantsJson() throws ExitException {
        String format = value(Options.FORMAT, "text").toLowerCase(Locale.ROOT);
        if (!format.matches("text|json")) {
            throw ExitException.config("-o: '" + format + "' is not text or json");
        }
        return has(Options.JSON) || format.equals("json");
    }

    /** Returns the settings for which the command has an option. */
    public Set<Setting> settings() {
        return command.options().stream()
                .map(Option::setting)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    public Config config() throws ConfigException {
        return new ConfigReader().read(flags, environment);
    }

    public AgentLocation location() throws ConfigException {
        return new ConfigReader().location(settings(), flags, environment);
    }

    /**
     * Returns the start of a shell command that runs {@code onlink} on another host through SSH. It logs in as the user
     * who called sudo, if there is one, because cloud images refuse a login as root.
     */
    public String overSsh(String host) {
        return overSsh("", host);
    }

    /** Like {@link #overSsh(String)}, with options for ssh. Each option ends with a space. */
    public String overSsh(String options, String host) {
        String user = environment.getOrDefault("SUDO_USER", "root");
        return "ssh " + options + Problem.word(user) + "@" + host + (user.equals("root") ? "" : " sudo") + " onlink ";
    }

    public PrintStream out() {
        return streams.out();
    }

    /** Returns {@code status}, but fails if output was lost: a redirected key file, for example, would be empty. */
    public int written(int status) throws ExitException {
        if (!out().checkError()) {
            return status;
        }
        // Print no error for a pipe, because a reader such as head(1) may close it early.
        if (streams.writesToPipe()) {
            return ExitException.NOT_WRITTEN;
        }
        throw new ExitException(ExitException.NOT_WRITTEN, "cannot write the output; check that its disk has room");
    }

    /** Whether the command runs in the container image of Onlink. */
    public boolean isInImage() {
        return environment.containsKey("IN_ONLINK_IMAGE");
    }
}
