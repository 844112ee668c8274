package io.onlink.core.gossip;

import io.atomix.cluster.BootstrapService;
import io.atomix.cluster.ClusterMembershipEvent;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.cluster.Node;
import io.atomix.cluster.NodeId;
import io.atomix.cluster.discovery.ManagedNodeDiscoveryService;
import io.atomix.cluster.discovery.NodeDiscoveryEvent;
import io.atomix.cluster.discovery.NodeDiscoveryEventListener;
import io.atomix.cluster.discovery.NodeDiscoveryService;
import io.atomix.cluster.impl.DefaultClusterMembershipService;
import io.atomix.cluster.messaging.BroadcastService;
import io.atomix.cluster.messaging.MessagingService;
import io.atomix.cluster.messaging.UnicastService;
import io.atomix.cluster.protocol.GroupMembershipEvent;
import io.atomix.cluster.protocol.GroupMembershipEventListener;
import io.atomix.cluster.protocol.GroupMembershipProtocol;
import io.atomix.cluster.protocol.GroupMembershipProtocolConfig;
import io.atomix.utils.Version;
import io.atomix.utils.event.AbstractListenerManager;
import io.onlink.base.thread.FatalErrors;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Advertisement;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Plugs Onlink's gossip into Atomix, as the protocol of Atomix's membership service.
 *
 * <p>Atomix's part is small. Its {@link DefaultClusterMembershipService} starts and stops the gossip, hands it the
 * seeds from the discovery service, gives out the list of members, and passes each change on as an event. Everything on
 * the network is Onlink's own: {@link io.onlink.core.gossip.swim.Swim} decides who is a member, and Atomix sends no
 * packet.
 *
 * <p>Only the gossip thread uses the list of members. Any thread may start and stop the service.
 */
