package io.onlink.base.config;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads text as editors, word processors, wikis and templates write it. All files and settings that people write pass
 * through here, so that the parsers see plain text only.
 */
public final class InputText {
    /** Takes the place of bytes that are not UTF-8. Harmless in a comment, refused in a value. */
    static final char UNREADABLE = '\ufffd';

    private static final String QUOTES = "\"'`\u2018\u2019\u201a\u201b\u201c\u201d\u201e\u201f\u00ab\u00bb\uff02";

    /** Zero-width characters, direction marks and byte-order marks. */
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");

    /** No-break, thin and full-width spaces. */
    private static final Pattern SPACE = Pattern.compile("\\p{Zs}");

    /** Systemd and Docker read a comment behind a variable as part of its value. */
    private static final Pattern COMMENT = Pattern.compile("\\s#.*");

    private static final Pattern SEPARATOR = Pattern.compile("[,;\\s" + QUOTES + "]+");

    /** Word processors replace two hyphens by a dash. */
    private static final Pattern DASHES = Pattern.compile("^-?[\u2010-\u2015\u2212]-?");

    private InputText() {}

    /**
     * Reads a text file.
     *
     * @throws IllegalArgumentException if it is longer, with a message that continues the file name
     */
    public static String read(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IllegalArgumentException("is longer than " + maxBytes + " bytes");
            }
            return decode(bytes);
        }
    }

    /** Decodes UTF-8 or UTF-16, with or without a byte-order mark. All spaces become plain ones. */
    public static String decode(byte[] bytes) {
        return plain(new String(bytes, charset(bytes)));
    }

    /** A setting starts with an ASCII character, so a zero among the first two bytes shows the byte order of UTF-16. */
    public static Charset charset(byte[] bytes) {
        int first = bytes.length < 2 ? 0 : ((bytes[0] & 0xff) << 8) | (bytes[1] & 0xff);
        if (first == 0xfffe || (first != 0 && (first & 0xff) == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        return first == 0xfeff || (first != 0 && first < 0x100) ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    static String plain(String text) {
        // Most text is ASCII and needs no change.
        return text.chars().allMatch(c -> c < 0x80)
                ? text
                : SPACE.matcher(INVISIBLE.matcher(text).replaceAll("")).replaceAll(" ");
    }

    /** A value without spaces, quotes and comments around it. */
    public static String value(String text) {
        String value = COMMENT.matcher(plain(text)).replaceAll("").strip();
        while (value.length() > 1 && isQuote(value, 0) && isQuote(value, value.length() - 1)) {
            value = value.substring(1, value.length() - 1).strip();
        }
        return value;
    }

    private static boolean isQuote(String text, int at) {
        return QUOTES.indexOf(text.charAt(at)) >= 0;
    }

    /**
     * The values of a list, separated by commas, semicolons, spaces or lines. Brackets around the list and quotes are
     * removed: Jinja writes {@code ['a', 'b']} and Go {@code [a b]}.
     */
    public static List<String> values(String text) {
        String list = value(text);
        if (list.startsWith("[") && list.indexOf(']') == list.length() - 1) {
            list = list.substring(1, list.length() - 1);
        }
        return SEPARATOR.splitAsStream(list).filter(value -> !value.isEmpty()).toList();
    }

    /** Command-line arguments, also split at no-break spaces, which the shell keeps. A dash becomes two hyphens. */
    public static List<String> arguments(String... arguments) {
        return Arrays.stream(arguments)
                .flatMap(argument -> argument.chars().allMatch(c -> c < 0x80)
                        ? Stream.of(argument)
                        : Arrays.stream(argument.split("[\u00a0\u202f]", -1)).filter(part -> !part.isEmpty()))
                .map(argument -> DASHES.matcher(argument).replaceFirst("--"))
                .toList();
    }
}
