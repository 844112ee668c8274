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
 * Filters gossip's list of members for the {@link MemberTable}, so that no member can impersonate a known host that has
 * a node key. docs/internals/trust.md has the rules.
 *
 * <p>An advertisement is <em>known</em> if the member table already has it. To get a <em>confirmation</em> of an
 * advertisement, this agent sends random numbers to its node IP. The advertising agent must return them. If the
 * advertisement would replace a known one with the same name or node IP, the run that sent the known one is asked too.
 * The confirmation fails if that run answers with an advertisement other than the new one.
 *
 * <p>Only the loop's thread uses this class. Times are nanoseconds of a monotonic clock.
 */
public final class NodeKeyCheck {
    /**
     * The time between two requests that a host confirm a possibly forged advertisement as its own. It leaves time for
     * the previous request, which needs at least a second to succeed.
     */
    static final Duration RETRY = Duration.ofSeconds(2);

    /**
     * A possibly forged advertisement is reported as rejected only after it has been withheld for this long, so that
     * gossip can first drop the outdated advertisement of an agent that has restarted.
     */
    static final Duration QUIET = Duration.ofSeconds(10);

    /**
     * For this long after a rotation, a host that is not known to have the new mesh key gets routes only if its agent
     * answers a request to confirm its advertisement. Later, gossip has dropped all hosts with only the old key.
     */
    static final Duration AFTER_ROTATION = Duration.ofMinutes(1);

    /** At most this many signatures of advertisements are verified per list of members. The rest wait for the next. */
    static final int MAX_SIGNATURES = 1000;

    /** At most this many hosts are asked at a time to confirm that a possibly forged advertisement is their own. */
    static final int MAX_QUESTIONS = 20;

    private final MemberTable members;
    private final ClaimPolicy rules;
    private final Exclusions exclusions;
    private final BiConsumer<Advertisement, Advertisement> confirm;

    /** By boot id: since when a possibly forged advertisement is withheld, and when to ask its sender to confirm it. */
    private Map<Long, Doubt> doubts = Map.of();

    private IdentityHashMap<Advertisement, Boolean> signatures = new IdentityHashMap<>();
    private Optional<Set<NodeName>> kept = Optional.empty();
    private long keptUntil;
    private OptionalLong dueAt = OptionalLong.empty();
    private List<Rejection> rejections = List.of();
    private List<NodeName> unconfirmed = List.of();

    private record Doubt(long since, long askAt) {}

    private record Question(Advertisement advert, Advertisement known, Doubt doubt) {}

    /**
     * Creates a filter against forged advertisements.
     *
     * @param members has the accepted advertisements, with which new ones are compared
     * @param rules says whether an advertisement's grant requires a certain node key
     * @param confirm asks the sender of its first argument to confirm having sent it. The second argument is the
     *     accepted advertisement that the first would replace, or else the first again
     */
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
     * Returns the authentic part of gossip's list of members. This method also stops routing to hosts that were removed
     * from the mesh, or were not among the recipients of a new mesh key.
     *
     * @param confirmed the advertisements that the agents at the advertised addresses have confirmed as their own since
     *     the last call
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
        // If the agent at a node IP has confirmed an advertisement as its own, the advertisements of other runs for
        // that node IP are dropped, even if they have a higher generation.
        for (Advertisement winner : pass.winners) {
            pass.alive.removeIf(advert -> advert.nodeIp().equals(winner.nodeIp()) && advert.boot() != winner.boot());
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
                .filter(advert -> exclusions.isRemoved(advert) || isLeftOut(advert))
                .forEach(advert -> members.endRoutes(advert, Departure.Cause.REMOVED, now));
    }

    private boolean isLeftOut(Advertisement advert) {
        return kept.isPresent() && !kept.get().contains(advert.name());
    }

