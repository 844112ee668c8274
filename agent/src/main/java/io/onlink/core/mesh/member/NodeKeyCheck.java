package io.onlink.core.mesh.member;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.key.NodeKey;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.MembershipSnapshot;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicy;
import io.onlink.core.mesh.claim.Ownership;
import io.onlink.core.mesh.claim.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This check filters gossip for the {@link MemberTable}, so that no member can impersonate a known host that has a node
 * key (its own signing key). docs/internals/trust.md has the rules. A <em>claim</em> here is a host's advertisement.
 * Only the route loop's thread uses this class. Times are nanoseconds of a monotonic clock.
 */
public final class NodeKeyCheck {
    /** A host is asked at this interval to confirm a doubtful advertisement. A confirmation takes a second or more. */
    static final Duration RETRY = Duration.ofSeconds(2);

    /** A refused advertisement is reported only after this time, in which gossip drops a restarted agent's old one. */
    static final Duration QUIET = Duration.ofSeconds(10);

    /** For this long after a key rotation, new hosts must prove the new key. Gossip drops old-key hosts by then. */
    static final Duration AFTER_ROTATION = Duration.ofMinutes(1);

    /** One call of {@link #filter} verifies at most this many signatures. Further ones wait for a later call. */
    static final int MAX_SIGNATURES = 1000;

    /** One call of {@link #filter} asks at most this many hosts to confirm their advertisements. */
    static final int MAX_QUESTIONS = 20;

    private final MemberTable members;
    private final ClaimPolicy rules;
    private final Exclusions exclusions;
    private final BiConsumer<Advertisement, Advertisement> confirm;

    /** The map has the advertisements that are not accepted yet, by the boot ids of their agents. */
    private Map<Long, Doubt> doubts = Map.of();

    private IdentityHashMap<Advertisement, Boolean> signatures = new IdentityHashMap<>();
    private Optional<Set<NodeName>> kept = Optional.empty();
    private long keptUntil;
    private OptionalLong dueAt = OptionalLong.empty();
    private List<Rejection> rejections = List.of();
    private List<NodeName> unconfirmed = List.of();

    private record Doubt(long since, long askAt) {}

    private record Question(Advertisement claim, Advertisement known, Doubt doubt) {}

    /** {@code confirm} takes a new and a known advertisement, and asks the advertiser to confirm the new one. */
    public NodeKeyCheck(
            MemberTable members,
            ClaimPolicy rules,
            Exclusions exclusions,
            BiConsumer<Advertisement, Advertisement> confirm) {
        this.members = members;
        this.rules = rules;
        this.exclusions = exclusions;
        this.confirm = confirm;
    }

    /**
     * Returns the authentic part of gossip's list of members. It also stops routing to hosts that were removed from the
     * mesh, or left out of a key rotation.
     *
     * @param confirmed the advertisements that were confirmed since the last call, each by the agent at its address
     */
    public MembershipSnapshot filter(MembershipSnapshot heard, Collection<Advertisement> confirmed, long now) {
        if (exclusions.hasNews()) {
            exclude(now);
        }
        if (now - keptUntil >= 0) {
            kept = Optional.empty();
        }
        Pass pass = new Pass(heard, confirmed, now);
        heard.alive().forEach(pass::judge);
        pass.addPreferred();
        pass.ask();
        exclusions.heard(pass.removed);
        // A confirmed claim displaces all others at its node IP, even an older claim with a higher generation.
        for (Advertisement winner : pass.winners) {
            pass.alive.removeIf(run -> run.nodeIp().equals(winner.nodeIp()) && run.boot() != winner.boot());
        }
        doubts = pass.doubted;
        signatures = pass.checked;
        rejections = List.copyOf(pass.rejected);
        unconfirmed = List.copyOf(pass.waiting);
        boolean again = !doubts.isEmpty() || pass.undecided;
        dueAt = again ? OptionalLong.of(now + RETRY.toNanos() / 2) : OptionalLong.empty();
        return new MembershipSnapshot(pass.alive, provenLeaves(heard), heard.malformed(), heard.complete());
    }

    private void exclude(long now) {
        exclusions.takeNews().ifPresent(names -> {
            kept = Optional.of(new HashSet<>(names));
            keptUntil = now + AFTER_ROTATION.toNanos();
        });
        members.peers().stream()
                .filter(peer -> exclusions.isRemoved(peer) || isLeftOut(peer))
                .forEach(peer -> members.endRoutes(peer, Departure.Cause.REMOVED, now));
    }

    private boolean isLeftOut(Advertisement claim) {
        return kept.isPresent() && !kept.get().contains(claim.name());
    }

    private Set<Long> provenLeaves(MembershipSnapshot heard) {
        if (heard.left().isEmpty()) {
            return heard.left();
        }
        Set<Long> left = new HashSet<>(heard.left());
        for (Advertisement peer : members.peers()) {
            if (left.contains(peer.boot()) && !heard.provesLeave(peer)) {
                left.remove(peer.boot());
            }
        }
        return left;
    }

