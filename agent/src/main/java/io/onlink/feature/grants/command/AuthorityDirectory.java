package io.onlink.feature.grants.command;

import io.onlink.base.config.InputText;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.system.HostFiles;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.SettingsLock;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.status.Problem;
import io.onlink.feature.grants.Authority;
import io.onlink.feature.grants.AuthorityKey;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The directory of an authority: its key pair, and the list of what it has granted. Grants never expire, so only that
 * list knows which names and subnets are taken by hosts that are off or have not joined yet. A copy of the directory
 * lets any member invite.
 *
 * @param option what an advised command needs to find this directory: a space and the user's {@code --authority}, or
 *     nothing if the user has not named it
 */
public record AuthorityDirectory(Path path, String option) {
    public static final String PRIVATE_KEY = "authority.key";
    public static final String PUBLIC_KEY = "authority.pub";

    private static final String LIST = "grants";
    private static final String FORMAT = "# onlink grants 1";

    /** The file of the revoked and outdated grants. */
    private static final String ENDED = "ended";

    private static final String ENDED_FORMAT = "# onlink ended 1";

    /** The file with the last line of the mesh's settings that was issued with this key. */
    private static final String SETTINGS = "settings";

    private static final String SIGNED_SETTINGS = "settings-signed";
    private static final String SETTINGS_FORMAT = "# onlink settings 1";
    private static final int MAX_KEY_BYTES = 8192;
    private static final int MAX_LIST_BYTES = 16 << 20;

    public AuthorityDirectory(Path path) {
        this(path, "");
    }

    /** Returns the default directory, which is {@code authority} beside the settings file. */
    public static AuthorityDirectory usual(Invocation call) throws ExitException {
        return new AuthorityDirectory(new HostSettings(call).file().resolveSibling("authority"));
    }

    /**
     * Returns the directory that the option names, or else the {@link #usual} directory if this host trusts its key. So
     * a directory that is left from an earlier mesh is not found.
     */
    public static Optional<AuthorityDirectory> find(Invocation call, Option option) throws ExitException {
        String given = call.value(option, "");
        if (!given.isEmpty()) {
            return Optional.of(new AuthorityDirectory(Path.of(given), " --authority " + Problem.word(given)));
        }
        AuthorityDirectory usual = usual(call);
        Path trusted = usual.path.resolveSibling(PUBLIC_KEY);
        return usual.exists()
                        && Files.exists(trusted)
                        && HostFiles.read(trusted).contains(usual.publicKey().strip())
                ? Optional.of(usual)
                : Optional.empty();
    }

    /** Returns the error for a directory of an earlier mesh. Reusing it would make its old grants valid again. */
    public ExitException leftOver() {
        return ExitException.config(
                path + " belongs to an earlier mesh; move it away, or delete it if that mesh is gone");
    }

    public boolean exists() {
        return Files.exists(path.resolve(PRIVATE_KEY));
    }

