package io.onlink.base.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * Reads text as editors, word processors, wikis and templates write it. All files and settings that people write pass
 * through here, so that the parsers see plain text only.
 */
public final class InputText {
    /** Takes the place of bytes that are not UTF-8. Harmless in a comment, refused in a value. */
    public static final char UNREADABLE = '\ufffd';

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

    private static final String RESAVE = "; save it as UTF-8, and retype any garbled lines";

    private InputText() {}

    /**
     * Reads a file that a user has saved for Onlink, as {@link #decode} describes.
     *
     * @throws IllegalArgumentException as {@link #bytes} and {@link #decode} do
     */
    public static String read(Path file, int maxBytes) throws IOException {
        return decode(bytes(file, maxBytes));
    }

    /**
     * Reads the bytes of a file.
     *
     * @throws IllegalArgumentException if it is longer, with a message that continues the file name
     */
    public static byte[] bytes(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IllegalArgumentException("is longer than " + maxBytes + " bytes");
            }
            return bytes;
        }
    }

    /** Works like {@link #verbatim}, but drops invisible characters, and makes all spaces plain ones. */
    public static String decode(byte[] bytes) {
        return plain(verbatim(bytes));
    }

    /**
     * Decodes UTF-8, or the encoding that a byte-order mark names. Malformed bytes become {@link #UNREADABLE}.
     *
     * @throws IllegalArgumentException if the text has another encoding in whole or in part, with a message that
     *     continues the file name
     */
    public static String verbatim(byte[] bytes) {
        String text = new String(bytes, charset(bytes));
        // UTF-16 that is read as UTF-8 has zero bytes. UTF-8 that is read as UTF-16 loses its last line feed.
        int zero = text.indexOf(0);
        if (zero >= 0) {
            throw new IllegalArgumentException("has a zero byte in line "
                    + text.substring(0, zero + 1).lines().count()
                    + ", so it mixes UTF-8 and UTF-16, is UTF-16 without a byte-order mark, or is not text" + RESAVE);
        } else if (bytes.length > 0 && bytes[bytes.length - 1] == '\n' && !text.endsWith("\n")) {
            throw new IllegalArgumentException(
                    "mixes UTF-8 and UTF-16 (UTF-8 in line " + text.lines().count() + ")" + RESAVE);
        }
        return text;
    }

    /** The library only names the encoding here, because its own decoder stops at a stray byte in a comment. */
    static Charset charset(byte[] bytes) {
        try (YamlUnicodeReader reader = new YamlUnicodeReader(new ByteArrayInputStream(bytes))) {
            // An empty read makes it look at the byte-order mark.
            var unused = reader.read(new char[0]);
            return reader.getEncoding();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
