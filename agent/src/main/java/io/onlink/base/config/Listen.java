package io.onlink.base.config;

import io.onlink.base.inet.Ipv4;
import java.util.Optional;

/**
 * A TCP address to listen on.
 *
 * @param address an address of this host, or 0.0.0.0 for all of them; empty for the node IP
 * @param port 1 to 65535
 */
public record Listen(Optional<Ipv4> address, int port) {
    private static final String NODE_IP = "node-ip";

    /** What {@code --metrics} sets. */
    public static final Listen METRICS = new Listen(Optional.empty(), 5115);

    static Listen parse(String given) {
        String text = ValueParser.hostAndPort(given);
        int colon = text.lastIndexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException(
                    "'" + text + "' is neither address:port, such as 127.0.0.1:5115 or node-ip:5115, nor auto or off");
        }
        if (colon == 0) {
            throw new IllegalArgumentException("'" + text + "' has no address; 0.0.0.0" + text + " is every address");
        }
        String host = text.substring(0, colon);
        return new Listen(
                host.equalsIgnoreCase(NODE_IP) ? Optional.empty() : Optional.of(ValueParser.listenAddress(host)),
                ValueParser.port(text.substring(colon + 1)));
    }

    /** The address on a host with this node IP. */
    public Ipv4 on(Ipv4 nodeIp) {
        return address.orElse(nodeIp);
    }

    @Override
    public String toString() {
        return address.map(Ipv4::toString).orElse(NODE_IP) + ":" + port;
    }
}
