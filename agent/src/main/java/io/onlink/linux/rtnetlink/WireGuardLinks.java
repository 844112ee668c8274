package io.onlink.linux.rtnetlink;

import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.WireGuardKey;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Device;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.UdpEndpoint;
import io.onlink.linux.model.WireGuardPeer;
import io.onlink.linux.model.WireGuardState;
import io.onlink.linux.netlink.AttributeReader;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkError;
import io.onlink.linux.netlink.NetlinkException;
import io.onlink.linux.netlink.Uapi;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The keys, ports and peers of WireGuard links: generic netlink, {@code include/uapi/linux/wireguard.h}. */
final class WireGuardLinks implements AutoCloseable {
    private static final int WG_CMD_GET_DEVICE = 0;
    private static final int WG_CMD_SET_DEVICE = 1;
    private static final int WGDEVICE_A_IFNAME = 2;
    private static final int WGDEVICE_A_PRIVATE_KEY = 3;
    private static final int WGDEVICE_A_PUBLIC_KEY = 4;
    private static final int WGDEVICE_A_LISTEN_PORT = 6;
    private static final int WGDEVICE_A_PEERS = 8;
    private static final int WGPEER_A_PUBLIC_KEY = 1;
    private static final int WGPEER_A_FLAGS = 3;
    private static final int WGPEER_A_ENDPOINT = 4;
    private static final int WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL = 5;
    private static final int WGPEER_A_RX_BYTES = 7;
    private static final int WGPEER_A_ALLOWEDIPS = 9;
    private static final int WGPEER_F_REMOVE_ME = 1;
    private static final int WGPEER_F_REPLACE_ALLOWEDIPS = 2;
    private static final int WGALLOWEDIP_A_FAMILY = 1;
    private static final int WGALLOWEDIP_A_IPADDR = 2;
    private static final int WGALLOWEDIP_A_CIDR_MASK = 3;

    /** {@code sizeof(struct sockaddr_in)}. */
    private static final int SOCKADDR_BYTES = 16;

    /** Prefixes in one message. Each has up to 40 bytes, and the connection's buffer has 8 KiB. */
    private static final int PREFIXES_PER_MESSAGE = 128;

    /** Null until it is needed: the question for the family loads the module. */
    private @Nullable GenericFamily family;

    static boolean handles(Change change) {
        return change instanceof Change.SetWireGuard
                || change instanceof Change.SetWireGuardPeer
                || change instanceof Change.SetWireGuardEndpoint
                || change instanceof Change.DeleteWireGuardPeer;
    }

    /** Whether the kernel has WireGuard. Loads its module. */
    boolean isAvailable() {
        family = family == null ? GenericFamily.open(Device.WIREGUARD) : family;
        return family != null;
    }

    /** Nothing is known of a link that has just been deleted, or without CAP_NET_ADMIN. */
    WireGuardState read(String link) throws KernelException {
        if (!isAvailable()) {
            return WireGuardState.NONE;
        }
        GenericFamily open = Objects.requireNonNull(family);
        open.start(open.connection().request(), WG_CMD_GET_DEVICE, Uapi.NLM_F_DUMP)
                .text(WGDEVICE_A_IFNAME, link);
        List<WireGuardState> parts = open.connection()
                .dump(open.id(), WireGuardLinks::decode)
                .orThrow("read the WireGuard link " + link, Errno.ENODEV, Errno.EPERM);
        // A peer with many prefixes continues in the next message.
        Map<WireGuardKey, WireGuardPeer> peers = new LinkedHashMap<>();
        parts.forEach(part -> part.peers()
                .forEach(peer -> peers.computeIfAbsent(
                                peer.key(),
                                key -> new WireGuardPeer(key, peer.endpoint(), new HashSet<>(), peer.keepalive()))
                        .allowed()
                        .addAll(peer.allowed())));
        Map<WireGuardKey, Long> received = new HashMap<>();
        parts.forEach(part -> received.putAll(part.received()));
        return parts.isEmpty()
                ? WireGuardState.NONE
                : new WireGuardState(parts.get(0).key(), parts.get(0).port(), List.copyOf(peers.values()), received);
    }

    private static WireGuardState decode(MessageReader message) throws NetlinkException {
        AttributeReader device = message.attributes(GenericFamily.HEADER_BYTES);
        Optional<WireGuardKey> key =
                device.find(WGDEVICE_A_PUBLIC_KEY) ? Optional.of(WireGuardKey.of(device.bytes())) : Optional.empty();
        int port = device.find(WGDEVICE_A_LISTEN_PORT) ? device.u16At(0) : 0;
        List<WireGuardPeer> peers = new ArrayList<>();
        Map<WireGuardKey, Long> received = new HashMap<>();
        for (AttributeReader list = device.findNest(WGDEVICE_A_PEERS); list.next(); ) {
            AttributeReader peer = list.nest();
            if (peer.find(WGPEER_A_PUBLIC_KEY)) {
                WireGuardKey theirs = WireGuardKey.of(peer.bytes());
                if (peer.find(WGPEER_A_RX_BYTES)) {
                    received.put(theirs, peer.u64At(0));
                }
                peers.add(new WireGuardPeer(
                        theirs,
                        endpoint(peer),
                        allowed(peer),
                        peer.find(WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL) ? peer.u16At(0) : 0));
            }
        }
        return new WireGuardState(key, port, peers, received);
    }

