package io.onlink.linux.rtnetlink;

import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.Uapi;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/** The MAC address of a bridge. Unless it was set, it is the lowest one of the ports, and changes with them. */
public final class BridgeAddress {
    private static final int IFINFOMSG_BYTES = 16;

    private BridgeAddress() {}

    /** Makes the present address permanent. Does nothing if the bridge does not exist. */
    public static void pin(String bridge) throws KernelException {
        try (NetlinkConnection connection = NetlinkConnection.open()) {
            LinkMessage.request(connection.request(), bridge);
            NetlinkConnection.Answer<byte[]> found = connection.ask(message -> {
                AttributeReader attributes = message.attributes(IFINFOMSG_BYTES);
                return attributes.find(Uapi.IFLA_ADDRESS) ? attributes.bytes() : null;
            });
            for (byte[] address : found.values()) {
                connection
                        .request()
                        .start(Uapi.RTM_NEWLINK, 0)
                        .u32(0)
                        .u32(0)
                        .u32(0)
                        .u32(0)
                        .text(Uapi.IFLA_IFNAME, bridge)
                        .bytes(Uapi.IFLA_ADDRESS, usable(address));
                connection.ask(message -> null).orThrow("set the MAC address of " + bridge);
            }
        }
    }

    /** After its last port has gone, a bridge has only zeros, which cannot be set. It gets a local unicast address. */
    private static byte[] usable(byte[] address) {
        if (Arrays.equals(address, new byte[address.length])) {
            ThreadLocalRandom.current().nextBytes(address);
            address[0] = 0x02;
        }
        return address;
    }
}
