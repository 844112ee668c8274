package io.onlink.cli;

import io.onlink.config.InputText;
import io.onlink.config.IoErrors;
import io.onlink.config.StartupException;
import io.onlink.inet.Ipv4;
import io.onlink.inet.Prefix;
import io.onlink.mesh.grant.Authority;
import io.onlink.mesh.grant.AuthorityKey;
import io.onlink.mesh.grant.Grant;
import io.onlink.mesh.grant.GrantToken;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** {@code onlink authority}: creates the authority's key and signs grants. Not run on nodes: the key stays off them. */
final class AuthorityCommand {
    private static final String INIT = "init";
    private static final String SIGN = "sign";
    private static final String SHOW = "show";
    private static final String PRIVATE_KEY = "authority.key";
    private static final String PUBLIC_KEY = "authority.pub";

    /** The largest private key file that is read, in bytes. */
    private static final int MAX_KEY_FILE = 8192;

    private final PrintStream out;
    private final PrintStream err;

    AuthorityCommand(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    static CommandSpec spec() {
        CommandSpec authority = CommandSpec.create().addOption(Help.help());
        authority
                .usageMessage()
                .width(100)
                .description(
                        "Create and check grants: signed files that say which subnets and addresses a node may claim.");
        CommandSpec init = command(
                "Create DIR with a new key pair: authority.key, which is secret, and authority.pub for every node.");
        init.addPositional(argument("DIR", "The directory for the two files."));
        CommandSpec sign = command("Print a grant for one node, signed with the key in DIR.");
        sign.addPositional(argument("DIR", "The directory with authority.key."));
        sign.addOption(option("--name", "NAME", "The node's name.", false));
        sign.addOption(option("--node-ip", "ADDRESS", "A node IP that the node may use.", true));
        sign.addOption(option("--subnet", "PREFIX", "A prefix in which the node's subnets must lie.", true));
        CommandSpec show = command("Verify a grant and print its contents.");
        show.addPositional(argument("FILE", "The grant file."));
        show.addOption(option("--authority", "FILE", "The authority.pub to verify it with.", false));
        return authority.addSubcommand(INIT, init).addSubcommand(SIGN, sign).addSubcommand(SHOW, show);
    }

    private static CommandSpec command(String description) {
        CommandSpec command = CommandSpec.create().addOption(Help.help());
        command.usageMessage().description(description).sortOptions(false).width(100);
        command.parser().collectErrors(true); // see throwFirst
        return command;
    }

    private static PositionalParamSpec argument(String label, String description) {
        return PositionalParamSpec.builder()
                .paramLabel(label)
                .type(String.class)
                .required(true)
                .description(description)
                .build();
    }

    private static OptionSpec option(String name, String label, String description, boolean many) {
        OptionSpec.Builder option = OptionSpec.builder(name)
                .paramLabel(label)
                .required(true)
                .description(description + (many ? " May be repeated; commas separate values." : ""));
        return (many ? option.type(List.class).auxiliaryTypes(String.class) : option.type(String.class)).build();
    }

    int run(CommandLine command, ParseResult parsed) {
        List<CommandLine> commands = parsed.asCommandLineList();
        CommandLine last = commands.get(commands.size() - 1);
        ParseResult parsedCommand = last.getParseResult();
        if (parsedCommand.isUsageHelpRequested()) {
            last.usage(out);
            return 0;
        }
        throwFirst(parsedCommand.errors());
        if (commands.size() == 1) {
            command.usage(err);
            return StartupException.USAGE;
        }
        Path file = Path.of(parsedCommand.matchedPositionalValue(0, ""));
        try {
            switch (last.getCommandName()) {
                case INIT -> init(file);
                case SIGN -> sign(file, parsedCommand);
                default -> show(file, Path.of(parsedCommand.matchedOptionValue("--authority", "")));
            }
            return 0;
        } catch (FileAlreadyExistsException e) {
            err.println("onlink: " + e.getFile()
                    + " already exists and was not changed: a new key would invalidate every grant");
        } catch (FileSystemException e) {
            err.println("onlink: " + e.getFile() + ": " + IoErrors.text(e));
        } catch (IOException e) {
            err.println("onlink: " + file + ": " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            err.println("onlink: " + e.getMessage());
        }
        return StartupException.CONFIG;
    }

    /** An unknown option comes first: a misspelt one is also reported as missing. */
    private static void throwFirst(List<Exception> errors) {
        errors.stream()
                .filter(ParameterException.class::isInstance)
                .map(ParameterException.class::cast)
                .min(Comparator.comparing(error -> !(error instanceof UnmatchedArgumentException)))
                .ifPresent(error -> {
                    throw error;
                });
    }

    private void init(Path directory) throws IOException {
        Files.createDirectories(directory, mode("rwx------"));
        for (String file : List.of(PRIVATE_KEY, PUBLIC_KEY)) {
            // A new file next to an old one would not match it.
            if (Files.exists(directory.resolve(file), LinkOption.NOFOLLOW_LINKS)) {
                throw new FileAlreadyExistsException(directory.resolve(file).toString());
            }
        }
        AuthorityKey.Files files = AuthorityKey.generate();
        create(directory.resolve(PRIVATE_KEY), "rw-------", files.privatePem());
        create(directory.resolve(PUBLIC_KEY), "rw-r--r--", files.publicPem());
        out.println("created authority " + Authority.parse(files.publicPem()).fingerprints() + ": keep "
                + directory.resolve(PRIVATE_KEY) + " secret and off the nodes; copy " + directory.resolve(PUBLIC_KEY)
                + " to every node");
    }

    private static void create(Path file, String permissions, String text) throws IOException {
        Set<StandardOpenOption> options = EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (var channel = Files.newByteChannel(file, options, mode(permissions))) {
            channel.write(StandardCharsets.US_ASCII.encode(text));
        }
        Files.setPosixFilePermissions(
                file, PosixFilePermissions.fromString(permissions)); // the umask may have removed some
    }

    private static FileAttribute<Set<PosixFilePermission>> mode(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    private void sign(Path directory, ParseResult parsedCommand) throws IOException {
        List<String> nodeIps = parsedCommand.matchedOptionValue("--node-ip", List.of());
        List<String> subnets = parsedCommand.matchedOptionValue("--subnet", List.of());
        Grant grant = new Grant(
                parsedCommand.matchedOptionValue("--name", ""),
                values(nodeIps).map(Ipv4::parse).toList(),
                values(subnets).map(Prefix::parse).toList());
        GrantToken token = sign(directory, grant);
        out.println("# " + grant);
        out.println(token.base64());
    }

    /**
     * Signs a grant with the authority in that directory.
     *
     * @throws IllegalArgumentException if its key cannot be used, with a message for people
     */
    static GrantToken sign(Path directory, Grant grant) throws IOException {
        Path file = directory.resolve(PRIVATE_KEY);
        Set<PosixFilePermission> others = new HashSet<>(Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS));
        others.removeAll(PosixFilePermissions.fromString("rwx------"));
        if (!others.isEmpty()) {
            throw new IllegalArgumentException(file + " is accessible to other users: chmod 600 " + file
                    + ", or create a new authority if it was read");
        }
        AuthorityKey key = parse(file, () -> AuthorityKey.parse(InputText.read(file, MAX_KEY_FILE)));
        return key.sign(grant);
    }

    private static Stream<String> values(List<String> texts) {
        return texts.stream().flatMap(text -> InputText.values(text).stream());
    }

    private void show(Path file, Path authority) throws IOException {
        GrantToken token = parse(file, () -> GrantToken.parse(InputText.read(file, GrantToken.MAX_FILE)));
        Authority signer = parse(authority, () -> Authority.parse(InputText.read(authority, Authority.MAX_FILE)));
        Authority.Verdict verdict = signer.verify(token);
        Grant grant = verdict.grant();
        if (grant == null) {
            throw new IllegalArgumentException(file + ": " + verdict.problem());
        }
        out.println("node    " + grant.node());
        grant.nodeIps().forEach(ip -> out.println("node-ip " + ip));
        grant.subnets().forEach(subnet -> out.println("subnet  " + subnet));
        out.println("signed by authority " + signer.fingerprints());
    }

    private interface Reader<T> {
        T read() throws IOException;
    }

    /** Puts the name of the file before the message of an error. */
    private static <T> T parse(Path file, Reader<T> reader) throws IOException {
        try {
            return reader.read();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage(), e);
        }
    }
}