    /** Creates the key pair. Only the caller's user can enter the directory. */
    public Authority create() throws IOException {
        Files.createDirectories(path, mode("rwx------"));
        for (String file : List.of(PRIVATE_KEY, PUBLIC_KEY)) {
            // Both files must be new, or the private and the public key would not match.
            if (Files.exists(path.resolve(file), LinkOption.NOFOLLOW_LINKS)) {
                throw new FileAlreadyExistsException(path.resolve(file).toString());
            }
        }
        AuthorityKey.Files files = AuthorityKey.generate();
        create(path.resolve(PRIVATE_KEY), "rw-------", files.privatePem());
        create(path.resolve(PUBLIC_KEY), "rw-r--r--", files.publicPem());
        return Authority.parse(files.publicPem());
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

    /** Reads the private key. Throws {@link IllegalArgumentException} if it is invalid or open to other users. */
    public AuthorityKey key() throws IOException {
        Path file = path.resolve(PRIVATE_KEY);
        if (!PosixFilePermissions.fromString("rwx------")
                .containsAll(Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS))) {
            throw new IllegalArgumentException(file + " is accessible to other users: chmod 600 " + file
                    + ", or create a new authority if it was read");
        }
        try {
            return AuthorityKey.parse(InputText.read(file, MAX_KEY_BYTES));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " " + e.getMessage(), e);
        }
    }

    /** Reads the private key like {@link #key}, but turns each failure into the error that ends a command. */
    public AuthorityKey usableKey() throws ExitException {
        try {
            return key();
        } catch (IOException e) {
            throw ExitException.config("--authority: " + path + " has no usable authority.key: " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether the list of grants exists here or can be created. A read-only medium may have only keys. */
    public boolean keepsList() {
        return Files.exists(path.resolve(LIST)) || Files.isWritable(path);
    }

    /** Returns a verifier with the directory's public key, or nothing if that file is missing or invalid. */
    Optional<Authority> verifier() {
        try {
            return Optional.of(Authority.parse(publicKey()));
        } catch (ExitException | IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    public String publicKey() throws ExitException {
        return HostFiles.read(path.resolve(PUBLIC_KEY));
    }

    /**
     * Signs the grant, and returns the content of a grant file. {@code signers} has the public keys that the mesh
     * trusts, in PEM. If it is present, the method fails unless those keys accept the grant.
     */
    public String sign(Grant grant, Optional<String> signers) throws ExitException {
        try {
            GrantToken token = key().sign(grant);
            if (signers.isPresent()
                    && Authority.parse(signers.get()).verify(token).grant() == null) {
                throw ExitException.config(path + " is not the authority of this mesh");
            }
            return token.base64() + "\n";
        } catch (IOException e) {
            throw ExitException.config(path + ": " + IoErrors.text(e));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(String.valueOf(e.getMessage()));
        }
    }

    /** Locks the list. Hold the lock from {@link #read} to {@link #write}, or two commands may grant one subnet. */
    public SettingsLock lock(PrintStream err) throws ExitException {
        return SettingsLock.take(path.resolve(LIST), SettingsLock.PATIENCE, err);
    }

    /** Reads the list. A restore or an interrupted write can leave a grant both valid and ended; it stays valid. */
    public GrantList read() throws ExitException {
        GrantList list = GrantList.empty();
        readLines(LIST, FORMAT, line -> list.valid.add(Holder.parse(line)));
        readLines(ENDED, ENDED_FORMAT, line -> {
            String[] words = line.strip().split("\\s+", 3);
            if (words.length != 3 || !words[0].matches("revoked|outdated")) {
                throw new IllegalArgumentException("a line does not have the form STATE MESH-KEYS GRANT");
            }
            Holder grant = Holder.parse(words[2]);
            if (words[0].equals("revoked")) {
                list.revoked.add(new GrantList.Revoked(grant, List.of(words[1].split(",", -1))));
            } else if (!list.valid.contains(grant)) {
                list.outdated.add(grant);
            }
        });
        return list;
    }

    /** Returns the last line of the mesh's settings that an agent has taken from this authority. */
    public <T> Optional<T> lastSettings(Function<String, T> parser) throws ExitException {
        return lastLine(SETTINGS, parser);
    }

    public void keepSettings(String line) throws ExitException {
        keepLine(SETTINGS, line);
    }

    /** Returns the last such line that this authority has signed, even if no agent has confirmed it. */
    public <T> Optional<T> lastSignedSettings(Function<String, T> parser) throws ExitException {
        return lastLine(SIGNED_SETTINGS, parser);
    }

    public void keepSignedSettings(String line) throws ExitException {
        keepLine(SIGNED_SETTINGS, line);
    }

    private <T> Optional<T> lastLine(String name, Function<String, T> parser) throws ExitException {
        List<T> lines = new ArrayList<>();
        readLines(name, SETTINGS_FORMAT, line -> lines.add(parser.apply(line.strip())));
        return lines.stream().findFirst();
    }

    private void keepLine(String name, String line) throws ExitException {
        if (Files.isWritable(path)) {
            writeLines(name, SETTINGS_FORMAT, List.of(line));
        }
    }

    private void readLines(String name, String format, Consumer<String> parser) throws ExitException {
        Path file = path.resolve(name);
        try {
            List<String> lines =
                    text(file, format).lines().filter(line -> !line.isBlank()).toList();
            if (lines.indexOf(format) != 0) {
                throw new IllegalArgumentException("it does not begin with '" + format + "'");
            }
            lines.stream().skip(1).forEach(parser);
        } catch (IOException | IllegalArgumentException e) {
            throw ExitException.config(
                    "cannot read " + file + ": " + e.getMessage() + "; correct it, or restore it from a backup");
        }
    }

    private static String text(Path file, String format) throws IOException {
        return Files.exists(file) ? InputText.read(file, MAX_LIST_BYTES) : format + "\n";
    }

    /** Stores the list in the files {@code ended} and {@code grants}. An unchanged file is not written. */
    public void write(GrantList list) throws ExitException {
        List<String> ended = new ArrayList<>();
        list.revoked.forEach(one -> ended.add("revoked " + String.join(",", one.meshKeys()) + " " + one.grant()));
        list.outdated.forEach(one -> ended.add("outdated - " + one));
        writeLines(ENDED, ENDED_FORMAT, ended);
        writeLines(LIST, FORMAT, list.valid);
    }

    private void writeLines(String name, String format, List<?> lines) throws ExitException {
        Path file = path.resolve(name);
        String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining("", format + "\n", ""));
        try {
            if (!text.equals(text(file, format))) {
                HostFiles.writeSecret(file, text);
            }
        } catch (IOException e) {
            throw ExitException.config("cannot read " + file + ": " + IoErrors.text(e));
        }
    }
}
