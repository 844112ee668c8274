package io.onlink.feature.names;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * What a name server says about the IPv4 addresses of a name (RFC 1035 section 4.1). Java's own lookups
 * cannot choose their server.
 *
 * @param code the response code, or -1 without a valid answer
 */
public record DnsAnswer(int code, List<Ip> addresses) {
    /** dnsmasq takes a query for a retry only after two seconds, and then asks its next server. */
    private static final int WAIT_MILLIS = 3000;

    /** This response code means success. */
    public static final int NO_ERROR = 0;

    private static final int NAME_ERROR = 3;
    private static final int TRUNCATED = 2;
    private static final int TYPE_A = 1;
    private static final int PORT = 53;
    private static final int MAX_BYTES = 512;

    /** The empty name is the root. */
    public static DnsAnswer ask(String server, String name, int tries) {
        ByteBuffer message = ByteBuffer.allocate(MAX_BYTES).put(HexFormat.of().parseHex("511401000001000000000000"));
        for (String label : name.isEmpty() ? new String[0] : name.split("\\.", -1)) {
            message.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        message.put(HexFormat.of().parseHex("0000010001"));
        byte[] query = Arrays.copyOf(message.array(), message.position());
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getByName(server), PORT);
            socket.setSoTimeout(WAIT_MILLIS);
            socket.send(new DatagramPacket(query, query.length));
            socket.receive(new DatagramPacket(message.array(), message.capacity()));
            if ((message.get(2) & TRUNCATED) != 0) {
                message = askByTcp(server, query);
            }
            return new DnsAnswer(message.get(3) & 0xf, addresses(message));
        } catch (IOException | UncheckedIOException | BufferUnderflowException e) {
            return tries > 1 ? ask(server, name, tries - 1) : new DnsAnswer(-1, List.of());
        }
    }

    /** Returns the answer, with its position at the end of the question (RFC 1035 section 4.2.2). */
    private static ByteBuffer askByTcp(String server, byte[] query) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(server, PORT), WAIT_MILLIS);
            socket.setSoTimeout(WAIT_MILLIS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Short.BYTES + query.length)
                            .putShort((short) query.length)
                            .put(query)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] answer = in.readNBytes(in.readUnsignedShort());
            if (answer.length < query.length) {
                throw new EOFException();
            }
            return ByteBuffer.wrap(answer).position(query.length);
        }
    }

    /** Returns whether the server has said which addresses the name has, or that the name does not exist. */
    public boolean isAnswer() {
        return code == NO_ERROR || code == NAME_ERROR;
    }

    /** The position is at the end of the question. dnsmasq writes each record's name as a pointer to it. */
    private static List<Ip> addresses(ByteBuffer message) {
        List<Ip> addresses = new ArrayList<>();
        for (int left = message.getShort(6);
                left > 0 && message.getShort() < 0 && message.getShort() == TYPE_A;
                left--) {
            long unusedClassTtlAndLength = message.getLong();
            addresses.add(new Ipv4(message.getInt()));
        }
        return addresses;
    }
}
