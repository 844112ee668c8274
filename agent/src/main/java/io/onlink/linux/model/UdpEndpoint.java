package io.onlink.linux.model;

import io.onlink.base.inet.Ipv4;

/** An address with a UDP port, 1 to 65535. */
public record UdpEndpoint(Ipv4 address, int port) {
    public UdpEndpoint {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("the port " + port + " is not 1 to 65535");
        }
    }

    @Override
    public String toString() {
        return address + ":" + port;
    }
}
