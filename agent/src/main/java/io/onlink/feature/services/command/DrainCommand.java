package io.onlink.feature.services.command;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.Suggestions;
import io.onlink.base.inet.ServiceNames;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Questions;
import io.onlink.command.call.Streams;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.Problem;
import io.onlink.feature.services.Listing;
import io.onlink.feature.services.Listing.State;
import io.onlink.feature.services.LocalServices;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Implements {@code onlink drain}, which takes this host's service instances out of DNS, or puts them back. */
public final class DrainCommand {
    private static final Duration PEERS = Duration.ofSeconds(30);
    private static final Duration PEERS_AT_SHUTDOWN = Duration.ofSeconds(5);
    private static final Duration CACHES = Duration.ofSeconds(5);

    /**
     * {@code --undo} waits until the instances are unchanged for this long. The agent learns late of a new container,
     * and a container that exits at once looks like an instance for a moment after each restart.
     */
    private static final Duration STEADY = Duration.ofSeconds(3);

    private static final Duration POLL = Duration.ofMillis(200);

    /** An instance in one of these states is expected to appear in DNS soon after its drain ends. */
    private static final Set<State> ON_ITS_WAY = EnumSet.of(State.DRAINED, State.UNHEALTHY, State.WAITING);

    /** {@code --undo} succeeds only if each running instance is in one of these states. */
    private static final Set<State> READY = EnumSet.of(State.OK, State.STANDBY);

    private final Invocation call;
    private final ServicesClient agent;

    /** The name of the service to drain, or empty for all services. */
    private final String service;

    private DrainCommand(Invocation call, AgentClient agent, String service) {
        this.call = call;
        this.agent = new ServicesClient(agent);
        this.service = service;
    }

    public static int run(Invocation call) throws ConfigException, ExitException {
        String service;
        try {
            service = call.values(ServiceCommands.DRAINED).isEmpty()
                    ? ""
                    : ServiceNames.name(call.value(ServiceCommands.DRAINED, ""));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(Problem.printable(String.valueOf(e.getMessage())));
        }
        if (call.has(ServiceCommands.UNTIL_RESTART) && (call.has(ServiceCommands.UNDO) || !service.isEmpty())) {
            throw ExitException.config("--until-restart drains all services; give it no service, and no --undo");
        }
        DrainCommand command = new DrainCommand(call, AgentLookup.exact(call), service);
        return call.written(
                call.has(ServiceCommands.UNDO)
                        ? command.undo()
                        : command.drain(call.has(ServiceCommands.UNTIL_RESTART)));
    }

    private int drain(boolean untilRestart) throws ExitException {
        ServiceFacts facts = agent.serviceFacts();
        List<Listing> own = facts.own(service);
        confirmLastInstances(facts);
        if (untilRestart) {
            agent.drainUntilRestart();
        } else {
            agent.setDrained(service, true);
        }
        String end = untilRestart ? "" : "; to end the drain: onlink drain " + (service + " --undo").strip();
        if (own.isEmpty()) {
            call.out().println("this host has no instance" + ofService() + ", and new ones stay out of DNS" + end);
            String similar = similarName(facts);
            if (!similar.isEmpty()) {
                call.streams().err().println("onlink: warning: no host offers " + service + similar);
            }
            return 0;
        }
        List<NodeName> missing =
                NameServerPoll.await(facts.servers(), own, false, untilRestart ? PEERS_AT_SHUTDOWN : PEERS);
        report(facts, missing, "without");
        pause(CACHES);
        call.out().println("drained " + instances(own) + end);
        return missing.isEmpty() ? 0 : 1;
    }

    private void confirmLastInstances(ServiceFacts facts) throws ExitException {
        List<String> last = facts.own(service).stream()
                .filter(Listing::isOk)
                .map(Listing::service)
                .distinct()
                .filter(name -> facts.listings().stream()
                        .noneMatch(other -> other.service().equals(name)
                                && !other.host().equals(facts.host())
                                && (other.isOk() || other.state() == State.STANDBY)))
                .toList();
        if (last.isEmpty()) {
            return;
        }
        call.streams()
                .err()
                .println("onlink: warning: this host has the last instance of " + Problem.some(last)
                        + ", so clients get no address until the drain ends");
        boolean asks = call.streams().terminal() && Streams.isTerminal(0) && !call.has(Options.YES);
        if (asks && !Questions.atTerminal(call.streams(), false).confirm("Drain anyway?")) {
            throw new ExitException(1, "nothing was drained");
        }
    }

