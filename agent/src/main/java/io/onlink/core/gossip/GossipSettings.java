package io.onlink.core.gossip;

import io.onlink.base.config.Seed;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Site;
import java.util.List;
import java.util.Optional;

/**
 * The settings of gossip, already validated.
 *
 * @param bind local address of both sockets, or 0.0.0.0 for all addresses; peers then use the node IP
 * @param port the UDP and TCP port, 1 to 65535
 * @param seeds the nodes to join the mesh through; this node may be among them
 * @param self this node's first advertisement
 * @param keyring the mesh keys at the start
 * @param remembered peers of the previous run, which are contacted in addition to the seeds
 * @param keys the secrets that sign the advertisements; empty if this run has no node key
 */
public record GossipSettings(
        Ipv4 bind,
        int port,
        List<Seed> seeds,
        Advertisement self,
        Keyring keyring,
        List<Advertisement> remembered,
        Optional<RunKeys> keys) {

    /** Returns the local address of this node's gossip: the bind address, or the node IP if that is 0.0.0.0. */
    public Contact endpoint() {
        return new Contact(bind.equals(Ipv4.ANY) ? self.nodeIp() : bind, port, self.boot());
    }

    /** Returns the gossip address that other members learn: the public address behind NAT, else {@link #endpoint}. */
    public Contact advertised() {
        return site().nat()
                .map(nat -> new Contact(nat.publicIp(), port, self.boot()))
                .orElseGet(this::endpoint);
    }

    public Site site() {
        return self.attachment().site();
    }
}
