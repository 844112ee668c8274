package io.onlink.core.gossip;

import io.atomix.cluster.BootstrapService;
import io.atomix.cluster.ClusterMembershipEvent;
import io.atomix.cluster.Member;
import io.atomix.cluster.MemberId;
import io.atomix.cluster.Node;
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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Atomix's membership service on top of the {@link GossipDriver}. The driver decides which nodes are members, and this class keeps their list; the service passes each change on to its listener. Of the driver's thread.
 */
final class AtomixService extends AbstractListenerManager<GroupMembershipEvent, GroupMembershipEventListener>
        implements GroupMembershipProtocol {
    private final Member local;
    private final DefaultClusterMembershipService service;
    private Map<Long, GossipMember> members = Map.of(); // by boot id

    AtomixService(Contact self, Consumer<ClusterMembershipEvent> changed) {
        this.local = Member.builder()
                .withId(GossipMember.id(self.boot()))
                .withAddress(GossipMember.address(self))
                .build();
        this.service = new DefaultClusterMembershipService(
                local, Version.from("1.0.0"), new NoDiscovery(), new NoNetwork(), this);
        // Atomix would only log what a listener throws.
        service.addListener(event -> FatalErrors.run(() -> changed.accept(event)));
        service.start().join();
    }

    /** Replaces the members; this node is not among them. */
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

    /** Of the member with this boot id, as of the last update. */
    Optional<Advertisement> advertisement(long boot) {
        return Optional.ofNullable(members.get(boot)).map(member -> member.advertisement);
    }

    /** As of the last update, without this node. */
    Collection<GossipMember> others() {
        return members.values();
    }

    /** The members that Atomix's service holds, this node included. */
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
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> leave(Member self) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public GroupMembershipProtocolConfig config() {
        throw new UnsupportedOperationException("the driver has no settings of Atomix");
    }

    /** The driver finds members by itself. */
    private static final class NoDiscovery
            extends AbstractListenerManager<NodeDiscoveryEvent, NodeDiscoveryEventListener>
            implements ManagedNodeDiscoveryService {
        @Override
        public Set<Node> getNodes() {
            return Set.of();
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
            return CompletableFuture.completedFuture(null);
        }
    }

    /** The driver has sockets of its own. */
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
