package io.onlink.cli.query;

import io.onlink.base.config.ConfigException;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.ServiceNames;
import io.onlink.cli.call.Invocation;
import io.onlink.cli.call.Options;
import io.onlink.cli.call.Questions;
import io.onlink.cli.call.Streams;
import io.onlink.cli.client.AgentClient;
import io.onlink.cli.client.ServiceFacts;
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

/** This class implements {@code onlink drain}. */
public final class DrainCommand {
    private static final Duration PEERS = Duration.ofSeconds(30);
    private static final Duration PEERS_AT_SHUTDOWN = Duration.ofSeconds(5);
    private static final Duration CACHES = Duration.ofSeconds(5);

    /** The agent gets this time to learn of a container that has just started. */
    private static final Duration NEWS = Duration.ofSeconds(3);

    private static final Duration POLL = Duration.ofMillis(200);

    /** An instance in one of these states is expected to be in the answers soon after the end of its drain. */
    private static final Set<State> ON_ITS_WAY = EnumSet.of(State.DRAINED, State.UNHEALTHY, State.WAITING);

    private final Invocation call;
    private final AgentClient agent;

    /** This is the name of the service, or empty for all services. */
    private final String service;

    private DrainCommand(Invocation call, AgentClient agent, String service) {
        this.call = call;
        this.agent = agent;
        this.service = service;
    }

    public static int run(Invocation call) throws ConfigException, ExitException {
        String service;
        try {
            service = call.values(Options.DRAINED).isEmpty() ? "" : ServiceNames.name(call.value(Options.DRAINED, ""));
        } catch (IllegalArgumentException e) {
            throw ExitException.config(Problem.printable(String.valueOf(e.getMessage())));
        }
        if (call.has(Options.UNTIL_RESTART) && (call.has(Options.UNDO) || !service.isEmpty())) {
            throw ExitException.config("--until-restart drains all services; give it no service, and no --undo");
        }
        DrainCommand command = new DrainCommand(call, AgentLookup.exact(call), service);
        return call.written(call.has(Options.UNDO) ? command.undo() : command.drain(call.has(Options.UNTIL_RESTART)));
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

    /** Returns only when the instances are in the answers, so that a deploy can go on with the next host. */
    private int undo() throws ExitException {
        ServiceFacts facts = agent.serviceFacts();
        if (!service.isEmpty() && facts.drained().contains(LocalServices.ALL)) {
            throw new ExitException(1, "all services of this host are drained; to end that: onlink drain --undo");
        }
        agent.setDrained(service, false);
        long start = System.nanoTime();
        while (isEarly(facts.own(service), Duration.ofNanos(System.nanoTime() - start))) {
            pause(POLL);
            facts = agent.serviceFacts();
        }
        List<Listing> back = facts.own(service).stream().filter(Listing::isOk).toList();
        List<Listing> out =
                facts.own(service).stream().filter(one -> !one.isOk()).toList();
        out.forEach(one -> call.out()
                .println(one.service() + " stays out of DNS: it is "
                        + one.state().label()));
        List<NodeName> missing = List.of();
        if (!back.isEmpty()) {
            missing = NameServerPoll.await(facts.servers(), back, true, PEERS);
            report(facts, missing, "with");
        }
        call.out().println("the drain has ended; DNS has " + instances(back) + " of this host");
        return missing.isEmpty() && out.stream().noneMatch(one -> ON_ITS_WAY.contains(one.state())) ? 0 : 1;
    }

    private static boolean isEarly(List<Listing> own, Duration waited) {
        if (own.isEmpty()) {
            return waited.compareTo(NEWS) < 0;
        }
        return waited.compareTo(PEERS) < 0 && own.stream().anyMatch(one -> ON_ITS_WAY.contains(one.state()));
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
