package io.onlink.cli;

import io.onlink.config.Config;
import io.onlink.config.ConfigException;
import io.onlink.config.ConfigReader;
import io.onlink.config.InputText;
import io.onlink.config.IoErrors;
import io.onlink.config.Setting;
import io.onlink.config.StartupException;
import io.onlink.state.AtomicFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Changes settings with a single value in an existing settings file. All other bytes of the file stay. */
final class SettingsEdit {
    private SettingsEdit() {}

    /** Replaces the file at once, and only if the agent would read these values and no other change. */
    static void apply(HostSettings settings, Map<Setting, String> values) throws ConfigException, StartupException {
        Config before = settings.stored();
        String lines = values.entrySet().stream()
                .map(one -> "'" + one.getKey().key() + ": " + one.getValue() + "'")
                .collect(Collectors.joining(" and "));
        String byHand = "; write " + lines + " into it, and restart the agent";
        try {
            Path file = settings.file().toRealPath();
            Path trial = file.resolveSibling(file.getFileName() + ".trial");
            try {
                AtomicFiles.replace(trial, ByteBuffer.wrap(edited(Files.readAllBytes(file), values)));
                if (!reads(trial, before, values)) {
                    throw StartupException.config(file + " has a form that this command cannot change" + byHand);
                }
                for (String attribute : List.of("posix:owner", "posix:group", "posix:permissions")) {
                    Files.setAttribute(trial, attribute, Files.getAttribute(file, attribute));
                }
                Files.move(trial, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(trial);
            }
        } catch (IOException e) {
            throw StartupException.config("cannot change " + settings.file() + ": " + IoErrors.text(e) + byHand);
        }
    }

    private static boolean reads(Path trial, Config before, Map<Setting, String> values) {
        try {
            Config after = new ConfigReader().read(List.of(Setting.CONFIG.flag() + "=" + trial), Map.of());
            return Stream.of(Setting.values())
                    .allMatch(setting -> setting == Setting.CONFIG
                            || after.text(setting).equals(values.getOrDefault(setting, before.text(setting))));
        } catch (ConfigException e) {
            return false;
        }
    }

    private static byte[] edited(byte[] bytes, Map<Setting, String> values) {
        // ISO 8859-1 also keeps bytes that are not UTF-8.
        Charset charset = InputText.charset(bytes).equals(StandardCharsets.UTF_8)
                ? StandardCharsets.ISO_8859_1
                : InputText.charset(bytes);
        String text = new String(bytes, charset);
        String newline = text.contains("\r\n") ? "\r\n" : "\n";
        for (Map.Entry<Setting, String> one : values.entrySet()) {
            String value = HostSettings.scalar(one.getValue());
            Matcher old = Pattern.compile("(?md)^[^#\\w\\n]*" + one.getKey().key() + "[\"']? *:[ \\t]+(\\S+)")
                    .matcher(text);
            text = old.find()
                    ? text.substring(0, old.start(1)) + value + text.substring(old.end(1))
                    : text + (text.endsWith("\n") ? "" : newline) + one.getKey().key() + ": " + value + newline;
        }
        return text.getBytes(charset);
    }
}
