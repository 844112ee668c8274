package io.onlink.feature.meshsettings;

import io.onlink.base.config.Setting;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.HostEntry;
import io.onlink.core.status.Problem;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.proto.v1.Order;
import io.onlink.proto.v1.Receipt;
import io.onlink.proto.v1.Signed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sends one order about the mesh's settings to all hosts that take it, and evaluates their receipts. */
final class Poll {
    /** A host has this long for each answer. Gossip finds a host that has just died within that time. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Each member adds this to the {@link Pace#limit}. */
    private static final Duration PER_HOST = Duration.ofMillis(20);

    private static final int MOST_LISTED = 20;

    private final Coordinator.Parts parts;
    private final SettingsOrders orders;
    private final Pace pace;
    private final List<HostEntry> voters;
    private final List<HostEntry> asked = new ArrayList<>();
    private final Map<NodeName, Receipt> receipts = new TreeMap<>();

    private boolean isOver;

    /** A pending host is asked again after each {@code pause}, until the {@code limit} has passed. */
    record Pace(Duration pause, Duration limit) {}

    Poll(Coordinator.Parts parts, SettingsOrders orders, Pace pace) {
        this.parts = parts;
        this.orders = orders;
        this.pace = pace;
        asked.add(parts.self().host());
        asked.addAll(orders.reachable(parts, Feature.TAKES_SETTINGS));

        // The voters are fixed now, because an ephemeral host that does not answer is soon forgotten.
        voters = voters(parts, orders);
    }

    /** Returns the permanent hosts that take settings, as far as this host has met them. */
    static List<HostEntry> voters(Coordinator.Parts parts, SettingsOrders orders) {

        Set<NodeName> old = tooOld(parts, orders);
        return members(parts).stream()
                .filter(host -> !old.contains(host.name()))
                .filter(host -> host.equals(parts.self().host())
                        ? !orders.settings.present().ephemeral()
                        : parts.hosts().isPermanent(host))
                .toList();
    }

    /** Calls {@code done} when no host is pending any more, or when the time is over. */
    void ask(Order.Builder order, Consumer<Map<NodeName, Receipt>> done) {
        parts.orders().after(pace.limit.plus(PER_HOST.multipliedBy(asked.size())), () -> isOver = true);
        ask(asked, order, done);
    }

    private void ask(List<HostEntry> hosts, Order.Builder order, Consumer<Map<NodeName, Receipt>> done) {
        Signed signed = parts.orders().sign(order);
        parts.orders().send(hosts, host -> signed, PATIENCE, answers -> {
            receipts.putAll(answers);
            asked.stream().filter(parts.hosts()::isRemoved).forEach(host -> receipts.remove(host.name()));
            List<HostEntry> pending = hostsWith(Receipt::getPending).stream()
                    .filter(host -> answers.containsKey(host.name()))
                    .toList();
            if (pending.isEmpty()
                    || isOver
                    || !hostsWith(Receipt::getSuperseded).isEmpty()) {
                done.accept(receipts);
            } else {
                parts.orders().after(pace.pause, () -> ask(pending, order, done));
            }
        });
    }

    List<HostEntry> hostsWith(Predicate<Receipt> which) {
        return asked.stream()
                .filter(host -> receipt(host).filter(which).isPresent())
                .toList();
    }

    private Optional<Receipt> receipt(HostEntry host) {
        return Optional.ofNullable(receipts.get(host.name()));
    }

    /** No other host has got the order then. */
    boolean refusesHere() {
        return receipt(parts.self().host())
                .filter(receipt -> receipt.getRefusal().isEmpty())
                .isEmpty();
    }

    /** Returns the lines of this text from all receipts, each after the names of its hosts. */
    List<String> lines(Function<Receipt, String> text) {
        Map<String, List<NodeName>> hosts = new LinkedHashMap<>();
        receipts.forEach((host, receipt) -> text.apply(receipt)
                .lines()
                .forEach(line ->
                        hosts.computeIfAbsent(line, any -> new ArrayList<>()).add(host)));
        return hosts.entrySet().stream()
                .map(one -> Problem.some(one.getValue()) + ": " + one.getKey())
                .toList();
    }

    /**
     * Says so if at most half of the voters have accepted the order. Without a voter, a partition looks like a
     * scale-in, so a competing change is only reported afterwards.
     */
    Optional<String> minority() {
        List<NodeName> missing = voters.stream()
                .filter(host ->
                        receipt(host).filter(one -> one.getRefusal().isEmpty()).isEmpty())
                .map(HostEntry::name)
                .toList();
        int accepted = voters.size() - missing.size();
        int known = receipts.values().stream().mapToInt(Receipt::getVoters).reduce(voters.size(), Math::max);
        if (2 * accepted > known || known == 0) {
            return Optional.empty();
        }
        String whose = known == voters.size()
                ? ""
                : " that "
                        + hostsWith(receipt -> receipt.getVoters() == known)
                                .get(0)
                                .name() + " knows";
        return Optional.of("only " + accepted + " of " + known + " permanent hosts" + whose + " answer"
                + (missing.isEmpty() ? "" : " (missing: " + Problem.some(missing) + ")"));
    }

