package io.onlink.feature.access;

import static io.onlink.linux.nft.NftExpression.payload;
import static io.onlink.linux.nft.NftExpression.register;

import io.onlink.base.config.AccessRule.Ports;
import io.onlink.base.config.AccessRule.Protocol;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Ip;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.nft.NftElement;
import io.onlink.linux.nft.NftExpression;
import io.onlink.linux.nft.NftMatch;
import io.onlink.linux.nft.NftReader;
import io.onlink.linux.nft.NftSet;
import io.onlink.linux.nft.NftUapi;
import io.onlink.linux.nft.OwnedTable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The flows that no rule has allowed within the last ten minutes. The kernel keeps them in sets of the table {@code inet onlink-access}.
 *
 * @param packets the number of packets of each flow, since it has entered the log
 * @param full whether further flows may be missing
 */
public record DenialLog(Map<Flow, Long> packets, boolean full) {
    /** Creates a log in which each flow has one packet. */
    public DenialLog(List<Flow> flows, boolean full) {
        this(flows.stream().collect(Collectors.toMap(flow -> flow, flow -> 1L, Long::sum)), full);
    }

    /** Returns the flows in no order. */
    public List<Flow> flows() {
        return List.copyOf(packets.keySet());
    }

    /** The sets of the log. Only TCP and UDP have ports. */
    enum Part {
        PORTS4(Family.IPV4, true, NftSet.Key.FLOW4_AND_PORT),
        PORTS6(Family.IPV6, true, NftSet.Key.FLOW6_AND_PORT),
        OTHER4(Family.IPV4, false, NftSet.Key.FLOW4),
        OTHER6(Family.IPV6, false, NftSet.Key.FLOW6);

        final Family family;
        final boolean hasPort;
        private final NftSet.Key key;
        private final int addressBytes;

        Part(Family family, boolean hasPort, NftSet.Key key) {
            this.family = family;
            this.hasPort = hasPort;
            this.key = key;
            this.addressBytes = family.bits() / Byte.SIZE;
        }

        NftSet set() {
            return new NftSet("denied-" + name().toLowerCase(Locale.ROOT), NftSet.Kind.LOG, key);
        }

        /** Adds the flow of each packet that matches. The rule ends there if the set is full, so it can have no verdict. */
        NftMatch add(NftMatch packets) {
            NftMatch flow = packets.then(
                    NftMatch.source(family, 0),
                    payload(
                            NftUapi.NFT_PAYLOAD_NETWORK_HEADER,
                            family.headerBytes() - addressBytes,
                            addressBytes,
                            register(addressBytes)),
                    NftExpression.loadMeta(NftUapi.NFT_META_L4PROTO, register(2 * addressBytes)));
            NftExpression port =
                    payload(NftUapi.NFT_PAYLOAD_TRANSPORT_HEADER, Short.BYTES, Short.BYTES, register(portAt()));
            return (hasPort ? flow.then(port) : flow).then(NftExpression.addToSet(set().name()));
        }

        private int portAt() {
            return 2 * addressBytes + Integer.BYTES;
        }

        private Flow flow(NftElement element) {
            byte[] bytes = Arrays.copyOf(HexFormat.of().parseHex(element.key()), portAt() + Short.BYTES);
            int port = ByteBuffer.wrap(bytes).getChar(portAt());
            Protocol protocol = Stream.of(Protocol.TCP, Protocol.UDP, Protocol.ICMP)
                    .filter(one -> AccessLayout.number(one, family) == bytes[2 * addressBytes])
                    .findAny()
                    .orElse(Protocol.ALL);
            return new Flow(
                    Ip.of(Arrays.copyOf(bytes, addressBytes)),
                    Ip.of(Arrays.copyOfRange(bytes, addressBytes, 2 * addressBytes)),
                    Ports.of(protocol, port));
        }
    }

    /** Reads the log in the calling thread's network namespace. It is empty without the table. */
    public static DenialLog read() throws KernelException {
        try (NetlinkConnection connection = OwnedTable.connect()) {
            NftReader reader = AccessTable.reader(connection);
            Map<Flow, Long> flows = new HashMap<>();
            boolean full = false;
            for (Part part : Part.values()) {
                List<NftElement> elements = reader.elements(part.set().name());
                full |= elements.size() >= NftSet.MAX_DYNAMIC;
                elements.forEach(element -> flows.merge(part.flow(element), Math.max(1, element.packets()), Long::sum));
            }
            // No service has the port 0, and no rule can name it.
            flows.keySet()
                    .removeIf(flow -> flow.port().hasNumbers() && flow.port().first() == 0);
            return new DenialLog(flows, full);
        }
    }
}
