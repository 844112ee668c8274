package io.onlink.cli.query;

import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.Privileges;
import io.onlink.base.http.Json;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentWait;
import io.onlink.command.system.Service;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.HostChecks;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** {@code onlink doctor}: finds what on this host blocks the mesh. Needs no running agent, and sends nothing to peers. */
public final class Doctor {
    private Doctor() {}

    /** Opens the firewall if the user wants that. */
    public interface FirewallOffer {
        /** Returns whether anything has changed. {@code inTheWay} means that a check has found a rule that matters. */
        boolean opens(boolean inTheWay) throws ExitException;
    }

    public static boolean isFirewall(Problem problem) {
        return Set.of(Code.FIREWALL_GOSSIP, Code.FIREWALL_INPUT, Code.FIREWALL_FORWARD)
                .contains(problem.code());
    }

    /**
     * Prints what blocks the mesh, one line each, and what was checked. Returns the exit status: 0 if nothing does.
     *
     * @param fix whether to apply the safe repairs first
     * @param firewall offers to open the firewall
     * @param tokens the problems of this host's join tokens
     */
    public static int run(
            Config config, boolean fix, FirewallOffer firewall, List<Problem> tokens, boolean json, PrintStream out)
            throws ExitException {
        try (LinuxKernel kernel = LinuxKernel.open(config.tunnel())) {
            DoctorChecks first = new DoctorChecks(config, kernel);
            List<Problem> fixed = new ArrayList<>();
            DoctorChecks now = first;
            first.checkService();
            boolean opened = firewall.opens(first.problems.stream().anyMatch(Doctor::isFirewall));
            if ((fix && first.repair()) || opened) {
                now = new DoctorChecks(config, kernel);
                now.checkService();
                fixed.addAll(first.problems);
                fixed.removeAll(now.problems);
            }
            Optional<List<Problem>> agent = askAgent(config, now.problems);
            if (agent.isEmpty()) {
                if (!AgentClient.at(config.location()).isRunning()) {
                    now.checkStart();
                    if (now.checkServiceStart()) {
                        serviceFailure(config, now.problems).ifPresent(now.problems::add);
                    }
                }
                StoppedAgent.problem(config).ifPresent(now.problems::add);
                now.unjudged("other hosts and the paths to them, because no agent of this version is running here");
            } else {
                now.checked.add("what the running agent knows");
            }
            if (config.authority().isPresent()) {
                now.checked.add("grant");
            }
            now.problems.addAll(tokens);
            Stream<Problem> known = agent.orElse(List.of()).stream().filter(one -> !fixed.contains(one));
            List<Problem> all = Problem.causesAmong(
                            Stream.concat(now.problems.stream(), known).toList())
                    .stream()
                    .map(one -> isLocal(one) ? one : one.asNote())
                    .sorted(Comparator.comparing(Problem::isNote))
                    .toList();
            List<Problem> left =
                    all.stream().filter(one -> one.code() != Code.UNJUDGED).toList();
            boolean healthy = left.stream().allMatch(Problem::isNote);
            if (json) {
                out.print(Json.lines(Stream.concat(
                                left.stream().map(one -> json(one, false)),
                                fixed.stream().map(one -> json(one, true)))
                        .toList()));
                return healthy ? 0 : 1;
            }
            for (Problem one : fixed) {
                boolean byOpening = opened && (isFirewall(one) || one.code() == Code.FIREWALL_PORT);
                out.println("fixed: " + (byOpening ? one.text() : one));
            }
            left.forEach(one -> out.println(check(one) + ": " + one));
            if (healthy
                    && left.stream()
                            .anyMatch(one -> one.subject().isEmpty()
                                    && Set.of(Code.NO_SEED, Code.PUBLIC_IP, Code.NO_SUBNET, Code.ISOLATED)
                                            .contains(one.code()))) {
                out.println("this host is not connected to the mesh; the note above says why");
            } else if (healthy) {
                out.println("nothing on this host blocks the mesh");
            } else if (fix) {
                out.println("--fix has no safe repair for "
                        + (fixed.isEmpty() ? "this; it has changed nothing" : "the rest"));
            }
            all.stream().filter(one -> one.code() == Code.UNJUDGED).forEach(one -> out.println("not judged: " + one));
            out.println("checked: " + String.join(", ", now.checked));
            return healthy ? 0 : 1;
        } catch (KernelException e) {
            boolean denied = ExitException.statusOf(e.errno()) == ExitException.NO_PERMISSION;
            throw ExitException.of(e.errno(), denied ? Privileges.read().commandDenied() : e.text());
        }
    }

    private static boolean isLocal(Problem problem) {
        return problem.code().isLocal()
                || (problem.code() == Code.ADDRESS_IN_USE && problem.subject().isEmpty());
    }

    private static String check(Problem problem) {
        return problem.isNote() ? "note" : problem.code().label();
    }

    private static Map<String, Object> json(Problem problem, boolean fixed) {
        Map<String, Object> object = Json.object("check", check(problem), "text", problem, "fixed", fixed);
        object.putAll(Json.object("code", problem.code().label(), "command", problem.command()));
        return object;
    }

    /**
     * The errors of the running agent that add to those found here; empty if no agent has this page. The agent may have
     * other settings, and knows which paths fail. But its last check of the host may be older than a repair, so an obstacle
     * that only it has found must outlast its next check.
     */
    private static Optional<List<Problem>> askAgent(Config config, List<Problem> here) {
        List<Code> found =
                here.stream().filter(one -> !one.isNote()).map(Problem::code).toList();
        long end = System.nanoTime() + HostChecks.PERIOD.plusSeconds(2).toNanos();
        while (true) {
            Optional<List<Problem>> errors = AgentClient.at(config.location())
                    .problemsIfRunning()
                    .map(problems -> problems.stream()
                            .filter(one -> (!one.isNote() || one.code() == Code.RETIRED_KEY || one.code() == Code.GRANT)
                                    && !(one.code().isObstacle() && found.contains(one.code())))
                            .toList());
            if (errors.orElse(List.of()).stream()
                            .noneMatch(one ->
                                    one.code().isObstacle() || (one.code() == Code.DNS && !found.contains(Code.DNS)))
                    || System.nanoTime() - end > 0) {
                return errors;
            }
            LockSupport.parkNanos(HostChecks.PERIOD.dividedBy(20).toNanos());
        }
    }

    /** Returns an error if systemd's attempts to start the agent fail. */
    private static Optional<Problem> serviceFailure(Config config, List<Problem> found) {
        Service.Attempt first = Service.Attempt.current();
        if (first.failure().isEmpty()) {
            return Optional.empty();
        }
        AgentClient agent = AgentClient.at(config.location());
        if (found.stream().allMatch(Problem::isNote)) {
            // The cause may have been repaired a moment ago, so systemd's next attempt decides.
            var unused = AgentWait.until(
                    () -> agent.isRunning() || Service.Attempt.current().hasEndedSince(first), AgentWait.PATIENCE);
        }
        return agent.isRunning() ? Optional.empty() : Service.Attempt.current().failure();
    }
}