    /** Empty also for an IPv6 address. */
    private static Optional<UdpEndpoint> endpoint(AttributeReader peer) throws NetlinkException {
        int port = peer.find(WGPEER_A_ENDPOINT) && peer.u16At(0) == Uapi.AF_INET ? peer.be32At(0) & 0xffff : 0;
        return port == 0 ? Optional.empty() : Optional.of(new UdpEndpoint(new Ipv4(peer.be32At(Integer.BYTES)), port));
    }

    private static Set<Prefix> allowed(AttributeReader peer) throws NetlinkException {
        Set<Prefix> allowed = new HashSet<>();
        for (AttributeReader list = peer.findNest(WGPEER_A_ALLOWEDIPS); list.next(); ) {
            AttributeReader prefix = list.nest();
            int length = prefix.find(WGALLOWEDIP_A_CIDR_MASK) ? prefix.u8() : 0;
            if (prefix.find(WGALLOWEDIP_A_IPADDR)) {
                allowed.add(Prefix.of(prefix.address(prefix.isIpv4() ? Family.IPV4 : Family.IPV6), length));
            }
        }
        return allowed;
    }

    /** Makes a change that {@link #handles} accepts. */
    Optional<Failure> apply(Change change) throws KernelException {
        NetlinkError error = null;
        if (!isAvailable()) {
            error = new NetlinkError(Errno.EOPNOTSUPP, "run 'modprobe wireguard'");
        } else if (change instanceof Change.SetWireGuard set) {
            error = setDevice(
                    set.link(),
                    device -> device.bytes(
                                    WGDEVICE_A_PRIVATE_KEY,
                                    set.settings().keys().secret())
                            .u16(WGDEVICE_A_LISTEN_PORT, set.settings().port()));
        } else if (change instanceof Change.SetWireGuardPeer set) {
            error = write(set);
        } else if (change instanceof Change.SetWireGuardEndpoint set) {
            error = setPeer(set.link(), set.key(), peer -> writeEndpoint(peer, set.endpoint()));
        } else if (change instanceof Change.DeleteWireGuardPeer delete) {
            error = setPeer(delete.link(), delete.key(), peer -> peer.u32(WGPEER_A_FLAGS, WGPEER_F_REMOVE_ME));
        }
        return Optional.ofNullable(error).map(why -> why.toFailure(change));
    }

    private @Nullable NetlinkError write(Change.SetWireGuardPeer set) throws KernelException {
        List<Prefix> all = List.copyOf(set.peer().allowed());
        NetlinkError error = null;
        for (int from = 0; from < all.size() && error == null; from += PREFIXES_PER_MESSAGE) {
            List<Prefix> part = all.subList(from, Math.min(all.size(), from + PREFIXES_PER_MESSAGE));
            int flags = from == 0 && set.replace() ? WGPEER_F_REPLACE_ALLOWEDIPS : 0;
            error = setPeer(set.link(), set.peer().key(), peer -> {
                set.peer().endpoint().ifPresent(endpoint -> writeEndpoint(peer, endpoint));
                peer.u32(WGPEER_A_FLAGS, flags)
                        .u16(WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL, set.peer().keepalive())
                        .nest(WGPEER_A_ALLOWEDIPS, list -> part.forEach(prefix -> writePrefix(list, prefix)));
            });
        }
        return error;
    }

    private static void writePrefix(MessageWriter list, Prefix prefix) {
        list.nest(
                0,
                one -> one.u16(WGALLOWEDIP_A_FAMILY, Uapi.af(prefix.family()))
                        .address(WGALLOWEDIP_A_IPADDR, prefix.base())
                        .u8(WGALLOWEDIP_A_CIDR_MASK, prefix.length()));
    }

    private static void writeEndpoint(MessageWriter peer, UdpEndpoint endpoint) {
        peer.bytes(
                WGPEER_A_ENDPOINT,
                ByteBuffer.allocate(SOCKADDR_BYTES)
                        .order(ByteOrder.nativeOrder())
                        .putShort((short) Uapi.AF_INET)
                        .order(ByteOrder.BIG_ENDIAN)
                        .putShort((short) endpoint.port())
                        .putInt(endpoint.address().bits())
                        .array());
    }

    private @Nullable NetlinkError setPeer(String link, WireGuardKey key, Consumer<MessageWriter> attributes)
            throws KernelException {
        return setDevice(
                link,
                device -> device.nest(
                        WGDEVICE_A_PEERS,
                        peers -> peers.nest(
                                0, peer -> attributes.accept(peer.bytes(WGPEER_A_PUBLIC_KEY, key.bytes())))));
    }

    private @Nullable NetlinkError setDevice(String link, Consumer<MessageWriter> attributes) throws KernelException {
        GenericFamily open = Objects.requireNonNull(family);
        attributes.accept(
                open.start(open.connection().request(), WG_CMD_SET_DEVICE, 0).text(WGDEVICE_A_IFNAME, link));
        return open.connection().execute(message -> null).get(0);
    }

    @Override
    public void close() {
        if (family != null) {
            family.connection().close();
        }
    }
}
