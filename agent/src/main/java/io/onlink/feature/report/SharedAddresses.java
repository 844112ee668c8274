package io.onlink.feature.report;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.Rejection;
import io.onlink.core.mesh.member.Departure;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reports two running hosts that have one node IP. They take it from each other as the ARP caches change, and each time
 * one seems to replace the other. Unlike a dead host and its successor, both agents are heard over the same period.
 */
public final class SharedAddresses implements Subsystem {
    /** Gossip gives up on a dead agent in much less time. */
    private static final Duration TOGETHER = Duration.ofSeconds(30);

    /** The error ends when one agent has been silent for this long. An ARP entry can hide it for over a minute. */
    private static final Duration RECENT = Duration.ofMinutes(3);

    private static final Duration MEMORY = Duration.ofMinutes(10);

    private final Advertisement self;
    private final ProblemLog problems;

    /** This map has the agents by their boot ids, but only at addresses that two hosts have claimed lately. */
    private final Map<Ipv4, Map<Long, Heard>> contested = new TreeMap<>();

    private Collection<Advertisement> known = List.of();

    /** An agent was first and last heard at these times, in monotonic nanoseconds. */
    private record Heard(Advertisement agent, long first, long last, boolean alive) {}

    public SharedAddresses(Advertisement self, History history) {
        this.self = self;
        this.problems = new ProblemLog(history);
    }

    @Override
    public void afterPass(PassReport report) {
        follow(report.news(), System.nanoTime());
    }

    synchronized void follow(PassReport.News news, long now) {
        Set<String> losers = new HashSet<>();
        news.rejections().stream()
                .filter(claim -> claim.reason() == Rejection.Reason.NODE_IP)
                .forEach(claim -> losers.add(claim.member()));
        news.departed().forEach((name, how) -> {
            if (how.cause() == Departure.Cause.REPLACED) {
                losers.add(name.text());
            }
        });
        if (!losers.isEmpty() || !contested.isEmpty()) {
            List<Advertisement> alive =
                    Stream.concat(Stream.of(self), news.alive().stream()).toList();
            Stream.concat(known.stream(), alive.stream())
                    .filter(agent -> losers.contains(agent.name().text()))
                    .forEach(agent -> contested
                            .computeIfAbsent(agent.nodeIp(), any -> new HashMap<>())
                            .putIfAbsent(agent.boot(), new Heard(agent, now, now, false)));
            hear(alive, now);
        }
        known = news.known();
        problems.update(problems(now));
    }

    private void hear(List<Advertisement> alive, long now) {
        for (Map<Long, Heard> agents : contested.values()) {
            agents.replaceAll((boot, one) -> new Heard(one.agent, one.first, one.alive ? now : one.last, false));
        }
        for (Advertisement agent : alive) {
            contested.forEach((address, agents) -> {
                if (address.equals(agent.nodeIp())) {
                    Heard before = agents.get(agent.boot());
                    agents.put(agent.boot(), new Heard(agent, before == null ? now : before.first, now, true));
                } else {
                    // The host has got another address, or another host has its name.
                    agents.values()
                            .removeIf(one -> !one.alive && one.agent.name().equals(agent.name()));
                }
            });
        }
        contested.values().forEach(agents -> agents.values().removeIf(one -> now - one.last > MEMORY.toNanos()));
        contested.values().removeIf(agents -> agents.size() < 2);
    }

    synchronized List<Problem> problems(long now) {
        List<Problem> found = new ArrayList<>();
        contested.forEach((address, agents) -> {
            List<Heard> recent = agents.values().stream()
                    .map(one -> one.alive ? new Heard(one.agent, one.first, now, true) : one)
                    .filter(one -> now - one.last < RECENT.toNanos())
                    .toList();
            List<NodeName> names = recent.stream()
                    .filter(one -> recent.stream().anyMatch(other -> ranTogether(one, other)))
                    .map(one -> one.agent.name())
                    .distinct()
                    .sorted()
                    .toList();
            if (!names.isEmpty()) {
                found.addAll(problems(address, names));
            }
        });
        return found;
    }

    private static boolean ranTogether(Heard one, Heard other) {
        return !one.agent.name().equals(other.agent.name())
                && one.last - other.first > TOGETHER.toNanos()
                && other.last - one.first > TOGETHER.toNanos();
    }

    /** Each host is the subject of one copy, because the other problems of each are consequences. */
    private List<Problem> problems(Ipv4 address, List<NodeName> names) {
        Problem problem = Code.ADDRESS_IN_USE
                .error("these running hosts have the same address " + address + ": " + Problem.some(names))
                .advise("give one of them another address, or switch it off");
        return address.equals(self.nodeIp())
                ? List.of(problem)
                : names.stream().map(problem::about).toList();
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        problems(System.nanoTime()).forEach(to::problem);
    }
}
