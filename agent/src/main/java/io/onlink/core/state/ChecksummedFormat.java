package io.onlink.core.state;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/** A file format that detects damage: one line with the format's name, the content, and a CRC-32C of both. */
final class ChecksummedFormat {
    private ChecksummedFormat() {}

    /** Returns how many bytes a file has besides its content: the line with the format's name, and the checksum. */
    static int overhead(String format) {
        return format.length() + 1 + Integer.BYTES;
    }

    /** Returns a whole file: format name, content and checksum. {@code content} must write {@code length} bytes. */
    static byte[] encode(String format, int length, Consumer<ByteBuffer> content) {
        byte[] bytes = new byte[overhead(format) + length];
        ByteBuffer buffer = ByteBuffer.wrap(bytes).put(head(format));
        content.accept(buffer);
        buffer.putInt(sum(bytes, buffer.position()));
        return bytes;
    }

    /**
     * Checks the format name and the checksum of a file's bytes, and returns the content between them.
     *
     * @throws IllegalArgumentException if the file has another format or is damaged
     */
    static ByteBuffer decode(String format, byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        for (byte expected : head(format)) {
            if (!buffer.hasRemaining() || buffer.get() != expected) {
                throw new IllegalArgumentException("it is not an '" + format + "' file");
            }
        }
        int end = bytes.length - Integer.BYTES;
        if (end < buffer.position() || buffer.getInt(end) != sum(bytes, end)) {
            throw new IllegalArgumentException("it is damaged: the checksum is wrong");
        }
        return buffer.limit(end);
    }

    private static byte[] head(String format) {
        return (format + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    private static int sum(byte[] bytes, int length) {
        CRC32C sum = new CRC32C();
        sum.update(bytes, 0, length);
        return (int) sum.getValue();
    }
}
