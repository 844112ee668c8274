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
 * Stands between gossip and the {@link MemberTable}, and lets no member speak for a known node that has a node key. docs/internals/trust.md has
 * the rules. Owned by the agent's thread; times are in nanoseconds of a monotonic clock.
 */
public final class NodeKeyCheck {
    /** Between two requests to confirm the same claim. Each takes a second. */
    static final Duration RETRY = Duration.ofSeconds(2);

    /** A claim is reported when it has been doubted for this time. Gossip has lost a former run by then. */
    static final Duration QUIET = Duration.ofSeconds(10);

    /** How long after a rotation new names need a confirmation. Gossip has lost the hosts with the old key by then. */
    static final Duration AFTER_ROTATION = Duration.ofMinutes(1);

    /** The maximum number of signatures and of requests to confirm in one call. The other claims wait for the next one. */
    static final int MAX_SIGNATURES = 1000;

    static final int MAX_QUESTIONS = 20;

    private final MemberTable members;
    private final ClaimPolicy rules;
    private final Exclusions exclusions;
    private final BiConsumer<Advertisement, Advertisement> confirm;

    /** By boot id. */
    private Map<Long, Doubt> doubts = Map.of();

    private IdentityHashMap<Advertisement, Boolean> signatures = new IdentityHashMap<>();
    private Optional<Set<NodeName>> kept = Optional.empty();
    private long keptUntil;
    private OptionalLong dueAt = OptionalLong.empty();
    private List<Rejection> rejections = List.of();
    private List<NodeName> unconfirmed = List.of();

    private record Doubt(long since, long askAt) {}

    private record Question(Advertisement claim, Advertisement known, Doubt doubt) {}

    /** {@code confirm} is {@code Membership.confirm}. */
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
     * The part of a snapshot that counts. Also takes excluded hosts out of the table.
     *
     * @param confirmed claims that their address has confirmed since the last call
     */
    public MembershipSnapshot filter(MembershipSnapshot heard, Collection<Advertisement> confirmed, long now) {
        if (exclusions.hasNews()) {
            exclude(now);
        }
        kept = kept.filter(any -> now - keptUntil < 0);
        Pass pass = new Pass(heard, confirmed, now);
        heard.alive().forEach(pass::judge);
        pass.addPreferred();
        pass.ask();
        exclusions.heard(pass.removed);
        // The run before a confirmed one may have a higher generation.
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

    /** When {@link #filter} has to see the last snapshot again. */
    public OptionalLong dueAt(long now) {
        return exclusions.hasNews() ? OptionalLong.of(now) : dueAt;
    }

    /** The claims that have not counted for some time. */
    public List<Rejection> rejections() {
        return rejections;
    }

    /** The hosts that get no routes until they show the key of the last rotation, or until {@link #AFTER_ROTATION} is over. */
    public List<NodeName> unconfirmed() {
        return unconfirmed;
    }

    /** One call of {@link #filter}. */
    private final class Pass {
        final List<Advertisement> alive = new ArrayList<>();
        final List<Advertisement> winners = new ArrayList<>();

        /** Known claims beside which a weaker one has passed. */
        final Set<Advertisement> preferred = new HashSet<>();

        final List<Advertisement> removed = new ArrayList<>();
        final List<Question> questions = new ArrayList<>();
        final Map<Long, Doubt> doubted = new HashMap<>();
        final IdentityHashMap<Advertisement, Boolean> checked = new IdentityHashMap<>();
        final List<Rejection> rejected = new ArrayList<>();
        final Set<NodeName> waiting = new TreeSet<>();

        /** Whether several claims have the same new name. The table then chooses one, and the others have to be judged by it. */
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
            } else if (exclusions.isRemoved(claim)) {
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

        /** A member can overwrite the record of a known run, and must not get the weaker claim into the table that way. */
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

        /** Those that have waited longest go first. */
        void ask() {
            questions.sort(Comparator.comparingLong(question -> question.doubt.askAt - now));
            for (Question question : questions.subList(0, Math.min(questions.size(), MAX_QUESTIONS))) {
                confirm.accept(question.claim, question.known);
                doubted.put(question.claim.boot(), new Doubt(question.doubt.since, now + RETRY.toNanos()));
            }
        }

        /** The table keeps the seniority of a node that restarts without one. */
        @SuppressWarnings("ReferenceEquality") // most claims are the table's own objects
        private boolean isSame(Advertisement claim, Advertisement known) {
            return claim == known
                    || known.equals(
                            claim.seniority() == 0 ? claim.ranked(claim.generation(), known.seniority()) : claim);
        }

        private boolean isSuccessor(Advertisement claim, Advertisement known) {
            return claim.key().equals(known.key()) && claim.run().follows(known.run()) && isSigned(claim);
        }

        /** A node IP belongs to the node key that is known there. Its later and earlier runs may use the address; any other claim must take it over. */
        private boolean mayUseAddress(Advertisement claim, @Nullable Advertisement named) {
            Advertisement known = named != null && named.nodeIp().equals(claim.nodeIp()) ? named : at(claim.nodeIp());
            if (known == null || known.key().isEmpty() || isSuccessor(claim, known)) {
                return true;
            }
            if (isEarlierRun(claim, known)) {
                // The table prefers the later run, and has to know this one if that leaves.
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

        /** Replaces the known node, once the agent at its address has confirmed the claim. Returns whether it did. */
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

        /** Whether the known node with the claim's name, if that is at another address, allows it. */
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
                // It is reported as a duplicate name, and cannot win.
                alive.add(claim.withoutRights());
                preferred.add(known);
            } else if (claim.key().equals(known.key()) && isSigned(claim)) {
                return confirmOrAsk(claim, known, reason);
            } else {
                doubt(claim, known, reason);
            }
            return false;
        }

        /** Whether the agent at the claim's address has confirmed the claim. If not, the claim is doubted, and that agent is asked. */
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

        /** If the claim has replaced the known one in gossip, that still counts. */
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

        /** The known node at an address; of several, the one with the oldest claim. */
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
