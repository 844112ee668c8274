package io.onlink.agent;

import io.onlink.inet.Prefix;
import io.onlink.mesh.NodeName;
import io.onlink.mesh.Peer;
import io.onlink.mesh.PeerState;
import io.onlink.mesh.PeerView;
import io.onlink.mesh.Rejection;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * State after a pass, for other threads. Immutable.
 *
 * @param tunnelUp whether the tunnel exists, is up and has its address
 * @param viewComplete whether another host has told this one about the whole mesh, or there is no other host
 * @param routesDesired routes there should be
 * @param routesInstalled of those, the routes in the kernel
 * @param guarded lost peers whose routes stay because this host may be isolated
 * @param view peers and refused claims
 * @param viewHash hash of all nodes and subnets, this node included: equal on nodes that agree
 * @param nameConflict that another host keeps this node's name; empty if none does
 * @param trouble why the last pass is not finished, or that the mesh key may be wrong; otherwise empty
 * @param cachedPeers peers that are known from the previous run only
 * @param current whether the last pass could read and write the kernel; if not, tunnel and routes are as before
 * @param lost peers that gossip does not hear, whose routes stay
 */
public record Status(
        boolean tunnelUp,
        boolean viewComplete,
        int routesDesired,
        int routesInstalled,
        int guarded,
        PeerView view,
        long viewHash,
        String nameConflict,
        String trouble,
        int cachedPeers,
        boolean current,
        Map<NodeName, PeerState> lost) {
    public static final Status STARTING =
            new Status(false, false, 0, 0, 0, PeerView.EMPTY, 0, "", "starting", 0, true, Map.of());

    private static final Pattern LABEL = Pattern.compile("(?m)^(\\S+) +");

    /** Whether this host can carry traffic: the tunnel is up, the view is complete and every route is installed. */
    public boolean ready() {
        return current && tunnelUp && viewComplete && nameConflict.isEmpty() && routesDesired == routesInstalled;
    }

    /** Part of the output of {@code onlink status}: a line for each fact, peer and refused claim. */
    public String text() {
        StringBuilder text = new StringBuilder();
        line(text, "tunnel", tunnelUp ? "up" : "down");
        line(text, "view", viewComplete ? "complete" : "incomplete: waiting for a seed");
        if (cachedPeers > 0) {
            line(text, "cached", cachedPeers + " of the peers are from the previous run and not confirmed yet");
        }
        line(text, "routes", routesInstalled + " of " + routesDesired);
        if (guarded > 0) {
            line(text, "isolated", "no other node is heard; keeping the routes of " + guarded + " peers");
        }
        if (!nameConflict.isEmpty()) {
            line(text, "name", nameConflict);
        }
        if (!trouble.isEmpty()) {
            line(text, "trouble", trouble);
        }
        peers(text);
        for (Rejection rejection : view.rejections()) {
            line(text, "refused", rejection.member() + ": " + rejection.text());
        }
        return aligned(text.toString());
    }

    private void peers(StringBuilder text) {
        int names = width(peer -> peer.name().text());
        int addresses = width(peer -> peer.nodeIp().toString());
        for (Peer peer : view.peers()) {
            String subnets = peer.subnets().stream().map(Prefix::toString).collect(Collectors.joining(", "));
            line(
                    text,
                    "peer",
                    pad(peer.name().text(), names)
                            + pad(peer.nodeIp().toString(), addresses)
                            + subnets
                            + lostText(peer.name()));
        }
    }

    private int width(Function<Peer, String> column) {
        return 2
                + view.peers().stream()
                        .map(column)
                        .mapToInt(String::length)
                        .max()
                        .orElse(0);
    }

    private static String pad(String text, int width) {
        return text + " ".repeat(width - text.length());
    }

    private String lostText(NodeName peer) {
        PeerState state = lost.get(peer);
        if (state == null) {
            return "";
        }
        return switch (state) {
            case REACHABLE -> "  (its agent is silent; its host answers through the tunnel)";
            case UNDERLAY -> "  (its agent is silent; its host answers, but not through the tunnel)";
            case ISOLATED -> "  (not heard)";
            default -> "  (its agent is silent; asking its host)";
        };
    }

    private static void line(StringBuilder text, String label, String value) {
        text.append(label).append(' ').append(value).append('\n');
    }

    /** Lines that begin with a label, with all values in one column. */
    public static String aligned(String lines) {
        return LABEL.matcher(lines)
                .replaceAll(label -> Matcher.quoteReplacement(String.format("%-10s", label.group(1))));
    }
}
