package io.onlink.feature.access;

import io.onlink.base.config.AccessRule;
import io.onlink.base.config.AccessRule.Hosts;
import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.Membership;
import io.onlink.core.gossip.transport.Messenger;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Status;
import io.onlink.core.loop.Trigger;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.Peer;
import io.onlink.core.route.Protection;
import io.onlink.core.route.ReconcileResult;
import io.onlink.core.route.plan.Plan;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Dump;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.nft.TableNames;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import io.onlink.observe.metrics.Metric;
import io.onlink.observe.metrics.Readings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The access rules of a running agent, with their status and metrics. */
public final class AccessControl implements Subsystem {
    private static final int DENIAL_SERIES = 10;

    private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

    private volatile Config config;
    private volatile Bypasses bypasses;
    private final History history;
    private final AccessReconciler reconciler;
    private final AtomicLong repairs = new AtomicLong();

    private volatile @Nullable OtherAddressWatch otherAddresses;
    private volatile Status status = Status.STARTING;

    private AccessControl(Config config, List<Prefix> subnets, History history) throws KernelException {
        this.config = config;
        AccessPolicy policy = new AccessPolicy(config, subnets);
        this.bypasses = new Bypasses(policy);
        this.history = history;
        this.reconciler = new AccessReconciler(policy, this::repaired);
    }

    /**
     * Empty with {@code access: off}. The table of an earlier run or of a saved firewall is then removed.
     *
     * @param guarded whether the packet guard checks the sources on all carriers
     * @throws ExitException if the settings ask for rules, and it does not
     */
    public static Optional<AccessControl> of(Config config, List<Prefix> subnets, boolean guarded, History history)
            throws ExitException, KernelException {
        if (config.access() == Config.AccessMode.OFF) {
            if (AccessTable.remove()) {
                LOG.info("removed the access rules, because access is off");
            }
            return Optional.empty();
        } else if (!guarded) {
            throw ExitException.unavailable(
                    "access: needs the packet guard of nftables, but this kernel supports only tc; run 'modprobe nf_tables', or set access to off");
        }
        return Optional.of(new AccessControl(config, subnets, history));
    }

    /** It has to come before IPsec and the guard.
     * {@code running} gives the instances of services on this host. */
    public Protection protection(Supplier<List<Instance>> running) {
        reconciler.followInstances(running);
        return reconciler;
    }

    /** Lets the rules also close the other addresses of containers. {@code onChange} must ask for a pass. */
    public void watchContainers(Dump dump, Runnable onChange) throws KernelException {
        OtherAddressWatch watch =
                new OtherAddressWatch(config, reconciler.policy().subnets(), dump, onChange);
        reconciler.followOtherAddresses(watch::present);
        otherAddresses = watch;
    }

    /** Takes other rules, or the other of the modes count and enforce; see {@link AccessReconciler#follow}. */
    void follow(Config settings, @Nullable Plan last) {
        config = settings;
        reconciler.follow(settings, last);
        bypasses = new Bypasses(new AccessPolicy(settings, reconciler.policy().subnets()));
    }

    @Override
    public void start(Messenger messenger, Membership membership) {
        begin();
    }

    void begin() {
        reconciler.start();
    }

    @Override
    public void afterPass(PassReport report) {
        status = report.status();
        ReconcileResult result = report.result();
        if (otherAddresses != null && result != null) {
            otherAddresses.follow(result.dump(), report.trigger() == Trigger.TIMER);
        }
    }

    @Override
    public void portsChanged() {
        OtherAddressWatch watch = otherAddresses;
        if (watch != null) {
            watch.linksChanged();
        }
    }

    private void repaired() {
        String text = "another program changed or removed the access rules; restored them";
        repairs.incrementAndGet();
        LOG.warn(text);
        history.add(
                HistoryEvent.What.GUARD_REPAIRED, "", text, Map.of("backend", "nftables", "table", TableNames.ACCESS));
    }