    /** Ends the drain. Returns 0 only when the instances are back in DNS, so that a deploy can safely go on. */
    private int undo() throws ExitException {
        if (!service.isEmpty() && agent.serviceFacts().drained().contains(LocalServices.ALL)) {
            throw new ExitException(1, "all services of this host are drained; to end that: onlink drain --undo");
        }
        agent.setDrained(service, false);
        ServiceFacts facts = awaitSteadyInstances();
        List<Listing> own = running(facts);
        if (own.isEmpty() && !service.isEmpty()) {
            String similar = similarName(facts);
            throw unfinished("this host has no instance of " + service
                    + (similar.isEmpty() ? "; start one, or see the log of its container" : similar));
        }
        own.stream()
                .filter(one -> !one.isOk())
                .forEach(one -> call.out()
                        .println(one.service() + " stays out of DNS: it is "
                                + one.state().label()));
        List<Listing> back = own.stream().filter(Listing::isOk).toList();
        List<NodeName> missing = List.of();
        if (!back.isEmpty()) {
            missing = NameServerPoll.await(facts.servers(), back, true, PEERS);
            report(facts, missing, "with");
        }
        call.out().println("the drain has ended; DNS has " + instances(back) + " of this host");
        if (!own.stream().allMatch(one -> READY.contains(one.state()))) {
            throw new ExitException(1, "an instance" + ofService() + " stays out of DNS; see 'onlink status'");
        }
        return missing.isEmpty() ? 0 : 1;
    }

    /** Waits until this host's instances have stopped changing, and none is still about to appear in DNS. */
    private ServiceFacts awaitSteadyInstances() throws ExitException {
        ServiceFacts facts = agent.serviceFacts();
        long start = System.nanoTime();
        long changed = start;
        while (true) {
            boolean steady = System.nanoTime() - changed >= STEADY.toNanos();
            boolean late = System.nanoTime() - start >= PEERS.plus(STEADY).toNanos();
            List<Listing> before = running(facts);
            if (steady && (late || before.stream().noneMatch(one -> ON_ITS_WAY.contains(one.state())))) {
                return facts;
            } else if (late) {
                throw unfinished("this host's instances" + ofService() + " keep changing; see their logs");
            }
            pause(POLL);
            facts = agent.serviceFacts();
            if (!running(facts).equals(before)) {
                changed = System.nanoTime();
            }
        }
    }

    /** Returns this host's instances, except the stopping ones: a replacement may already run beside them. */
    private List<Listing> running(ServiceFacts facts) {
        return facts.own(service).stream()
                .filter(one -> one.state() != State.STOPPING)
                .toList();
    }

    private static ExitException unfinished(String text) {
        return new ExitException(1, "the drain has ended, but " + text);
    }

    /** Suggests a similar name if no host offers the service that the user named. Otherwise returns an empty string. */
    private String similarName(ServiceFacts facts) {
        List<String> names = facts.listings().stream().map(Listing::service).toList();
        return service.isEmpty() || names.contains(service) ? "" : Suggestions.suggest(service, names);
    }

    private void report(ServiceFacts facts, List<NodeName> missing, String withOrWithout) {
        int hosts = facts.servers().size();
        call.out()
                .println((hosts - missing.size()) + " of " + hosts + " name servers answer " + withOrWithout
                        + " this host's instances" + ofService());
        if (!missing.isEmpty()) {
            call.streams()
                    .err()
                    .println("onlink: these hosts have not confirmed: "
                            + String.join(
                                    ", ", missing.stream().map(NodeName::text).toList())
                            + "; see 'onlink status' there");
        }
    }

    private String ofService() {
        return service.isEmpty() ? "" : " of " + service;
    }

    private static String instances(List<Listing> some) {
        return some.size() + (some.size() == 1 ? " instance" : " instances");
    }

    private static void pause(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }
}