    /** A host without a subnet is left out, because it gets the settings before its first peer. */
    private static List<HostEntry> members(Coordinator.Parts parts) {
        return Stream.concat(Stream.of(parts.self().host()), parts.hosts().all().stream())
                .filter(host -> host.state() != HostEntry.State.CHOOSING)
                .toList();
    }

    private static Set<NodeName> tooOld(Coordinator.Parts parts, SettingsOrders orders) {
        Set<Long> current = orders.runsWith(Feature.TAKES_SETTINGS);
        return parts.hosts().all().stream()
                .filter(host -> host.state() == HostEntry.State.ALIVE && !current.contains(host.boot()))
                .map(HostEntry::name)
                .collect(Collectors.toSet());
    }

    /** Why a host does not follow a change. {@code fails} says that the command's job is not done because of that. */
    private record Exemption(NodeName host, String reason, boolean fails) {}

    private List<Exemption> exemptions(Optional<SettingsLine> base, SettingsLine line) {
        List<Setting> changed =
                base.map(SettingsLine::values).orElse(MeshValues.NONE).differences(line.values());
        List<String> keys = changed.isEmpty()
                ? List.copyOf(line.values().byKey().keySet())
                : changed.stream().map(Setting::key).toList();
        Set<NodeName> old = tooOld(parts, orders);
        return members(parts).stream()
                .flatMap(host -> exemption(host, keys, old).stream())
                .toList();
    }

    private Optional<Exemption> exemption(HostEntry host, List<String> keys, Set<NodeName> old) {
        BiFunction<String, Boolean, Optional<Exemption>> because =
                (reason, fails) -> Optional.of(new Exemption(host.name(), reason, fails));
        Receipt receipt = receipts.get(host.name());
        if (old.contains(host.name())) {
            return because.apply("its agent is too old; upgrade Onlink there", true);
        } else if (receipt == null && host.state() != HostEntry.State.ALIVE) {
            return because.apply("is silent, so it was not checked; it gets the change when it returns", false);
        } else if (receipt == null) {
            return asked.contains(host)
                    ? because.apply("does not answer", true)
                    : because.apply("has only just joined", false);
        } else if (!(receipt.getRefusal() + receipt.getRisks()).isEmpty()) {
            return because.apply(
                    (receipt.getRefusal() + receipt.getRisks())
                            .lines()
                            .findFirst()
                            .orElse(""),
                    true);
        } else if (receipt.getPending()) {
            return because.apply("has not applied the change; see 'onlink status " + host.name() + "'", true);
        }
        List<String> own = receipt.getOwn().lines().toList();
        List<String> kept = keys.stream().filter(own::contains).toList();
        if (own.contains(Setting.SHARED_RULES.key())
                && (kept.contains(Setting.ACCESS.key()) || kept.contains(Setting.ALLOW.key()))) {
            return because.apply("has shared-rules: true, so it keeps its own rules", true);
        }
        return kept.isEmpty() ? Optional.empty() : because.apply("keeps its own " + String.join(" and ", kept), false);
    }

    /** Returns how many hosts follow the change from {@code base} to {@code line}, and why the others do not. */
    String summary(Optional<SettingsLine> base, SettingsLine line, String verb) {
        List<Exemption> all = exemptions(base, line);
        int hosts = members(parts).size();
        return (hosts - all.size()) + " of " + hosts
                + (hosts == 1 ? " host " + verb.replaceAll("^follow", "follows") : " hosts " + verb) + " it"
                + all.stream()
                        .sorted(Comparator.comparing(one -> !one.fails))
                        .limit(MOST_LISTED)
                        .map(one -> "\n  " + one.host + ": " + one.reason)
                        .collect(Collectors.joining())
                + (all.size() > MOST_LISTED ? "\n  and " + (all.size() - MOST_LISTED) + " more" : "");
    }

    /** Returns why the command that has issued this line must not end with exit status 0. */
    List<String> failures(Optional<SettingsLine> base, SettingsLine line) {
        List<Exemption> all = exemptions(base, line);
        List<NodeName> failed =
                all.stream().filter(Exemption::fails).map(Exemption::host).toList();
        if (!failed.isEmpty()) {
            return List.of("change " + line.serial() + " is issued, but it is not in force on " + Problem.some(failed));
        }
        return all.size() < members(parts).size()
                ? List.of()
                : List.of("change " + line.serial() + " is issued, but no host follows it");
    }
}
