package io.onlink.control;

import io.onlink.base.inet.Prefix;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.NodeStatus.Line;
import io.onlink.core.status.PairStatus;
import io.onlink.core.status.PathStatus;
import io.onlink.core.status.PathVerdict;
import io.onlink.core.status.PeerStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.PageText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The plain texts of {@code onlink status} and {@code onlink paths}. Scripts read them: no line may change its label or go. */
public final class StatusPage {
    /** The labels in the order of their lines. */
    private static final List<String> ORDER = List.of(
            ("loop http gossip seeds address subnet filter access tunnel view cached routes absent isolated name"
                            + " trouble peer carrier refused encrypt overlay lan bridge nat dns cni workload host path")
                    .split(" "));

    /** The lines that the HTTP port does not show. */
    private static final Set<String> PRIVATE = Set.of(
            "gossip seeds address subnet filter access carrier encrypt overlay lan dns fast host path".split(" "));

    /** More causes of one kind are shown as the first and a number. */
    private static final int MAX_ALIKE = 3;

    private static final int MANY_PEERS = 1000;

    /** The verdict without a problem. It is part of the protocol, because the agents of other hosts compare it. */
    static final String HEALTHY = "ok";

    private StatusPage() {}

    /** The verdict, the causes and then all facts. */
    static List<Line> lines(NodeStatus status) {
        return Stream.concat(verdictAndCauses(status).stream(), facts(status).stream())
                .toList();
    }

    private static List<Line> verdictAndCauses(NodeStatus status) {
        List<Line> lines = new ArrayList<>(List.of(new Line("status", verdict(status) + ": " + summary(status))));
        lines.addAll(causes(status));
        return lines;
    }

    /** The output of {@code onlink status} in a pipe. */
    public static String text(NodeStatus status) {
        return PageText.aligned(lines(status).stream());
    }

    /** Returns {@link #text}, but among more than 1,000 peers only the verdict and its causes. */
    static String brief(NodeStatus status) {
        return status.peers().size() <= MANY_PEERS ? text(status) : PageText.aligned(verdictAndCauses(status).stream());
    }

    /** The body of {@code /readyz} if the agent is not ready. */
    static String notReady(NodeStatus status) {
        return "not ready\n" + PageText.aligned(facts(status).stream().filter(line -> !PRIVATE.contains(line.label())));
    }

    static String count(long count, String thing) {
        return count + " " + thing + (count == 1 ? "" : "s");
    }

    /** "ok", or such as "2 problems". */
    static String verdict(NodeStatus status) {
        return status.errors() == 0 ? HEALTHY : count(status.errors(), "problem");
    }

    /** Who this host is, whom it reaches, and whether traffic is encrypted. */
    static String summary(NodeStatus status) {
        NodeStatus.Self self = status.self();
        List<PeerStatus> peers = status.peers();
        long reached = peers.stream().filter(PeerStatus::isReachable).count();
        long unknown = peers.stream()
                        .filter(peer -> peer.paths().stream().noneMatch(PathStatus::down))
                        .count()
                - reached;
        String reach = peers.isEmpty()
                ? "has no peers"
                : !status.notProbing().isEmpty()
                        ? "has " + count(peers.size(), "peer") + ", not probed"
                        : "reaches " + reached + " of " + count(peers.size(), "peer")
                                + (unknown == 0 ? "" : " (" + unknown + " not measured)");
        String subnets = self.subnets().isEmpty() ? "no subnet" : Prefix.joined(self.subnets());
        return self.name() + " (" + self.nodeIp() + ", " + subnets + ") " + reach + "; " + traffic(status);
    }

    /** Says which traffic is encrypted. A pair that requires encryption and lacks keys has no traffic. */
    private static String traffic(NodeStatus status) {
        List<PeerStatus> peers = status.peers();
        if (peers.isEmpty()) {
            return switch (status.self().encrypt()) {
                case "require" -> "traffic is encrypted";
                case "prefer" -> "traffic is encrypted with peers that can";
                case "auto" -> "traffic is encrypted if an address is public";
                default -> "traffic is not encrypted";
            };
        }
        long readable = peers.stream().filter(PeerStatus::isReadable).count();
        long exposed = peers.stream()
                .filter(one -> one.isReadable() && one.peer().isPublic())
                .count();
        long blocked = peers.stream()
                .filter(one -> one.peer().requiresEncryption() && !one.isEncrypted())
                .count();
        if (readable == 0 && blocked < peers.size()) {
            return "traffic is encrypted";
        } else if (readable == peers.size() && exposed == 0) {
            return "traffic is not encrypted";
        }
        List<String> parts = new ArrayList<>();
        BiConsumer<Long, String> add = (number, form) -> {
            if (number > 0) {
                parts.add(form.formatted(parts.isEmpty() ? count(number, "peer") : number));
            }
        };
        add.accept(peers.size() - readable - blocked, "encrypted to %s");
        add.accept(blocked, "blocked to %s");
        add.accept(readable - exposed, "plain to %s on the private network");
        add.accept(exposed, "plain to %s on a public path");
        return "traffic is " + String.join(", ", parts);
    }

