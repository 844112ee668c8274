package io.onlink.feature.grants.command.token;

import io.onlink.base.key.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A public SSH key as OpenSSH writes it: a type such as {@code ssh-ed25519}, and the key in Base64. */
record SshKey(String type, String base64) {
    private static final Pattern TEXT = Pattern.compile("((?:ssh|ecdsa)-[a-z0-9-]+) ([A-Za-z0-9+/=]+)(?:\\s|$)");

    /** Returns the key with which the text begins. */
    static Optional<SshKey> parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        return matcher.lookingAt() ? Optional.of(new SshKey(matcher.group(1), matcher.group(2))) : Optional.empty();
    }

    /** Returns a short ID for people: the first eight hex digits of the key's hash, the same on all hosts. */
    String id() {
        return HexFormat.of().formatHex(Sha256.of(base64.getBytes(StandardCharsets.UTF_8)), 0, 4);
    }

    @Override
    public String toString() {
        return type + " " + base64;
    }
}
