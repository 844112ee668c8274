package io.onlink.linux.model;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Ipv6;
import io.onlink.base.inet.OuterHeader;
import io.onlink.base.inet.Prefix;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A network interface with its addresses.
 *
 * @param name such as tunl0
 * @param kind {@code IFLA_INFO_KIND}: ipip, bridge, veth, tun; empty for hardware
 * @param mtu in bytes
 * @param up whether it is set up (administrative state)
 * @param addresses its IPv4 addresses
 * @param local local address of an ipip link ({@code IFLA_IPTUN_LOCAL}); {@link Ipv4#ANY} if it has none
 * @param remote remote address of an ipip link ({@code IFLA_IPTUN_REMOTE}); {@link Ipv4#ANY} if it has none
 * @param ipv6 its global and unique local IPv6 addresses
 * @param tunnel details of a tunnel link
 */
public record Link(
        String name,
        String kind,
        int mtu,
        boolean up,
        List<Address> addresses,
        Ipv4 local,
        Ipv4 remote,
        List<Address> ipv6,
        Tunnel tunnel) {
    /** The link that the ipip module creates itself. It is the only one that may have no local address. */
    public static final String FALLBACK = "tunl0";

    /**
     * Details of a tunnel link.
     *
     * @param header options of its outer headers
     * @param device present if an agent has created the link for a carrier
     * @param loose whether it has {@code rp_filter} 2
     */
    public record Tunnel(OuterHeader header, Optional<Device> device, boolean loose, WireGuardState wireGuard) {
        public static final Tunnel NONE = new Tunnel(OuterHeader.DEFAULT, Optional.empty(), false);

        /** Of a link that is not WireGuard's. */
        public Tunnel(OuterHeader header, Optional<Device> device, boolean loose) {
            this(header, device, loose, WireGuardState.NONE);
        }
    }

    /** With IPv4 addresses only, and without the details of a tunnel. */
    public Link(String name, String kind, int mtu, boolean up, List<Address> addresses) {
        this(name, kind, mtu, up, addresses, Ipv4.ANY, Ipv4.ANY, List.of(), Tunnel.NONE);
    }

    public Link {
        addresses = List.copyOf(addresses);
        ipv6 = List.copyOf(ipv6);
    }

    /** The addresses of both families. */
    public Stream<Address> allAddresses() {
        return Stream.concat(addresses.stream(), ipv6.stream());
    }

    /** The networks that other programs have put on it. A single address is none. */
    public Stream<Prefix> networks() {
        return allAddresses()
                .filter(address -> address.maker() != Maker.US)
                .map(Address::prefix)
                .filter(prefix -> !prefix.isSingleAddress() && prefix.base().isUnicast());
    }

    /** Whether it has a network that overlaps this LAN, or the LAN is one of its addresses. */
    public boolean isIn(Prefix lan) {
        return networks().anyMatch(lan::overlaps)
                || allAddresses().map(Address::prefix).anyMatch(lan::equals);
    }

    /** The same link with these addresses of both families. */
    public Link withAddresses(List<Address> all) {
        return new Link(
                name,
                kind,
                mtu,
                up,
                all.stream().filter(address -> address.ip instanceof Ipv4).toList(),
                local,
                remote,
                all.stream().filter(address -> address.ip instanceof Ipv6).toList(),
                tunnel);
    }

    /** The same link with this key, port and peers. */
    public Link with(WireGuardState state) {
        return new Link(
                name,
                kind,
                mtu,
                up,
                addresses,
                local,
                remote,
                ipv6,
                new Tunnel(tunnel.header, tunnel.device, tunnel.loose, state));
    }

    /**
     * An address on a link.
     *
     * @param ip the address
     * @param length prefix length in bits
     * @param maker whether an agent added it
     */
    public record Address(Ip ip, int length, Maker maker) {
        /** An address that an agent has added or will add. */
        public static Address ours(Ip ip, int length) {
            return new Address(ip, length, Maker.US);
        }

        /** The address, for one of {@link Link#addresses}. */
        public Ipv4 local() {
            return ip.v4();
        }

        /** Whether address and prefix length are the same. */
        public boolean same(Address other) {
            return ip.equals(other.ip) && length == other.length;
        }

        /** The connected subnet. */
        public Prefix prefix() {
            return Prefix.of(ip, length);
        }

        @Override
        public String toString() {
            return ip + "/" + length;
        }
    }

    /** Whether it cannot send packets to other hosts: a loopback or dummy link. */
    public boolean isHostOnly() {
        return name.equals("lo") || kind.equals("dummy");
    }

    /**
     * Whether it is the link that the ipip module creates itself: tunl0, or whatever its name is. It cannot be deleted.
     */
    public boolean isFallback() {
        return name.equals(FALLBACK) || (kind.equals("ipip") && local.equals(Ipv4.ANY) && remote.equals(Ipv4.ANY));
    }

    /** Whether it decapsulates IPIP packets now. */
    public boolean takesIpip() {
        return kind.equals("ipip") && up;
    }

    /** Whether an agent added an address, according to its protocol ({@code IFA_PROTO}, Linux 5.18). */
    public enum Maker {
        /** An agent. */
        US,
        /** Another program or a person. */
        OTHER,
        /** The kernel does not record it. */
        UNKNOWN
    }

    /** The addresses that an agent has added. */
    public List<Address> ownAddresses() {
        return allAddresses().filter(address -> address.maker == Maker.US).toList();
    }

    /** The same without their prefix lengths. */
    public Set<Ip> ownIps() {
        return ownAddresses().stream().map(Address::ip).collect(Collectors.toSet());
    }

    /** The addresses that another program has or may have added. */
    public List<Address> foreignAddresses() {
        return addresses.stream().filter(address -> address.maker != Maker.US).toList();
    }

    /**
     * Whether an address may move to another host, as those of keepalived do. These are added to a link that has an
     * address of its own: as /32, or as a second address of the same network.
     */
    private boolean mayMove(Address address) {
        List<Address> before = addresses.subList(0, addresses.indexOf(address));
        return !isHostOnly()
                && (address.length == 32
                        ? addresses.stream().anyMatch(other -> other.length < 32)
                        : before.stream().anyMatch(other -> other.prefix().equals(address.prefix())));
    }

    /** The addresses that belong to this host for good, and so can be its node IP. */
    public List<Address> fixedAddresses() {
        return addresses.stream().filter(address -> !mayMove(address)).toList();
    }

    /** Whether it has this address with this prefix length. */
    public boolean has(Address address) {
        return allAddresses().anyMatch(address::same);
    }
}
