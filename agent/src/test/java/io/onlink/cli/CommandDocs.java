package io.onlink.cli;

import io.onlink.base.config.Setting;
import io.onlink.command.call.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** Writes the man pages (AsciiDoc) and the table for completion. {@code deploy/package} runs it. */
public final class CommandDocs {
    private CommandDocs() {}

    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        Files.createDirectories(directory);
        Command root = CommandTable.root(config -> 0);
        Files.writeString(directory.resolve("table.sh"), CompletionTable.of(root));
        Files.writeString(directory.resolve("onlink.yaml.adoc"), settingsPage());
        CommandLine onlink = new CommandLine(Help.spec(root));
        int status = ManPageGenerator.generateManPage(
                directory.toFile(), null, new boolean[0], false, onlink.getCommandSpec());
        if (status != 0) {
            throw new IOException("the man pages cannot be generated; the errors are above");
        }
    }

    private static String settingsPage() {
        return Setting.commonFirst()
                .filter(setting -> setting != Setting.CONFIG)
                .map(setting -> "*" + setting.key() + "*: __" + setting.placeholder()
                        + (setting.repeatable() ? "__ (a list)::\n" : "__::\n")
                        + Stream.of(
                                        setting.help()
                                                + (setting.unit().isEmpty() ? "" : " Unit: " + setting.unit() + "."),
                                        "Advice: " + setting.advice(),
                                        "Default: " + setting.defaultText() + ".")
                                .map(text -> "++" + text + "++\n")
                                .collect(Collectors.joining("+\n")))
                .collect(Collectors.joining(
                        "\n", """
                        = onlink.yaml(5)
                        :manmanual: Onlink Manual

                        == Name

                        onlink.yaml - settings of the Onlink agent

                        == Synopsis

                        _/etc/onlink/onlink.yaml_

                        == Description

                        The file is YAML, with a line *key: value* for each setting. A list is written as *seed: [a, b]*.
                        Flags and environment variables of the agent override the file.

                        *onlink set* changes the file and restarts the agent. After an edit by hand, check the file with
                        *onlink config*, and run *systemctl restart onlink*.

                        == Settings

                        """, "\n== See also\n\n*onlink*(1), *onlink-config*(1), *onlink-set*(1)\n"));
    }
}
