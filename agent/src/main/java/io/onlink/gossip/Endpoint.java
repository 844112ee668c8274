package io.onlink.gossip;

import io.atomix.utils.net.Address;
import io.onlink.gossip.swim.Contact;
import io.onlink.inet.Ipv4;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * The gossip address of an agent, and its boot id.
 *
 * <p>A restarted agent has the same address as before. Only the boot id tells whether a message is for the current run.
 *
 * @param boot the agent's boot id, or 0 for any agent at that address
 */
record Endpoint(Ipv4 ip, int port, long boot) {
    static Endpoint of(Contact contact) {
        return new Endpoint(contact.ip(), contact.port(), contact.boot());
    }

    Contact contact() {
        return new Contact(ip, port, boot);
    }

    /** The form for Atomix, with the boot id in the host name: {@code 172.16.165.33~00c0ffee00c0ffee}. */
    Address address() {
        return Address.from(boot == 0 ? ip.toString() : ip + "~" + bootText(boot), port);
    }

    /** The sender of a packet, which has an IPv4 address. */
    static Endpoint of(InetSocketAddress from, long boot) {
        byte[] octets = from.getAddress().getAddress();
        return new Endpoint(new Ipv4(ByteBuffer.wrap(octets).getInt()), from.getPort(), boot);
    }

    /** A boot id as text: {@code 00c0ffee00c0ffee}. */
    static String bootText(long boot) {
        return HexFormat.of().toHexDigits(boot);
    }

    /** The same address, for any agent there. */
    Endpoint anyBoot() {
        return new Endpoint(ip, port, 0);
    }

    InetSocketAddress socket() {
        return socket(ip, port);
    }

    /** A socket address, created without a DNS lookup. */
    static InetSocketAddress socket(Ipv4 ip, int port) {
        int bits = ip.bits();
        byte[] octets = {(byte) (bits >>> 24), (byte) (bits >>> 16), (byte) (bits >>> 8), (byte) bits};
        try {
            return new InetSocketAddress(InetAddress.getByAddress(octets), port);
        } catch (UnknownHostException e) {
            throw new AssertionError("four octets are an address", e);
        }
    }
}