    /** Returns when {@link #filter} must run again, or nothing if no advertisement or removal is pending. */
    public OptionalLong dueAt(long now) {
        return exclusions.hasNews() ? OptionalLong.of(now) : dueAt;
    }

    /** Returns the advertisements that this check has refused for at least {@link #QUIET}, each with the reason. */
    public List<Rejection> rejections() {
        return rejections;
    }

    /** Returns the hosts that are not routed to until they prove the new mesh key, or {@link #AFTER_ROTATION} ends. */
    public List<NodeName> unconfirmed() {
        return unconfirmed;
    }

    /** A pass checks the advertisements in one list of members, and collects the results for {@link #filter}. */
    private final class Pass {
        final List<Advertisement> alive = new ArrayList<>();
        final List<Advertisement> winners = new ArrayList<>();

        /** These known advertisements must stay in the filter's output to outrank a weaker one with the same name. */
        final Set<Advertisement> preferred = new HashSet<>();

        final List<Advertisement> removed = new ArrayList<>();
        final List<Question> questions = new ArrayList<>();
        final Map<Long, Doubt> doubted = new HashMap<>();
        final IdentityHashMap<Advertisement, Boolean> checked = new IdentityHashMap<>();
        final List<Rejection> rejected = new ArrayList<>();
        final Set<NodeName> waiting = new TreeSet<>();

        /** Several advertisements use the same new host name. One is picked now, and the others are checked later. */
        boolean undecided;

        private final MembershipSnapshot heard;
        private final Collection<Advertisement> confirmed;
        private final long now;
        private final Set<NodeName> newNames = new HashSet<>();
        private @Nullable Map<Ipv4, Advertisement> byAddress;
        private @Nullable Set<Long> runs;
        private int verifications;

        Pass(MembershipSnapshot heard, Collection<Advertisement> confirmed, long now) {
            this.heard = heard;
            this.confirmed = confirmed;
            this.now = now;
        }

        void judge(Advertisement claim) {
            Advertisement known = members.peer(claim.name());
            if (known != null && isSame(claim, known)) {
                alive.add(claim);
                return;
            }
            if (exclusions.isRemoved(claim)) {
                removed.add(claim);
                return;
            }
            undecided |= known == null && !newNames.add(claim.name());
            if (rules.namesKey(claim) && !isSigned(claim)) {
                doubt(claim, known, "its grant names a node key, which has not signed it");
            } else if (mayUseAddress(claim, known)
                    && mayUseName(claim, known)
                    && (!isLeftOut(claim) || confirmOrAsk(claim, claim, ""))) {
                alive.add(claim);
            }
        }

        /** Restores known advertisements that a member has overwritten in gossip, so that no weaker rival wins. */
        void addPreferred() {
            if (!preferred.isEmpty()) {
                Set<List<?>> passed = alive.stream()
                        .map(run -> List.of(run.name(), run.boot(), run.key()))
                        .collect(Collectors.toSet());
                preferred.stream()
                        .filter(known -> !passed.contains(List.of(known.name(), known.boot(), known.key())))
                        .forEach(alive::add);
            }
        }

        /** Asks hosts to confirm their doubtful advertisements, beginning with those that have waited longest. */
        void ask() {
            questions.sort(Comparator.comparingLong(question -> question.doubt.askAt - now));
            for (Question question : questions.subList(0, Math.min(questions.size(), MAX_QUESTIONS))) {
                confirm.accept(question.claim, question.known);
                doubted.put(question.claim.boot(), new Doubt(question.doubt.since, now + RETRY.toNanos()));
            }
        }

        /** Returns whether both advertisements are equal, ignoring the seniority if that of {@code claim} is 0. */
        @SuppressWarnings("ReferenceEquality") // An unchanged advertisement is usually the same object.
        private boolean isSame(Advertisement claim, Advertisement known) {
            return claim == known
                    || known.equals(
                            claim.seniority() == 0 ? claim.ranked(claim.generation(), known.seniority()) : claim);
        }

        private boolean isSuccessor(Advertisement claim, Advertisement known) {
            return claim.key().equals(known.key()) && claim.run().follows(known.run()) && isSigned(claim);
        }

        /**
         * Returns whether the advertisement {@code claim} may use its node IP. A node IP belongs to the node key known
         * at that address, also across agent restarts, so any other advertiser needs a confirmation from that address.
         *
         * @param named the known advertisement with the same host name, if any
         */
        private boolean mayUseAddress(Advertisement claim, @Nullable Advertisement named) {
            Advertisement known = named != null && named.nodeIp().equals(claim.nodeIp()) ? named : at(claim.nodeIp());
            if (known == null || known.key().isEmpty() || isSuccessor(claim, known)) {
                return true;
            }
            if (isEarlierRun(claim, known)) {
                // The host's newer agent wins, but the older agent's advertisement is needed if the newer one leaves.
                if (isHeard(known)) {
                    preferred.add(known);
                }
                return true;
            }
            return takeOver(claim, known);
        }

        private boolean isEarlierRun(Advertisement claim, Advertisement known) {
            return claim.name().equals(known.name())
                    && claim.key().equals(known.key())
                    && claim.boot() != known.boot()
                    && !claim.supersedes(known)
                    && (isHeard(known) || heard.provesLeave(known))
                    && isSigned(claim);
        }