    private Set<Long> provenLeaves(MembershipSnapshot heard) {
        if (heard.left().isEmpty()) {
            return heard.left();
        }
        Set<Long> left = new HashSet<>(heard.left());
        for (Advertisement advert : members.peers()) {
            if (left.contains(advert.boot()) && !heard.provesLeave(advert)) {
                left.remove(advert.boot());
            }
        }
        return left;
    }

    /**
     * Returns when {@link #filter} must run again. Returns nothing if that method has no advertisement left to check
     * for forgery, and no host removal or mesh key change left to apply.
     */
    public OptionalLong dueAt(long now) {
        return exclusions.hasNews() ? OptionalLong.of(now) : dueAt;
    }

    /** Returns the advertisements that have been refused as possibly forged for ten seconds or more, with reasons. */
    public List<Rejection> rejections() {
        return rejections;
    }

    /**
     * Returns the hosts that get no routes after a change of the mesh key, until they prove that they have the new key
     * or a minute has passed.
     */
    public List<NodeName> unconfirmed() {
        return unconfirmed;
    }

    /**
     * The working state of one call of {@link #filter}, which sorts gossip's members into authentic and possibly forged
     * ones. It is not a pass of the loop.
     */
    private final class Pass {
        final List<Advertisement> alive = new ArrayList<>();
        final List<Advertisement> winners = new ArrayList<>();

        /** The accepted advertisements that compete with another one for their host name; see {@link #addPreferred}. */
        final Set<Advertisement> preferred = new HashSet<>();

        final List<Advertisement> removed = new ArrayList<>();
        final List<Question> questions = new ArrayList<>();
        final Map<Long, Doubt> doubted = new HashMap<>();
        final IdentityHashMap<Advertisement, Boolean> checked = new IdentityHashMap<>();
        final List<Rejection> rejected = new ArrayList<>();
        final Set<NodeName> waiting = new TreeSet<>();

        /**
         * True if several advertisements use a host name that no peer has yet. The member table picks one of them, and
         * the filter must run again to check the others against it.
         */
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

        void judge(Advertisement advert) {
            Advertisement known = members.peer(advert.name());
            if (known != null && isSame(advert, known)) {
                alive.add(advert);
                return;
            }
            if (exclusions.isRemoved(advert)) {
                removed.add(advert);
                return;
            }
            undecided |= known == null && !newNames.add(advert.name());
            if (rules.namesKey(advert) && !isSigned(advert)) {
                doubt(advert, known, "its grant names a node key, which has not signed it");
            } else if (mayUseAddress(advert, known)
                    && mayUseName(advert, known)
                    && (!isLeftOut(advert) || confirmOrAsk(advert, advert, ""))) {
                alive.add(advert);
            }
        }

        /**
         * Adds each advertisement in {@link #preferred} to the filter's result, unless its run is there already. It can
         * be missing if a forgery has replaced it in gossip. Its competitor would then win the host name.
         */
        void addPreferred() {
            if (!preferred.isEmpty()) {
                Set<List<?>> passed = alive.stream()
                        .map(advert -> List.of(advert.name(), advert.boot(), advert.key()))
                        .collect(Collectors.toSet());
                preferred.stream()
                        .filter(known -> !passed.contains(List.of(known.name(), known.boot(), known.key())))
                        .forEach(alive::add);
            }
        }

        /**
         * Asks hosts to confirm that they sent the advertisements that are withheld as possibly forged. A request is
         * due at once and then every two seconds; those that have been due longest are sent first.
         */
        void ask() {
            questions.sort(Comparator.comparingLong(question -> question.doubt.askAt - now));
            for (Question question : questions.subList(0, Math.min(questions.size(), MAX_QUESTIONS))) {
                confirm.accept(question.advert, question.known);
                doubted.put(question.advert.boot(), new Doubt(question.doubt.since, now + RETRY.toNanos()));
            }
        }

