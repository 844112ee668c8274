package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Reservations.Held;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A snapshot of the subnets that the {@link HostRegister} reserves for their last owners: hosts that are gone, or that
 * have rebooted and ask for their subnets again. A new host takes such a subnet only if no other subnet is free.
 */
public record ReservedSubnets(List<Reserved> oldestFirst) {
    /** A subnet that is kept for the return of its last owner, with the name and the last node IP of that host. */
    public record Reserved(NodeName owner, Ipv4 nodeIp, Prefix subnet) {
        /** Parses a line of the file {@code reserved}, or throws {@link IllegalArgumentException}. */
        public static Reserved parse(String line) {
            String[] words = line.split(" ", 4);
            if (words.length != 3) {
                throw new IllegalArgumentException("a line is not NAME ADDRESS SUBNET");
            }
            return new Reserved(new NodeName(words[0]), Ipv4.parse(words[1]), Prefix.parse(words[2]));
        }

        /** Returns {@code OWNER NODE_IP SUBNET}, a line of the file {@code reserved} in the state directory. */
        @Override
        public String toString() {
            return owner + " " + nodeIp + " " + subnet;
        }
    }

    public ReservedSubnets {
        oldestFirst = List.copyOf(oldestFirst);
    }

    /** Returns a line for each reservation, as many of the oldest ones as fit into this number of bytes. */
    public String text(int maxBytes) {
        String all = oldestFirst.stream().map(one -> one + "\n").collect(Collectors.joining());
        return all.substring(0, all.lastIndexOf('\n', maxBytes - 1) + 1);
    }

    /** Parses the result of {@link #text}. A malformed text has no reservations. */
    public static ReservedSubnets parse(String text) {
        try {
            return new ReservedSubnets(text.lines().map(Reserved::parse).toList());
        } catch (IllegalArgumentException e) {
            return new ReservedSubnets(List.of());
        }
    }

    /**
     * Returns a copy that also reserves the subnets of the peers that this host had before its reboot, because those
     * peers may be rebooting too. No subnet is reserved for a short-lived peer.
     */
    public ReservedSubnets with(List<Advertisement> cachedPeers) {
        Set<Reserved> all = new LinkedHashSet<>(oldestFirst);
        cachedPeers.stream()
                .filter(advert -> !advert.isEphemeral())
                .forEach(advert -> advert.subnets()
                        .forEach(subnet -> all.add(new Reserved(advert.name(), advert.nodeIp(), subnet))));
        return new ReservedSubnets(List.copyOf(all));
    }

    /**
     * Returns the subnets that are kept for their last owners, so that the host {@code chooser} can take its own subnet
     * again and avoid those of other hosts. If {@code chooser} is lasting, the result omits the subnets of another host
     * with the same node IP, because {@code chooser} has replaced that host.
     */
    public List<Held> heldFor(Advertisement chooser) {
        List<Held> held = new ArrayList<>();
        int age = oldestFirst.size();
        for (Reserved one : oldestFirst) {
            if (one.owner.equals(chooser.name()) || chooser.isEphemeral() || !one.nodeIp.equals(chooser.nodeIp())) {
                held.add(new Held(one.owner, one.subnet, age));
            }
            age--;
        }
        return held;
    }
}
