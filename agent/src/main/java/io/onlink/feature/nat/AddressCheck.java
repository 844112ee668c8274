package io.onlink.feature.nat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.mesh.Site;
import io.onlink.feature.nat.NatProbe.Sighting;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Notices that members see this host at another public address than it advertises. Members send their gossip to the
 * advertised address, so gossip from outside this host's private network confirms that address. While none arrives, the
 * check asks members where they see this host, as {@link NatProbe} does. Only the gossip thread uses this class.
 *
 * <p>A host that advertises a private address hides it while it asks. Gossip from public addresses then passes any NAT,
 * so it does not confirm the private address.
 */
public final class AddressCheck {
    private static final Duration FIRST = Duration.ofSeconds(2);
    private static final Duration PERIOD = Duration.ofSeconds(5);

    /** The longest pause between failed checks. Members close idle connections to the former address sooner. */
    private static final Duration LONGEST_RETRY = Duration.ofSeconds(20);

    /** The pause after members have confirmed the address. A healthy host may hear only its own private network. */
    private static final Duration AFTER_AGREEMENT = Duration.ofMinutes(1);

    private static final int MAX_ANSWERS = 64;

    /**
     * A host that advertises no public address, as behind a NAT gateway, stops asking after this many answered checks.
     * One is too few, because a busy member may connect only after the check has ended.
     */
    private static final int ENOUGH_CHECKS = 3;

    /**
     * A member sees this host at {@code address}, which differs from the advertised address.
     *
     * @param member the address of that member
     * @param reached whether that member has connected to this host's gossip port at {@code address}
     */
    public record Finding(Ipv4 address, Ipv4 member, boolean reached) {}

    /** What the check needs from gossip: the members, the sockets and a timer. */
    interface Mesh {
        /** Returns a few members with public addresses, which the check can ask where they see this host. */
        List<Contact> witnesses();

        boolean isAlone();

        /** Whether a member outside this host's private network has one of these addresses. */
        boolean isOutside(Set<Ipv4> addresses);

        void ask(Contact member);

        /** Sets whether handshakes leave out this host's address, so that members answer through an unknown NAT. */
        void hideSender(boolean hide);

        void closeHidden();

        void after(Duration delay, Runnable task);
    }

    private final Contact advertised;
    private final Site site;
    private final Mesh mesh;
    private final Consumer<Optional<Finding>> result;
    private final Set<Sighting> answers = new LinkedHashSet<>();
    private final Set<Ipv4> privateSenders = new HashSet<>();
    private Duration retry = FIRST;
    private boolean heard;
    private int answered;
    private boolean asking;

    AddressCheck(Contact advertised, Site site, Mesh mesh, Consumer<Optional<Finding>> result) {
        this.advertised = advertised;
        this.site = site;
        this.mesh = mesh;
        this.result = result;
        mesh.after(FIRST, this::check);
    }

    /** Notes that a SWIM message has arrived directly from this address. */
    void heard(Ipv4 member) {
        if (asking && site.nat().isEmpty() && member.isPublic()) {
            // The message proves nothing: members answer through a NAT only while this host hides its address.
            return;
        }
        if (site.network().isEmpty() || member.isPublic()) {
            heard = true;
        } else if (privateSenders.size() < MAX_ANSWERS) {
            privateSenders.add(member);
        }
    }

    /** Records an answer, unless its sender is in this host's private network and may use the private address. */
    void answer(Sighting sighting) {
        if (answers.size() < MAX_ANSWERS
                && (site.network().isEmpty() || !site.network().equals(sighting.network()))) {
            answers.add(sighting);
        }
    }

    private boolean isReached() {
        return heard || (!privateSenders.isEmpty() && mesh.isOutside(privateSenders));
    }

    private void check() {
        boolean settled =
                isReached() || (answered >= ENOUGH_CHECKS && site.nat().isEmpty() && !mesh.isAlone());
        List<Contact> members = settled ? List.of() : mesh.witnesses();
        heard = false;
        privateSenders.clear();
        if (members.isEmpty()) {
            agree(PERIOD);
            return;
        }
        answers.clear();
        asking = true;
        mesh.hideSender(true);
        ask(members, NatProbe.ROUNDS);
    }

    private void ask(List<Contact> members, int rounds) {
        List<Contact> open = members.stream()
                .filter(member -> answers.stream()
                        .noneMatch(one -> one.byTcp() && one.member().equals(member.ip())))
                .toList();
        if (rounds == 0 || open.isEmpty()) {
            asking = false;
            mesh.hideSender(false);
            conclude(answers.stream()
                    .filter(one -> members.stream().map(Contact::ip).anyMatch(one.member()::equals))
                    .toList());
        } else {
            open.forEach(mesh::ask);
            mesh.after(NatProbe.ROUND, () -> ask(members, rounds - 1));
        }
    }

    private void conclude(List<Sighting> seen) {
        answered += seen.isEmpty() ? 0 : 1;
        if (isReached() || seen.stream().anyMatch(one -> one.address().equals(advertised.ip()))) {
            agree(heard || mesh.isAlone() ? PERIOD : AFTER_AGREEMENT);
            return;
        }
        // The asked members cannot answer at the advertised address. Their sessions are closed, because they would take
        // no detour while they still hear this host.
        mesh.closeHidden();
        result.accept(seen.stream()
                .filter(one -> one.address().isPublic())
                .map(one -> new Finding(one.address(), one.member(), one.byTcp() && one.port() == advertised.port()))
                .filter(one -> one.reached || site.nat().isPresent() || mesh.isAlone())
                .max(Comparator.comparing(Finding::reached)));
        mesh.after(retry, this::check);
        retry = Collections.min(List.of(retry.multipliedBy(2), LONGEST_RETRY));
    }

    private void agree(Duration pause) {
        retry = FIRST;
        result.accept(Optional.empty());
        mesh.after(pause, this::check);
    }
}