    @Override
    public void describe(NodeStatus.Builder to) {
        AccessPolicy policy = reconciler.policy();
        to.fact(
                "access",
                config.text(Setting.ACCESS) + "; rules for this host: "
                        + policy.rules().size()
                        + (repairs.get() == 0 ? "" : "; repairs after changes by other programs: " + repairs.get()));
        if (!reconciler.isInPlace() && !status.equals(Status.STARTING)) {
            to.problem(Code.ACCESS.error("the access rules cannot be written, so they may be missing or outdated"));
        }
        weakness(config, status.view().peers()).ifPresent(to::problem);
        if (otherAddresses != null) {
            otherAddresses.present().problem().ifPresent(to::problem);
        }
        if (to.isThorough()) {
            BootScript.problem(config, System.getenv()).ifPresent(to::problem);
            List<Peer> peers = status.view().peers();
            unmatched(policy, peers).filter(any -> status.viewComplete()).ifPresent(to::problem);
            try {
                denials(DenialLog.read(), policy, Senders.of(peers)).forEach(to::problem);
            } catch (KernelException e) {
                to.problem(Code.DENIED.note("the recent denials are unknown: " + e.text()));
            }
            try {
                bypasses.problem().ifPresent(to::problem);
            } catch (KernelException e) {
                to.problem(Code.ACCESS.note("the published ports are unknown: " + e.text()));
            }
        }
    }

    static Optional<Problem> weakness(Config config, List<Peer> peers) {
        List<String> gaps = new ArrayList<>();
        if (!peers.stream().allMatch(Peer::requiresEncryption)) {
            gaps.add("without 'encrypt: require', a sender can forge its address");
        }
        if (config.authority().isEmpty()) {
            gaps.add("without grants, a member can choose its name");
        }
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Code.ACCESS.note("the access rules do not stop a hostile member: " + String.join("; ", gaps)));
    }

    /** A prefix may stand for machines that are no members, so only patterns count. {@code Services} has the note for a missing service. */
    static Optional<Problem> unmatched(AccessPolicy policy, List<Peer> peers) {
        Predicate<Hosts> isNobody = hosts ->
                hosts.prefix().isEmpty() && !hosts.covers(policy.config().nodeName()) && count(hosts, peers) == 0;
        List<AccessRule> rules = policy.config().allow().stream()
                .filter(rule ->
                        policy.rules().contains(rule) || rule.to().service().isEmpty())
                .filter(rule -> isNobody.test(policy.rules().contains(rule) ? rule.from() : rule.to()))
                .toList();
        return rules.isEmpty()
                ? Optional.empty()
                : Optional.of(Code.ACCESS
                        .note("no host matches " + Problem.some(rules))
                        .advise("unless those hosts are off, compare the names with 'onlink members'"));
    }

    static List<Problem> denials(DenialLog log, AccessPolicy policy, Senders senders) {
        String verb = policy.config().access() == Config.AccessMode.ENFORCE ? "denied " : "enforce would deny ";
        List<Denial> all = Denial.among(log.flows(), policy, senders);
        List<Problem> notes = new ArrayList<>();
        all.stream()
                .limit(Denial.MOST_SHOWN)
                .forEach(one -> notes.add(Code.DENIED
                        .note(verb + one)
                        .run("to allow it, run" + place(policy.config()), one.command(policy.config()))));
        if (log.full() || all.size() > notes.size()) {
            String text = log.full()
                    ? "the list of denials is full, so new ones may be missing"
                    : verb + (all.size() - notes.size()) + " more";
            notes.add(Code.DENIED.note(text).advise("'nft list table inet " + TableNames.ACCESS + "' shows the list"));
        }
        return notes;
    }

    private static String place(Config config) {
        if (!config.isFromMesh(Setting.ACCESS)) {
            return " on " + config.nodeName();
        }
        return config.authority().isPresent() ? " on the authority's host" : "";
    }

    private static long count(Hosts hosts, List<Peer> peers) {
        return peers.stream()
                .filter(peer -> hosts.prefix()
                        .map(prefix -> peer.destinations().stream().anyMatch(prefix::overlaps))
                        .orElseGet(() -> hosts.covers(peer.name().text())))
                .count();
    }

    /** Reads the kernel's counter last, so that a failure there does not hide a missing table. */
    @Override
    public void measure(Readings to) throws KernelException {
        to.set(Metric.ACCESS_ACTIVE, reconciler.isInPlace() ? 1 : 0, config.text(Setting.ACCESS));
        to.set(Metric.ACCESS_REPAIRS, (double) repairs.get());
        // A rule leaves this host with its service.
        to.set(
                Metric.ACCESS_RULE_HOSTS,
                reconciler.policy().rules().stream()
                        .collect(Collectors.toMap(
                                AccessRule::toString,
                                rule -> count(rule.from(), status.view().peers()))));
        to.set(Metric.ACCESS_DENIED, (double) reconciler.denied());
        to.set(
                Metric.ACCESS_DENIALS,
                Denial.mostFrequent(
                        DenialLog.read(),
                        reconciler.policy(),
                        Senders.of(status.view().peers()),
                        DENIAL_SERIES));
    }

    @Override
    public void close() {
        if (otherAddresses != null) {
            otherAddresses.close();
        }
        reconciler.close();
    }
}