    /** A line {@code problem} or {@code note} for each cause, and a line {@code fix} if there is advice. */
    static List<Line> causes(NodeStatus status) {
        Map<List<?>, List<Problem>> kinds = new LinkedHashMap<>();
        status.causes()
                .forEach(one -> kinds.computeIfAbsent(List.of(one.code(), one.isNote()), any -> new ArrayList<>())
                        .add(one));
        List<Line> lines = new ArrayList<>();
        for (List<Problem> alike : kinds.values()) {
            // Each denial needs another rule, and there are only a few.
            boolean many = alike.size() > MAX_ALIKE && alike.get(0).code() != Code.DENIED;
            for (Problem problem : many ? alike.subList(0, 1) : alike) {
                String more = many ? " (and " + (alike.size() - 1) + " more like it; see 'onlink status --json')" : "";
                lines.add(new Line(problem.isNote() ? "note" : "problem", problem.text() + more));
                if (!problem.fix().isEmpty()) {
                    lines.add(new Line("fix", problem.fix()));
                }
            }
        }
        return lines;
    }

    private static List<Line> facts(NodeStatus status) {
        List<Line> lines = new ArrayList<>(status.facts());
        status.problems().stream()
                .filter(problem -> !problem.code().line().isEmpty())
                .forEach(problem -> lines.add(new Line(problem.code().line(), problem.toString())));
        int names = 2 + width(status, peer -> peer.peer().name().text());
        int addresses =
                2 + width(status, peer -> peer.peer().hostAddress().shown().toString());
        int carriers = 2 + width(status, PeerStatus::carrier);
        for (PeerStatus one : status.peers()) {
            String name = PageText.pad(one.peer().name().text(), names);
            String lost = one.silence()
                    .map(state -> "  (" + PeerStatus.describe(state) + ")")
                    .orElse("");
            lines.add(new Line(
                    "peer",
                    name
                            + PageText.pad(one.peer().hostAddress().shown().toString(), addresses)
                            + Prefix.joined(one.peer().subnets())
                            + (one.peer().hostAddress().behindNat() ? "  (behind NAT)" : "")
                            + lost));
            lines.add(new Line("carrier", name + PageText.pad(one.carrier(), carriers) + "rtt " + roundTrip(one)));
        }
        status.refused()
                .forEach(claim ->
                        lines.add(new Line("refused", Problem.printable(claim.member() + ": " + claim.text()))));
        pairs(status).forEach(text -> lines.add(new Line("encrypt", text)));
        status.paths().stream()
                .filter(path -> path.verdict() != PathVerdict.OK)
                .forEach(path -> lines.add(new Line("path", path.toString())));
        lines.sort(Comparator.comparingInt(line -> ORDER.indexOf(line.label())));
        return lines;
    }

    /** Of a path that passes; otherwise a dash. */
    static String roundTrip(PeerStatus peer) {
        return peer.paths().stream()
                .filter(PathStatus::up)
                .map(PathStatus::roundTrip)
                .findFirst()
                .orElse("-");
    }

    private static int width(NodeStatus status, Function<PeerStatus, String> column) {
        return status.peers().stream()
                .map(column)
                .mapToInt(String::length)
                .max()
                .orElse(0);
    }

    /** A text for each peer that encryption concerns. */
    private static Stream<String> pairs(NodeStatus status) {
        return status.peers().stream()
                .flatMap(peer -> peer
                        .encryption()
                        .filter(pair -> pair.kind() != PairStatus.Kind.OFF)
                        .map(pair -> peer.peer().name() + ": " + pair.text())
                        .stream());
    }

    /** The output of {@code onlink paths}: why probes cannot be sent, if so, and a line for each path. */
    public static String paths(NodeStatus status) {
        List<String> lines = new ArrayList<>();
        status.problems().stream()
                .filter(problem -> problem.code() == Code.NO_PROBES)
                .forEach(problem -> lines.add("trouble " + problem));
        status.paths().forEach(path -> lines.add(path.toString()));
        if (lines.isEmpty()) {
            lines.add(status.notProbing().isEmpty() ? "no other hosts yet" : "not probing: " + status.notProbing());
        }
        pairs(status).forEach(text -> lines.add("encrypt " + text));
        return String.join("\n", lines) + "\n";
    }

    /** What {@code onlink init} and {@code onlink join} say when the agent is ready. */
    static String joined(NodeStatus status) {
        long peers = status.peers().stream()
                .filter(peer -> peer.isReachable()
                        || (peer.silence().isEmpty() && peer.paths().stream().noneMatch(PathStatus::down)))
                .count();
        boolean chosen = status.facts().stream().anyMatch(fact -> fact.label().equals("subnet"));
        return (status.peers().isEmpty()
                        ? "the agent runs, and no other host has joined yet"
                        : "connected to " + count(peers, "other host"))
                + (chosen
                        ? "; this host has the subnet "
                                + Prefix.joined(status.self().subnets())
                        : "");
    }
}
