package io.onlink.cli.admin;

import io.onlink.base.config.Scope;
import io.onlink.base.config.Seed;
import io.onlink.base.config.Setting;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.mesh.grant.Grant;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.feature.grants.Authority;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * What a new host needs to join a mesh, as one line of text. It contains the mesh key. docs/internals/protocol.md has an example.
 *
 * <ul>
 *   <li>Commas separate the name of the format, the settings and the checksum. A setting is {@code KEY=VALUE}, as in the settings file.
 *   <li>{@code key-file}, {@code authority} and {@code grant} have the content of the file in base64. Each {@code allow} is in base64 too.
 *   <li>{@code sum} is the CRC-32 of everything before {@code ,sum=}, as eight hexadecimal digits. It also marks the end.
 *   <li>Readers ignore all characters outside the {@link #ALPHABET}, and everything before the name.
 * </ul>
 *
 * <p>After a rotation, with an authority or with public addresses, the {@link Extras} come first. Stored invitations
 * may have settings in that part too. A renewal has a grant that names a node key, but no {@code node-key}.
 *
 * <pre>
 * onlink-keys-1,retired=c9f1fea2,ask=198.51.100.2:5114,node-key=HEX,grant=BASE64,check=CRC-32,
 * </pre>
 *
 * @param settings such as {@code seed=172.16.165.33}; a list has one element for each value
 * @param files the contents of the files that {@link #FILES} name
 */
public record Invitation(List<String> settings, Map<Setting, String> files, Extras extras) {
    /** What every invitation begins with, followed by the number of its format. */
    public static final String START = "onlink-secret-invitation-";

    /** The settings whose files an invitation contains. */
    static final Set<Setting> FILES = EnumSet.of(Setting.KEY_FILE, Setting.AUTHORITY, Setting.GRANT);

    private static final String FORMAT = "1";
    private static final String SUM = ",sum=";
    private static final int SUM_DIGITS = 8;

    /** All other characters are ignored: copying adds line breaks, indentation, quotes and byte-order marks. */
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=.,:_-";

    /** The input that is searched for an invitation. One with a grant and four authority keys has about 2,000 bytes. */
    private static final int MAX_BYTES = 64 * 1024;

    private static final String EXTRAS = "onlink-keys-1";
    private static final String CHECK = ",check=";

    /**
     * The optional part before the invitation proper.
     *
     * @param retired the fingerprints of the mesh's earlier keys
     * @param witnesses members that tell the new host whether it is behind NAT, as {@code ADDRESS:PORT}
     * @param nodeKey for the new host
     * @param grant the content of a grant file that names this key, or empty
     */
    public record Extras(List<String> retired, List<String> witnesses, Optional<NodeKeyPair> nodeKey, String grant) {
        static final Extras NONE = new Extras(List.of(), List.of(), Optional.empty(), "");

        private String text() {
            StringBuilder text = new StringBuilder(EXTRAS);
            retired.forEach(key -> text.append(",retired=").append(key));
            witnesses.forEach(member -> text.append(",ask=").append(member));
            nodeKey.ifPresent(key -> text.append(",node-key=")
                    .append(key.text())
                    .append(",grant=")
                    .append(grant.strip()));
            return equals(NONE) ? "" : text + CHECK + sum(text.toString()) + ",";
        }

        /** The part without its checksum; empty if there is none. */
        private static String checked(String before) {
            if (!before.contains(CHECK)) {
                return "";
            }
            String text = before.substring(Math.max(0, before.indexOf(EXTRAS)), before.lastIndexOf(CHECK));
            if (!before.endsWith(CHECK + sum(text) + ",")) {
                throw new IllegalArgumentException("the invitation was damaged on its way; copy it again");
            }
            return text;
        }

        private static Extras parse(String before) {
            String text = checked(before);
            return new Extras(
                    values(text, "retired=").toList(),
                    values(text, "ask=").toList(),
                    values(text, "node-key=").map(NodeKeyPair::parse).findFirst(),
                    values(text, "grant=")
                            .map(grant -> grant + "\n")
                            .findFirst()
                            .orElse(""));
        }

        private static Stream<String> values(String text, String start) {
            return Stream.of(text.split(",", -1))
                    .filter(part -> part.startsWith(start))
                    .map(part -> part.substring(start.length()));
        }
    }

    public Invitation(List<String> settings, Map<Setting, String> files) {
        this(settings, files, Extras.NONE);
    }

    public List<String> values(Setting setting) {
        return Extras.values(String.join(",", settings), setting.key() + "=").toList();
    }

    /** Throws {@link IllegalArgumentException} if one is invalid. */
    public List<Seed> seeds() {
        return values(Setting.SEED).stream().map(Seed::parse).toList();
    }

    /** The content of the grant file for the new host. */
    public Optional<String> grant() {
        return Optional.of(extras.grant)
                .filter(text -> !text.isEmpty())
                .or(() -> Optional.ofNullable(files.get(Setting.GRANT)));
    }

    /** Whether its grant is for the node key that a member has already. */
    public boolean isRenewal() {
        return extras.nodeKey.isEmpty()
                && grant().filter(text -> GrantToken.parse(text).namesKey()).isPresent();
    }

    /** Its grant, if its own authority has signed that. */
    public Optional<Grant> verified() {
        return content(Setting.AUTHORITY)
                .flatMap(signers -> grant().map(text ->
                        Authority.parse(signers).verify(GrantToken.parse(text)).grant()));
    }

    /** The content of one of {@link #FILES}. */
    public Optional<String> content(Setting file) {
        return file == Setting.GRANT ? grant() : Optional.ofNullable(files.get(file));
    }

    public Invitation {
        settings = List.copyOf(settings);
        files = Map.copyOf(files);
    }

    /** The invitation as one line. */
    public String text() {
        StringBuilder text = new StringBuilder(START + FORMAT);
        settings.stream()
                .map(setting -> recode(setting, Base64.getEncoder()::encode))
                .forEach(setting -> text.append(',').append(setting));
        new TreeMap<>(files)
                .forEach((setting, content) -> text.append(',')
                        .append(setting.key())
                        .append('=')
                        .append(Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8))));
        return extras.text() + text + SUM + sum(text.toString());
    }

    /**
     * Reads up to the end of the invitation, so that nothing else is needed after it is pasted at a prompt.
     *
     * @throws IllegalArgumentException with a message for people that does not repeat the text
     */
    public static Invitation read(InputStream in) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int count = 0; count < MAX_BYTES && !endsWithSum(text); count++) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            if (ALPHABET.indexOf(next) >= 0) {
                text.append((char) next);
            }
        }
        return parse(text.toString());
    }

    private static boolean endsWithSum(CharSequence text) {
        int start = text.length() - SUM.length() - SUM_DIGITS;
        return start >= 0 && SUM.contentEquals(text.subSequence(start, start + SUM.length()));
    }

    private static Invitation parse(String given) {
        int start = given.indexOf(START);
        if (start < 0) {
            throw new IllegalArgumentException(
                    (given.isEmpty() ? "there is no input" : "the input is not an invitation")
                            + "; 'onlink invite' on a host of the mesh prints one");
        }
        String text = given.substring(start);
        String format = text.substring(START.length()).replaceFirst("[^0-9].*", "");
        if (text.length() > START.length() + format.length() && !format.equals(FORMAT)) {
            throw new IllegalArgumentException("the invitation has format " + format + ", but this version reads only "
                    + FORMAT + "; install the same version of Onlink on both hosts");
        }
        if (!endsWithSum(text)) {
            throw new IllegalArgumentException("the invitation is incomplete: its end is missing; copy all of it");
        }
        int end = text.length() - SUM.length() - SUM_DIGITS;
        if (!text.endsWith(sum(text.substring(0, end)))) {
            throw new IllegalArgumentException("the invitation was damaged on its way; copy it again");
        }
        List<String> settings = new ArrayList<>();
        Map<Setting, String> files = new EnumMap<>(Setting.class);
        for (String part :
                text.substring(START.length() + FORMAT.length() + 1, end).split(",", -1)) {
            Optional<Setting> file = file(part);
            if (file.isPresent()) {
                byte[] content = Base64.getDecoder().decode(part.substring(part.indexOf('=') + 1));
                files.put(file.get(), new String(content, StandardCharsets.UTF_8));
            } else {
                settings.add(recode(part, Base64.getDecoder()::decode));
            }
        }
        Extras extras = Extras.parse(given.substring(0, start));
        Stream.of(Extras.checked(given.substring(0, start)).split(",", -1))
                .filter(Invitation::isSetting)
                .map(setting -> recode(setting, Base64.getDecoder()::decode))
                .forEach(settings::add);
        return new Invitation(settings, files, extras);
    }

    /** Rules travel in base64, because readers ignore the characters * and @. */
    private static String recode(String setting, UnaryOperator<byte[]> coding) {
        String key = setting.substring(0, setting.indexOf('=') + 1);
        return Stream.of(Setting.ALLOW, Setting.SERVICE_HOSTS).anyMatch(rules -> key.equals(rules.key() + "="))
                ? key
                        + new String(
                                coding.apply(setting.substring(key.length()).getBytes(StandardCharsets.UTF_8)),
                                StandardCharsets.UTF_8)
                : setting;
    }

    /** Whether a field of the {@link Extras} is a setting that invitations pass on. */
    private static boolean isSetting(String field) {
        return Scope.INVITED.settings().anyMatch(setting -> field.startsWith(setting.key() + "="));
    }

    /** The setting among {@link #FILES} that {@code KEY=VALUE} sets. */
    static Optional<Setting> file(String setting) {
        return FILES.stream()
                .filter(file -> setting.startsWith(file.key() + "="))
                .findFirst();
    }

    private static String sum(String text) {
        CRC32 sum = new CRC32();
        sum.update(text.getBytes(StandardCharsets.US_ASCII));
        return String.format("%08x", sum.getValue());
    }

    /** Does not contain the key. */
    @Override
    public String toString() {
        return "invitation " + settings;
    }
}
