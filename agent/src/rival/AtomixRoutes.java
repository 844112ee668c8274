import io.atomix.cluster.AtomixCluster;
import io.atomix.cluster.ClusterMembershipService;
import io.atomix.cluster.Member;
import io.atomix.cluster.Node;
import io.atomix.cluster.discovery.BootstrapDiscoveryProvider;
import io.atomix.cluster.protocol.SwimMembershipProtocol;
import java.io.IOException;
import java.io.Writer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * The system {@code atomix} of lab/measure/compare: one route for each member that Atomix's own SWIM finds, over its
 * own transport and with its default settings. That script compiles this file; it is no part of the agent.
 *
 * <p>usage: {@code java AtomixRoutes ADDRESS SUBNET SEED_ADDRESS...}
 */
public final class AtomixRoutes {
    private static final int PORT = 5679;

    private final ClusterMembershipService membership;
    private Set<String> written = Set.of();

    private AtomixRoutes(ClusterMembershipService membership) {
        this.membership = membership;
    }

    public static void main(String[] args) throws InterruptedException {
        // A seed must have the id of its member, or Atomix keeps looking for it.
        Node[] seeds = Arrays.stream(args).skip(2).map(AtomixRoutes::seed).toArray(Node[]::new);
        AtomixCluster cluster = AtomixCluster.builder()
                .withMemberId(args[0])
                .withHost(args[0])
                .withPort(PORT)
                .withProperty("subnet", args[1])
                .withMembershipProvider(new BootstrapDiscoveryProvider(seeds))
                .withMembershipProtocol(SwimMembershipProtocol.builder().build())
                .build();
        AtomixRoutes routes = new AtomixRoutes(cluster.getMembershipService());
        cluster.getMembershipService().addListener(event -> {
            System.out.println(event);
            routes.update();
        });
        cluster.start().join();
        routes.update();
        Thread.currentThread().join();
    }

    private static Node seed(String address) {
        return Node.builder().withId(address).withHost(address).withPort(PORT).build();
    }

    /** Reads all members, because the event about a member that returns can have its old properties. */
    private synchronized void update() {
        Set<String> wanted = new HashSet<>();
        for (Member member : membership.getMembers()) {
            String subnet = member.properties().getProperty("subnet");
            if (subnet != null
                    && !member.id().equals(membership.getLocalMember().id())) {
                wanted.add(subnet + " via " + member.address().host() + " dev eth0 onlink\n");
            }
        }
        StringBuilder batch = new StringBuilder();
        written.stream()
                .filter(route -> !wanted.contains(route))
                .forEach(route -> batch.append("route delete " + route));
        wanted.stream()
                .filter(route -> !written.contains(route))
                .forEach(route -> batch.append("route replace " + route));
        written = wanted;
        if (!batch.isEmpty()) {
            ip(batch.toString());
        }
    }

    private static void ip(String batch) {
        try {
            Process ip = new ProcessBuilder("ip", "-force", "-batch", "-")
                    .inheritIO()
                    .redirectInput(ProcessBuilder.Redirect.PIPE)
                    .start();
            try (Writer input = ip.outputWriter()) {
                input.write(batch);
            }
            ip.waitFor();
        } catch (IOException | InterruptedException e) {
            // Ends the run: a route that is missing for this reason must not count against Atomix.
            e.printStackTrace();
            System.exit(1);
        }
    }
}