        /**
         * Returns whether {@code advert} equals the accepted advertisement {@code known}. Seniority is ignored if it is
         * 0 in {@code advert}, because the member table keeps the old seniority for an agent that has just restarted.
         */
        @SuppressWarnings("ReferenceEquality") // An unchanged advertisement is usually the same object.
        private boolean isSame(Advertisement advert, Advertisement known) {
            return advert == known
                    || known.equals(
                            advert.seniority() == 0 ? advert.ranked(advert.generation(), known.seniority()) : advert);
        }

        private boolean isSuccessor(Advertisement advert, Advertisement known) {
            return advert.key().equals(known.key()) && advert.run().follows(known.run()) && isSigned(advert);
        }

        /**
         * Returns whether {@code advert} may use its node IP. If a peer with a node key has that IP, either that key
         * must have signed {@code advert}, or the agent at that IP must confirm having sent it.
         *
         * @param named the already accepted advertisement with the same host name, if any
         */
        private boolean mayUseAddress(Advertisement advert, @Nullable Advertisement named) {
            Advertisement known = named != null && named.nodeIp().equals(advert.nodeIp()) ? named : at(advert.nodeIp());
            if (known == null || known.key().isEmpty() || isSuccessor(advert, known)) {
                return true;
            }
            if (isEarlierRun(advert, known)) {
                // The advertisement is from an earlier run of the host's agent. It goes to the member table too, which
                // routes by the later run's advertisement, but falls back to this one if the later run leaves the mesh.
                if (isHeard(known)) {
                    preferred.add(known);
                }
                return true;
            }
            return takeOver(advert, known);
        }

        private boolean isEarlierRun(Advertisement advert, Advertisement known) {
            return advert.name().equals(known.name())
                    && advert.key().equals(known.key())
                    && advert.boot() != known.boot()
                    && !advert.supersedes(known)
                    && (isHeard(known) || heard.provesLeave(known))
                    && isSigned(advert);
        }

        /**
         * Returns whether {@code advert} replaces {@code known}, the accepted advertisement with the same node IP. For
         * that, the agent at that node IP must confirm having sent {@code advert}.
         */
        private boolean takeOver(Advertisement advert, Advertisement known) {
            boolean sameName = advert.name().equals(known.name());
            if (sameName && rules.namesKey(known) && !rules.namesKey(advert)) {
                doubt(
                        advert,
                        known,
                        "the grant of " + known.name() + " names another node key; sign a grant for the new one");
                return false;
            }
            boolean replaces = confirmOrAsk(
                    advert,
                    known,
                    "the agent at " + known.address() + " is known by the node key "
                            + known.key().map(NodeKey::fingerprint).orElseThrow()
                            + ", and does not confirm this claim");
            if (replaces && !sameName) {
                members.endRoutes(known, Departure.Cause.REPLACED, now);
            }
            return replaces;
        }

        /**
         * Returns whether {@code advert} may use its host name. {@code known} is the already accepted advertisement
         * with that name, if any, and can have a different node IP.
         */
        private boolean mayUseName(Advertisement advert, @Nullable Advertisement known) {
            if (known == null
                    || known.nodeIp().equals(advert.nodeIp())
                    || known.key().isEmpty()
                    || known.claim().hasGivenUp()
                    || isSuccessor(advert, known)) {
                return true;
            }
            String reason = "the host at " + known.address() + " has this name; give the one at " + advert.address()
                    + " another node-name" + (isHeard(known) ? "" : ifGone(known.name()));
            if (isHeard(known)
                    && advert.boot() != known.boot()
                    && !known.subnets().isEmpty()) {
                // The member table gets the new advertisement without subnets and seniority. So the known advertisement
                // keeps the host name, and the new one is reported as a duplicate name.
                alive.add(advert.withoutRights());
                preferred.add(known);
            } else if (advert.key().equals(known.key()) && isSigned(advert)) {
                return confirmOrAsk(advert, known, reason);
            } else {
                doubt(advert, known, reason);
            }
            return false;
        }

