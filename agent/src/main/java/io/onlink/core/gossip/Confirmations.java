package io.onlink.core.gossip;

import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Site;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;

/**
 * Asks the agent at a claim's address whether the claim is its own. The question is a ping that carries an empty member
 * record of that agent. An agent of any version answers such a ping with its own advertisement. Each ping has a random
 * sequence number, so only a host that receives the ping can answer it.
 */
final class Confirmations {
    /** How many pings go to an agent to ask it whether a claim is its own. */
    private static final int PINGS = 6;

    /** A claim is confirmed once the acks of this many pings contain it. Nobody can guess so many sequence numbers. */
    private static final int NEEDED = 3;

    /** The maximum number of answers kept for one ping. Someone on the path may answer besides the agent. */
    private static final int MAX_ANSWERS = 8;

    private static final Duration WAIT = Duration.ofSeconds(1);

    /** The most seconds to wait for the acks, which are checked once a second. A slow host may need 3 s to answer. */
    private static final int WAITS = 4;

    private final GossipIo io;
    private final Site site;
    private final LongFunction<Optional<Contact>> sources;
    private final RandomGenerator random;
    private final Consumer<Advertisement> confirmed;

    /** The advertisements in the answers to each pending ping, by the ping's random sequence number. */
    private final Map<Integer, List<Advertisement>> open = new HashMap<>();

    /**
     * @param site this host's place in the network, which decides whether a member's private or public IP is used
     * @param sources gives the source address of a run's latest packet, by boot id
     * @param confirmed receives each confirmed claim
     */
    Confirmations(
            GossipIo io,
            Site site,
            LongFunction<Optional<Contact>> sources,
            RandomGenerator random,
            Consumer<Advertisement> confirmed) {
        this.io = io;
        this.site = site;
        this.sources = sources;
        this.random = random;
        this.confirmed = confirmed;
    }

    /**
     * Asks the agent at the address of {@code advert} whether that claim is its own. If so, passes it to {@link
     * #confirmed}.
     *
     * @param known the claim that {@code advert} would replace, or {@code advert} if there is none. Its run is asked
     *     too. If that run's node key answers with anything but {@code advert}, nothing is confirmed
     */
    void ask(Advertisement advert, Advertisement known) {
        if (!advert.hasPlaceholder() && !known.hasPlaceholder()) {
            Advertisement place = advert.nodeIp().equals(known.nodeIp()) ? known : advert;
            ask(
                    advert,
                    known,
                    new Contact(place.gossipIp(), advert.gossipPort(), advert.boot()),
                    new Contact(known.gossipIp(), known.gossipPort(), known.boot()));
        } else if (advert.equals(known)) {
            // Any member could answer from that source address, so the answer proves only that it has the mesh key.
            sources.apply(advert.boot()).ifPresent(source -> ask(advert, known, source, source));
        }
    }

    private void ask(Advertisement advert, Advertisement known, Contact claimant, Contact owner) {
        List<Integer> pings = ping(claimant);
        List<Integer> checks = owner.equals(claimant) ? pings : ping(owner);
        judgeLater(advert, known, pings, checks, WAITS);
    }

    private void judgeLater(
            Advertisement advert, Advertisement known, List<Integer> pings, List<Integer> checks, int waits) {
        var unused = io.schedule(
                () -> {
                    long agreed = pings.stream()
                            .filter(ping -> answers(ping).contains(advert))
                            .count();
                    boolean contradicted = checks.stream()
                            .flatMap(ping -> answers(ping).stream())
                            .anyMatch(answer -> answer.key().equals(known.key()) && !answer.equals(advert));
                    if (agreed < NEEDED && !contradicted && waits > 1) {
                        judgeLater(advert, known, pings, checks, waits - 1);
                        return;
                    }
                    pings.forEach(open::remove);
                    checks.forEach(open::remove);
                    if (agreed >= NEEDED && !contradicted) {
                        confirmed.accept(advert);
                    }
                },
                WAIT.toNanos());
    }

    private List<Advertisement> answers(int ping) {
        return open.getOrDefault(ping, List.of());
    }

    private List<Integer> ping(Contact run) {
        Member mention =
                new Member(run, 0, State.ALIVE, Bytes.EMPTY, Bytes.of(new byte[Bytes.TOKEN_LENGTH]), List.of());
        List<Integer> numbers = random.ints(PINGS).boxed().toList();
        for (int number : numbers) {
            open.put(number, new ArrayList<>());
            io.send(run, new Message.Ping(number, List.of(mention)));
        }
        return numbers;
    }

    /** Adds the advertisement in an ack to the answers in {@link #open}. Ignores acks of other classes' pings. */
    void receive(Message.Ack ack) {
        List<Advertisement> answers = open.get(ack.seq());
        if (answers != null && answers.size() < MAX_ANSWERS && ack.news().size() == 1) {
            Optional.ofNullable(GossipMember.of(ack.news().get(0), null, site::localize).advertisement)
                    .ifPresent(answers::add);
        }
    }
}
