package io.onlink.feature.grants.command;

import io.onlink.base.config.InputText;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.error.Suggestions;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.command.system.SettingsLock;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.Authority;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * {@code onlink authority}: creates the authority's key and signs grants by hand. It needs no agent, so the key can
 * stay off the hosts.
 */
public final class AuthorityCommand {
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

    /** Fails on an unknown or missing option. Unknown options come first, as a misspelt option is also missing. */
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
        }
    }

    private static ExitException misuse(Invocation call, String text) {
        String help = "onlink authority " + call.command().name() + " --help";
        return new ExitException(ExitException.USAGE, text + "\n'" + help + "' lists what is possible");
    }

    private static void createKeys(Path directory, PrintStream out) throws IOException {
        Authority created = new AuthorityDirectory(directory).create();
        out.println("created authority " + created.fingerprints() + ": keep "
                + directory.resolve(AuthorityDirectory.PRIVATE_KEY) + " secret; copy "
                + directory.resolve(AuthorityDirectory.PUBLIC_KEY) + " to every node");
    }

    private static void printGrant(Path directory, Invocation call) throws IOException {
        Grant grant = new Grant(
                call.value(Options.NAME, ""),
                values(call.values(Options.IPS)).map(Ipv4::parse).toList(),
                values(call.values(Options.SUBNETS)).map(Prefix::parse).toList(),
                call.values(Options.NODE_KEY).stream()
                        .map(key -> key.toLowerCase(Locale.ROOT))
                        .findFirst());
        GrantToken token = new AuthorityDirectory(directory).key().sign(grant);
        list(new AuthorityDirectory(directory), grant, call.streams().err());
        call.out().println("# " + grant);
        call.out().println(token.base64());
    }

    /**
     * Adds a grant that was signed by hand to the authority's list. An overlap or a failed write only causes a warning,
     * so that signing works on a read-only medium, and for ranges that hosts share.
     */
    private static void list(AuthorityDirectory directory, Grant grant, PrintStream err) {
        try {
            SettingsLock lock = directory.lock(err);
            try (lock) {
                GrantList list = directory.read();
                List<String> others = Granting.signedByHand(list, grant);
                directory.write(list);
                if (!others.isEmpty()) {
                    err.println("onlink: warning: this grant overlaps the grants of " + Problem.some(others));
                }
            }
        } catch (ExitException e) {
            err.println("onlink: warning: the grant is not listed, so 'onlink invite' may give out its subnets: "
                    + e.text());
        }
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

    /** Runs the reader. If the content is invalid, the error's message gets the file's name as a prefix. */
    private static <T> T parse(Path file, Reader<T> reader) throws IOException {
        try {
            return reader.read();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage(), e);
        }
    }
}
