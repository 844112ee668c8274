package io.onlink.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/** Writes a man page for each command (AsciiDoc) and the completion for bash. {@code deploy/package} runs it. */
public final class CommandDocs {
    private CommandDocs() {}

    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        Files.createDirectories(directory);
        CommandLine onlink = new CommandLine(Help.spec(CommandTable.root(config -> 0)));
        Files.writeString(directory.resolve("onlink.bash"), AutoComplete.bash("onlink", onlink));
        int status = ManPageGenerator.generateManPage(
                directory.toFile(), null, new boolean[0], false, onlink.getCommandSpec());
        if (status != 0) {
            throw new IOException("the man pages cannot be generated; the errors are above");
        }
    }
}