        /**
         * Returns the end of a duplicate-name message: the command that frees {@code name} if its first owner is gone
         * for good. With grants, that is not {@code onlink remove}, which would also revoke the new owner's grant.
         */
        private String ifGone(NodeName name) {
            return ". If the first host is gone for good, run "
                    + (rules.approver().isPresent()
                            ? "on the authority's host: onlink invite " + name
                                    + " ADDRESS --replace | ssh root@ADDRESS onlink join"
                            : "'onlink remove " + name + " --keep-key'");
        }

        /**
         * Returns whether the sender of {@code advert} has confirmed having sent it. If not, withholds {@code advert}
         * and asks the sender. A replacement is refused without asking if either sender is behind shared NAT.
         *
         * @param known the accepted advertisement that {@code advert} would replace, or else {@code advert} itself
         * @param reason the text of the rejection if no confirmation comes; empty to report no rejection
         */
        private boolean confirmOrAsk(Advertisement advert, Advertisement known, String reason) {
            if (!advert.equals(known) && (advert.hasPlaceholder() || known.hasPlaceholder())) {
                doubt(
                        advert,
                        known,
                        advert.name().equals(known.name())
                                ? "it does not follow the known claim of " + known.name()
                                        + ", whose host still answers; if both are the same host, reboot it"
                                : "its node key gives it the same placeholder as " + known.name()
                                        + "; run 'onlink reset' on " + advert.name() + ", and join again");
                return false;
            }
            if (confirmed.contains(advert)) {
                winners.add(advert);
                kept.ifPresent(names -> names.add(advert.name()));
                return true;
            }
            Doubt doubt = doubt(advert, known.equals(advert) ? null : known, reason);
            if (now - doubt.askAt >= 0) {
                questions.add(new Question(advert, known, doubt));
            }
            return false;
        }

        /**
         * Withholds {@code advert} as possibly forged, and reports {@code reason} if that lasts ten seconds. If the
         * accepted advertisement {@code known} has the same boot id, it goes into the filter's result instead.
         *
         * @return since when {@code advert} is withheld, and when to ask its sender for a confirmation
         */
        private Doubt doubt(Advertisement advert, @Nullable Advertisement known, String reason) {
            Doubt doubt = doubts.getOrDefault(advert.boot(), new Doubt(now, now));
            doubted.put(advert.boot(), doubt);
            if (known != null && known.boot() == advert.boot()) {
                alive.add(known);
            }
            if (now - doubt.since >= QUIET.toNanos() && !reason.isEmpty()) {
                rejected.add(new Rejection(advert.name().text(), Rejection.Reason.NODE_KEY, reason));
            } else if (reason.isEmpty() && now - doubt.since >= RETRY.toNanos()) {
                waiting.add(advert.name());
            }
            return doubt;
        }

        private boolean isSigned(Advertisement advert) {
            Boolean signed = checked.getOrDefault(advert, signatures.get(advert));
            if (signed == null && verifications++ >= MAX_SIGNATURES) {
                return false;
            }
            boolean valid = signed != null
                    ? signed
                    : advert.run().identity().filter(Identity::isSigned).isPresent();
            checked.put(advert, valid);
            return valid;
        }

        private boolean isHeard(Advertisement advert) {
            if (runs == null) {
                runs = heard.alive().stream().map(Advertisement::boot).collect(Collectors.toSet());
            }
            return runs.contains(advert.boot());
        }

        /** Returns the advertisement of the peer with this node IP, or null. Among several, the oldest claim wins. */
        private @Nullable Advertisement at(Ipv4 nodeIp) {
            if (byAddress == null) {
                byAddress = members.peers().stream()
                        .collect(Collectors.toMap(
                                Advertisement::nodeIp,
                                advert -> advert,
                                (one, other) -> Collections.min(List.of(one, other), Ownership.BY_SENIORITY)));
            }
            return byAddress.get(nodeIp);
        }
    }
}