final class AtomixService extends AbstractListenerManager<GroupMembershipEvent, GroupMembershipEventListener>
        implements GroupMembershipProtocol {
    private final Member local;
    private final DefaultClusterMembershipService service;
    private final Protocol protocol;

    /** The other members as of the last {@link #update}, by boot id. */
    private Map<Long, GossipMember> members = Map.of();

    /** The calls with which Atomix starts and stops Onlink's gossip. */
    interface Protocol {
        /** Opens the gossip sockets, and contacts the seeds. {@code seeds} gives their current addresses. */
        void join(Supplier<List<Contact>> seeds) throws MembershipException;

        /** Closes the gossip sockets. It announces no leave, because a stopped agent keeps its routes. */
        void stop();
    }

    AtomixService(Contact self, Seeds seeds, Protocol protocol, Consumer<ClusterMembershipEvent> changed) {
        this.protocol = protocol;
        this.local = Member.builder()
                .withId(GossipMember.id(self.boot()))
                .withAddress(GossipMember.address(self))
                .build();
        this.service = new DefaultClusterMembershipService(
                local, Version.from("1.0.0"), new SeedDiscovery(seeds), new NoNetwork(), this);
        // Atomix would only log what a listener throws.
        service.addListener(event -> FatalErrors.run(() -> changed.accept(event)));
    }

    /** Starts Atomix's membership service, which opens the gossip sockets and contacts the seeds. */
    void start() throws MembershipException {
        try {
            service.start().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof MembershipException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** Stops Atomix's membership service, which closes the gossip sockets. Returns false if it did not run. */
    boolean stop() {
        boolean ran = service.isRunning();
        // Atomix ends by removing a handler from its own messaging, which does not exist. Only that last step fails.
        var unused = service.stop();
        return ran;
    }

    /**
     * Replaces the list of the other members with {@code now}, and posts an Atomix event for each difference.
     *
     * @param localize gives each new advertisement the node IP at which this host reaches that member
     */
    void update(Collection<io.onlink.core.gossip.swim.Member> now, UnaryOperator<Advertisement> localize) {
        Map<Long, GossipMember> before = members;
        Map<Long, GossipMember> after = new LinkedHashMap<>();
        now.forEach(member -> after.put(member.boot(), GossipMember.of(member, before.get(member.boot()), localize)));
        members = after;
        after.forEach((boot, member) -> report(before.get(boot), member));
        before.forEach((boot, member) -> {
            if (!after.containsKey(boot)) {
                post(new GroupMembershipEvent(GroupMembershipEvent.Type.MEMBER_REMOVED, member));
            }
        });
    }

    private void report(@Nullable GossipMember before, GossipMember after) {
        if (before == null) {
            post(new GroupMembershipEvent(GroupMembershipEvent.Type.MEMBER_ADDED, after));
            return;
        }
        if (!before.held.payload().equals(after.held.payload())) {
            post(new GroupMembershipEvent(GroupMembershipEvent.Type.METADATA_CHANGED, after));
        }
        if (before.isReachable() != after.isReachable()) {
            post(new GroupMembershipEvent(GroupMembershipEvent.Type.REACHABILITY_CHANGED, after));
        }
    }

    /** Returns the advertisement of the member with this boot id, as of the last {@link #update}. */
    Optional<Advertisement> advertisement(long boot) {
        return Optional.ofNullable(members.get(boot)).map(member -> member.advertisement);
    }

    /** Returns all members except this node, as of the last {@link #update}. */
    Collection<GossipMember> others() {
        return members.values();
    }

    /** Returns all members that Atomix's membership service knows, this node included. */
    Set<Member> members() {
        return service.getMembers();
    }

    @Override
    public Set<Member> getMembers() {
        Set<Member> all = new HashSet<>(members.values());
        all.add(local);
        return all;
    }

    @Override
    public @Nullable Member getMember(MemberId id) {
        return getMembers().stream()
                .filter(member -> member.id().equals(id))
                .findAny()
                .orElse(null);
    }

    @Override
    public CompletableFuture<Void> join(BootstrapService network, NodeDiscoveryService discovery, Member self) {
        try {
            protocol.join(() -> discovery.getNodes().stream()
                    .map(node -> ((SeedNode) node).contact)
                    .toList());
            return CompletableFuture.completedFuture(null);
        } catch (MembershipException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<Void> leave(Member self) {
        protocol.stop();
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public GroupMembershipProtocolConfig config() {
        throw new UnsupportedOperationException("the driver has no settings of Atomix");
    }

    /** The address of a seed, in Atomix's form. */
    private static final class SeedNode extends Node {
        final Contact contact;

        SeedNode(Contact contact) {
            super(NodeId.from(contact.ip() + ":" + contact.port()), GossipMember.address(contact));
            this.contact = contact;
        }
    }

    /** Presents the addresses of the {@link Seeds} to Atomix as its discovered nodes. */
    private static final class SeedDiscovery
            extends AbstractListenerManager<NodeDiscoveryEvent, NodeDiscoveryEventListener>
            implements ManagedNodeDiscoveryService {
        private final Seeds seeds;

        SeedDiscovery(Seeds seeds) {
            this.seeds = seeds;
        }

        @Override
        public Set<Node> getNodes() {
            return seeds.endpoints().stream().map(SeedNode::new).collect(Collectors.toSet());
        }

        @Override
        public CompletableFuture<NodeDiscoveryService> start() {
            return CompletableFuture.completedFuture(this);
        }

        @Override
        public boolean isRunning() {
            return true;
        }

        @Override
        public CompletableFuture<Void> stop() {
            seeds.close();
            return CompletableFuture.completedFuture(null);
        }
    }

    /** A stub for the network services that Atomix requires. Gossip has its own sockets, so each method throws. */
    private static final class NoNetwork implements BootstrapService {
        private static UnsupportedOperationException none() {
            return new UnsupportedOperationException("Atomix sends nothing by itself");
        }

        @Override
        public MessagingService getMessagingService() {
            throw none();
        }

        @Override
        public UnicastService getUnicastService() {
            throw none();
        }

        @Override
        public BroadcastService getBroadcastService() {
            throw none();
        }
    }
}
