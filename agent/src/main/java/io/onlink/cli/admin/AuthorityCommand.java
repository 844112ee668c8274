package io.onlink.cli.admin;

import io.onlink.base.config.InputText;
import io.onlink.base.config.Suggestions;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Option;
import io.onlink.cli.call.Options;
import io.onlink.core.mesh.grant.Authority;
import io.onlink.core.mesh.grant.AuthorityKey;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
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
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** {@code onlink authority}: creates the authority's key and signs grants. Not run on nodes: the key stays off them. */
public final class AuthorityCommand {
    private static final String PRIVATE_KEY = "authority.key";
    private static final String PUBLIC_KEY = "authority.pub";

    /** The largest private key file that is read, in bytes. */
    private static final int MAX_KEY_FILE = 8192;

    private AuthorityCommand() {}

    public static int init(Invocation call) throws ExitException {
        return run(call, Options.DIR, directory -> createKeys(directory, call.out()));
    }

    public static int sign(Invocation call) throws ExitException {
        return run(call, Options.DIR, directory -> printGrant(directory, call));
    }

    public static int show(Invocation call) throws ExitException {
        Path authority = Path.of(call.value(Options.VERIFIER, ""));
        return run(call, Options.GRANT, file -> verify(file, authority, call.out()));
    }

    private interface Work {
        void on(Path file) throws IOException;
    }

    private static int run(Invocation call, Option argument, Work work) throws ExitException {
        checkUsage(call);
        Path file = Path.of(call.value(argument, ""));
        String problem;
        try {
            work.on(file);
            return call.written(0);
        } catch (FileAlreadyExistsException e) {
            problem = e.getFile() + " already exists and was not changed: a new key would invalidate every grant";
        } catch (FileSystemException e) {
            problem = e.getFile() + ": " + IoErrors.text(e);
        } catch (IOException e) {
            problem = file + ": " + IoErrors.text(e);
        } catch (IllegalArgumentException e) {
            problem = String.valueOf(e.getMessage());
        }
        throw ExitException.config(problem);
    }

    /** An unknown option is reported first: a misspelt one is also missing. */
    private static void checkUsage(Invocation call) throws ExitException {
        List<Option> options = call.command().options();
        if (!call.flags().isEmpty()) {
            String word = call.flags().get(0).replaceFirst("=.*", "");
            List<String> names = options.stream().map(Option::name).toList();
            throw misuse(call, "'" + word + "' is not expected here" + Suggestions.suggest(word, names));
        }
        for (Option option : options) {
            List<String> values = call.values(option);
            if ((values.isEmpty() && option.required()) || values.contains("")) {
                throw misuse(call, (option.name() + " " + option.label()).strip() + " is missing");
            }
            if (values.size() > 1 && !List.of(Options.IPS, Options.SUBNETS).contains(option)) {
                throw misuse(call, option.name() + " is given " + values.size() + " times");
            }
        }
    }

    private static ExitException misuse(Invocation call, String text) {
        String help = "onlink authority " + call.command().name() + " --help";
        return new ExitException(ExitException.USAGE, text + "\n'" + help + "' lists what is possible");
    }

    private static void createKeys(Path directory, PrintStream out) throws IOException {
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

    private static void printGrant(Path directory, Invocation call) throws IOException {
        Grant grant = new Grant(
                call.value(Options.NAME, ""),
                values(call.values(Options.IPS)).map(Ipv4::parse).toList(),
                values(call.values(Options.SUBNETS)).map(Prefix::parse).toList(),
                call.values(Options.NODE_KEY).stream()
                        .map(key -> key.toLowerCase(Locale.ROOT))
                        .findFirst());
        GrantToken token = sign(directory, grant);
        call.out().println("# " + grant);
        call.out().println(token.base64());
    }

    /**
     * Signs a grant with the authority in that directory.
     *
     * @throws IllegalArgumentException if its key cannot be used, with a message for people
     */
    static GrantToken sign(Path directory, Grant grant) throws IOException {
        return key(directory).sign(grant);
    }

    /** Throws as {@link #sign(Path, Grant)} does. */
    static AuthorityKey key(Path directory) throws IOException {
        Path file = directory.resolve(PRIVATE_KEY);
        Set<PosixFilePermission> others = new HashSet<>(Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS));
        others.removeAll(PosixFilePermissions.fromString("rwx------"));
        if (!others.isEmpty()) {
            throw new IllegalArgumentException(file + " is accessible to other users: chmod 600 " + file
                    + ", or create a new authority if it was read");
        }
        return parse(file, () -> AuthorityKey.parse(InputText.read(file, MAX_KEY_FILE)));
    }

    private static Stream<String> values(List<String> texts) {
        return texts.stream().flatMap(text -> InputText.values(text).stream());
    }

    private static void verify(Path file, Path authority, PrintStream out) throws IOException {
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
        grant.nodeKey().ifPresent(key -> out.println("node-key " + key));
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