        /** Returns whether {@code claim} replaces the {@code known} advertisement; the advertiser must confirm it. */
        private boolean takeOver(Advertisement claim, Advertisement known) {
            boolean sameName = claim.name().equals(known.name());
            if (sameName && rules.namesKey(known) && !rules.namesKey(claim)) {
                doubt(
                        claim,
                        known,
                        "the grant of " + known.name() + " names another node key; sign a grant for the new one");
                return false;
            }
            boolean replaces = confirmOrAsk(
                    claim,
                    known,
                    "the agent at " + known.address() + " is known by the node key "
                            + known.key().map(NodeKey::fingerprint).orElseThrow()
                            + ", and does not confirm this claim");
            if (replaces && !sameName) {
                members.endRoutes(known, Departure.Cause.REPLACED, now);
            }
            return replaces;
        }

        /** Returns whether {@code claim} may use its host name, which {@code known} may hold at another address. */
        private boolean mayUseName(Advertisement claim, @Nullable Advertisement known) {
            if (known == null
                    || known.nodeIp().equals(claim.nodeIp())
                    || known.key().isEmpty()
                    || known.claim().hasGivenUp()
                    || isSuccessor(claim, known)) {
                return true;
            }
            String reason = "the host at " + known.address() + " has this name; give the one at " + claim.address()
                    + " another node-name, or run 'onlink remove " + known.name() + " --keep-key'";
            if (isHeard(known)
                    && claim.boot() != known.boot()
                    && !known.subnets().isEmpty()) {
                // Stripped of subnets and seniority, the new advertisement loses, and is reported as a duplicate name.
                alive.add(claim.withoutRights());
                preferred.add(known);
            } else if (claim.key().equals(known.key()) && isSigned(claim)) {
                return confirmOrAsk(claim, known, reason);
            } else {
                doubt(claim, known, reason);
            }
            return false;
        }

        /**
         * Returns whether the agent at the advertised address has confirmed the advertisement {@code claim}. If not,
         * that advertisement is held back, and that agent is asked. If {@code claim} differs from {@code known}, and
         * either host is behind a shared NAT address, {@code claim} is held back without asking.
         */
        private boolean confirmOrAsk(Advertisement claim, Advertisement known, String reason) {
            if (!claim.equals(known) && (claim.hasPlaceholder() || known.hasPlaceholder())) {
                doubt(
                        claim,
                        known,
                        claim.name().equals(known.name())
                                ? "it does not follow the known claim of " + known.name()
                                        + ", whose host still answers; if both are the same host, reboot it"
                                : "its node key gives it the same placeholder as " + known.name()
                                        + "; run 'onlink reset' on " + claim.name() + ", and join again");
                return false;
            }
            if (confirmed.contains(claim)) {
                winners.add(claim);
                kept.ifPresent(names -> names.add(claim.name()));
                return true;
            }
            Doubt doubt = doubt(claim, known.equals(claim) ? null : known, reason);
            if (now - doubt.askAt >= 0) {
                questions.add(new Question(claim, known, doubt));
            }
            return false;
        }

        /** Holds back the advertisement {@code claim}, and keeps {@code known} if gossip has overwritten it. */
        private Doubt doubt(Advertisement claim, @Nullable Advertisement known, String reason) {
            Doubt doubt = doubts.getOrDefault(claim.boot(), new Doubt(now, now));
            doubted.put(claim.boot(), doubt);
            if (known != null && known.boot() == claim.boot()) {
                alive.add(known);
            }
            if (now - doubt.since >= QUIET.toNanos() && !reason.isEmpty()) {
                rejected.add(new Rejection(claim.name().text(), Rejection.Reason.NODE_KEY, reason));
            } else if (reason.isEmpty() && now - doubt.since >= RETRY.toNanos()) {
                waiting.add(claim.name());
            }
            return doubt;
        }

        private boolean isSigned(Advertisement claim) {
            Boolean signed = checked.getOrDefault(claim, signatures.get(claim));
            if (signed == null && verifications++ >= MAX_SIGNATURES) {
                return false;
            }
            boolean valid = signed != null
                    ? signed
                    : claim.run().identity().filter(Identity::isSigned).isPresent();
            checked.put(claim, valid);
            return valid;
        }

        private boolean isHeard(Advertisement run) {
            if (runs == null) {
                runs = heard.alive().stream().map(Advertisement::boot).collect(Collectors.toSet());
            }
            return runs.contains(run.boot());
        }

        /** Returns the known host with this node IP, or null. Among several hosts, the most senior one is returned. */
        private @Nullable Advertisement at(Ipv4 nodeIp) {
            if (byAddress == null) {
                byAddress = members.peers().stream()
                        .collect(Collectors.toMap(
                                Advertisement::nodeIp,
                                peer -> peer,
                                (one, other) -> Collections.min(List.of(one, other), Ownership.BY_SENIORITY)));
            }
            return byAddress.get(nodeIp);
        }
    }
}
