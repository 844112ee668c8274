package io.onlink.feature.meshsettings;

import io.onlink.base.config.Config;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.Keyring;
import io.onlink.core.loop.Gate;
import io.onlink.core.loop.PassReport;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.Peer;
import io.onlink.core.mesh.Stored;
import io.onlink.core.status.Code;
import io.onlink.core.status.NodeStatus;
import io.onlink.core.status.Problem;
import io.onlink.core.status.Report;
import io.onlink.extension.LiveConfig;
import io.onlink.extension.Subsystem;
import io.onlink.feature.grants.Authority;
import io.onlink.observe.history.History;
import io.onlink.observe.history.HistoryEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the newest line of the mesh's settings that this host knows, and puts its values in force. It is thread-safe.
 *
 * <p>A line is an <em>orphan</em> if this host has none of the mesh keys left with which it stored the line, or if its
 * authority has not signed the line. An orphan stays in force, is not passed on, and gives way to any valid line.
 *
 * <p>Parts of a mesh that do not know of each other can each make a change. A line that gives way to one whose issuer
 * did not know it is <em>lost</em>. That is an error until a later line accounts for it.
 */
public final class MeshSettings implements Subsystem, Gate {
    /** A host keeps the newest lost lines, up to this many. The history has all of them. */
    static final int MAX_LOST = 8;

    private final LiveConfig settings;
    private final Stored<String> file;
    private final Optional<Authority> authority;
    private final History history;
    private final Runnable passSoon;

    private List<String> keys;
    private List<String> storedKeys = List.of();
    private @Nullable SettingsLine inForce;
    /** The newest draft that this host has checked. */
    private @Nullable SettingsLine promise;

    private List<SettingsLine> lost;
    private boolean isSigned;

    private boolean waiting;
    private boolean waitsInThisPass;
    private @Nullable SettingsLine ofThisPass;
    private @Nullable SettingsLine applied;
    private volatile List<NodeName> oldAgents = List.of();

    /** Puts the stored line in force, and changes nothing in the kernel. */
    public MeshSettings(
            LiveConfig settings,
            Stored<String> file,
            Keyring keys,
            Optional<Authority> authority,
            History history,
            Runnable passSoon) {
        this.settings = settings;
        this.file = file;
        this.authority = authority;
        this.history = history;
        this.passSoon = passSoon;
        this.keys = keys.fingerprints();
        lineIn(file.last()).ifPresent(line -> {
            storedKeys = List.of(file.last().get(1).split(" ", -1));
            enforce(line);
        });
        promise = file.last().size() > 2 ? SettingsLine.read(file.last().get(2)).orElse(null) : null;
        if (promise != null && promise.serial() > nextSerial()) {
            // A draft from before the mesh had an authority would outrank the authority's lines.
            promise = null;
        }
        lost = file.last().stream()
                .skip(3)
                .flatMap(text -> SettingsLine.read(text).stream())
                .toList();
        keysChanged(keys);
    }

    /** Returns the line among the lines of the state file {@code settings}. */
    public static Optional<SettingsLine> lineIn(List<String> file) {
        return file.size() >= 2 ? SettingsLine.read(file.get(0)) : Optional.empty();
    }

    private void enforce(SettingsLine line) {
        inForce = line;
        isSigned = isApproved(line.statement(), line.approval());
        settings.followMesh(line.trustedPart(() -> authority)::over);
    }

    boolean hasAuthority() {
        return authority.isPresent();
    }

    boolean isApproved(String statement, String approval) {
        return authority.map(signer -> signer.approves(statement, approval)).orElse(true);
    }

    @Override
    public synchronized void keysChanged(Keyring now) {
        keys = now.fingerprints();
        if (promise != null
                && !keys.contains(promise.key())
                && ((inForce != null && !isOfThisMesh()) || promise.attempt() > SettingsLine.MAX_ATTEMPT / 2)) {
            // The draft of another mesh, or of a removed member that has used up the attempts, would block changes.
            promise = null;
        }
        if (isOfThisMesh() && !keys.equals(storedKeys)) {
            storedKeys = keys;
            store();
        }
    }

    private void store() {
        List<String> lines = new ArrayList<>(List.of(
                SettingsLine.text(inForce()),
                String.join(" ", storedKeys),
                SettingsLine.text(Optional.ofNullable(promise))));
        lost.forEach(line -> lines.add(line.toString()));
        file.keep().accept(lines);
    }

    /** Remembers a draft for the next line, also across a restart, unless this host has checked a newer one. */
    synchronized void promise(SettingsLine draft) {
        if (draft.serial() == nextSerial() && !isOutranked(draft)) {
            promise = draft.unsigned();
            store();
        }
    }

    /** Returns whether a draft that this host has checked would replace this line. */
    synchronized boolean isOutranked(SettingsLine line) {
        return promise != null && promise.isAfter(line.unsigned(), meshKey());
    }

    /** Returns whether a draft that this host has checked would change the present values. */
    synchronized boolean hasOpenDraft() {
        return inForce == null ? promise != null : isOutranked(inForce);
    }

    /** Returns the highest attempt for the next line that this host has checked, or 0. */
    synchronized int checkedAttempt() {
        return promise != null && promise.serial() == nextSerial() ? promise.attempt() : 0;
    }

    /** Returns whether this host has a line of its present mesh, even if the signature of that line fails. */
    synchronized boolean isOfThisMesh() {
        return inForce != null && !Collections.disjoint(keys, storedKeys);
    }

    /** Returns the line that this host passes on. */
    synchronized Optional<SettingsLine> line() {
        return isSigned && isOfThisMesh() ? inForce() : Optional.empty();
    }

    /** Returns the line whose values are in force, which may be an orphan. */
    synchronized Optional<SettingsLine> inForce() {
        return Optional.ofNullable(inForce);
    }

    /**
     * Returns the lost lines that {@code winner} does not account for, and the line in force if it would become one.
     */
    synchronized List<SettingsLine> lostTo(SettingsLine winner) {
        return Stream.concat(inForce().stream(), lost.stream())
                .filter(line -> !winner.accountsFor(line))
                .limit(MAX_LOST)
                .toList();
    }

    /** Describes to a user what the line {@code loser} loses to {@code winner}. */
    static String loss(SettingsLine loser, SettingsLine winner) {
        return "change " + loser.serial() + " of the mesh's settings "
                + (winner.mayHaveForgotten(loser)
                        ? "may be lost, because it is too old to tell whether change " + winner.serial()
                                + " builds on it: "
                        : "gives way to a competing change: ")
                + loser.values().readable().changesTo(winner.values().readable());
    }

    synchronized boolean isWaiting() {
        return waiting && inForce == null;
    }

    synchronized String meshKey() {
        return keys.get(0);
    }

    /** Returns the serial of the next change. An orphan counts, because a host that was off may bring it back. */
    synchronized long nextSerial() {
        long last = inForce().map(line -> line.rank(meshKey())).orElse(0L);
        // An authority signs only lasting serials, and a line that it has not signed must not use them up.
        return 1 + (isSigned ? last : Math.min(last, SettingsLine.LASTING / 2));
    }

    /** Takes the line if it is valid, and newer than this host's. */
    synchronized void offer(SettingsLine offered, NodeName from) {
        boolean isNewer = line().map(own -> offered.isAfter(own, meshKey())).orElse(true);
        // The authority's serials only grow, whatever the mesh key is.
        boolean isReplay = authority.isPresent() && isSigned && inForce != null && inForce.isAfter(offered, meshKey());
        if (!isNewer || isReplay || !isApproved(offered.statement(), offered.approval())) {
            return;
        }
        MeshValues before = inForce().map(SettingsLine::values).orElse(MeshValues.NONE);
        String displaces = inForce()
                .filter(own -> !offered.accountsFor(own))
                .map(own -> offered.mayHaveForgotten(own)
                        ? " may replace a competing change"
                        : " replaces a competing change")
                .orElse("");
        lost = lostTo(offered);
        // The numbers of another mesh say nothing about the drafts of this one.
        promise = offered.serial() < nextSerial() - 1 ? null : promise;
        enforce(offered);
        storedKeys = keys;
        store();
        history.addAndLog(
                HistoryEvent.What.MESH_SETTINGS,
                from.text(),
                "change " + offered.serial() + " of the mesh's settings"
                        + displaces + ", received from " + from + ": "
                        + before.readable().changesTo(offered.values().readable()),
                Map.of("serial", Long.toString(offered.serial())));
        passSoon.run();
    }

    Config present() {
        return settings.get();
    }

    /** Returns the settings that this host would have with the draft. */
    Config with(SettingsLine draft) {
        return draft.over(settings.own());
    }

    /** Returns the keys of the mesh's settings for which this host keeps its own value. */
    List<String> ownKeys() {
        Config own = settings.own();
        return Stream.concat(
                        own.sharedRules().stream(),
                        MeshValues.SETTINGS.stream().filter(setting -> MeshValues.isOwn(own, setting)))
                .distinct()
                .map(Setting::key)
                .toList();
    }

    /** Returns whether a pass has put the present line into the kernel. */
    synchronized boolean isApplied() {
        return Objects.equals(applied, inForce);
    }

    @Override
    public synchronized Set<Feature> advertise(Set<Feature> features) {
        Set<Feature> all = EnumSet.of(Feature.TAKES_SETTINGS);
        all.addAll(features);
        all.remove(Feature.HAS_SETTINGS);
        all.addAll(isOfThisMesh() ? Set.of(Feature.HAS_SETTINGS) : Set.of());
        return all;
    }

    @Override
    public synchronized boolean isClosed(BooleanSupplier memberHasSettings) {
        ofThisPass = inForce;
        waitsInThisPass = !isOfThisMesh() && memberHasSettings.getAsBoolean();
        waiting |= waitsInThisPass;
        return waitsInThisPass;
    }

    @Override
    public synchronized void afterPass(PassReport report) {
        passed(report.result() != null);
        oldAgents = inForce == null
                ? List.of()
                : report.status().view().peers().stream()
                        .filter(peer -> !peer.features().contains(Feature.TAKES_SETTINGS))
                        .map(Peer::name)
                        .toList();
    }

    /** This host is ready only after the pass that has admitted its peers. */
    synchronized void passed(boolean succeeded) {
        if (succeeded) {
            applied = ofThisPass;
            waiting = waitsInThisPass;
        }
    }

    /** Returns {@code reported} with what other hosts compare of the mesh's settings. */
    public Map<String, String> addTo(Map<String, String> reported) {
        Map<String, String> all = new LinkedHashMap<>(reported);
        all.put(
                Report.MESH_SETTINGS,
                line().map(line -> "change " + line.serial()).orElse("none"));
        if (!overridden().isEmpty()) {
            all.put(Report.OWN_SETTINGS, String.join(",", overridden()));
        }
        return all;
    }

    /** Returns the keys that this host names although the mesh has a value for them. */
    private List<String> overridden() {
        Config own = settings.own();
        MeshValues values = line().map(SettingsLine::values).orElse(MeshValues.NONE);
        return Stream.concat(own.sharedRules().stream(), MeshValues.SETTINGS.stream())
                .filter(own::isSet)
                .filter(setting -> values.has(
                        setting == Setting.ALLOW || setting == Setting.SHARED_RULES ? Setting.ACCESS : setting))
                .distinct()
                .map(Setting::key)
                .toList();
    }

    @Override
    public synchronized void describe(NodeStatus.Builder to) {
        to.readyIf(!waiting);
        if (waiting) {
            to.problem(
                    Code.STARTING.error("this host admits no new peer until a member has sent it the mesh's settings"));
        }
        inForce()
                .ifPresent(winner -> lost.forEach(line -> to.problem(Code.MESH_SETTINGS
                        .error(loss(line, winner))
                        .advise("make that change again with 'onlink set --all',"
                                + " or repeat a present value to accept the loss"))));
        if (inForce == null || inForce.values().equals(MeshValues.NONE)) {
            return;
        }
        MeshValues values = inForce.values();
        to.fact(
                "settings",
                "change " + inForce.serial() + " of the mesh sets "
                        + Problem.printable(String.join(", ", values.byKey().keySet())));
        if (line().isEmpty()) {
            to.problem(orphan(values));
        } else if (!oldAgents.isEmpty()) {
            to.problem(Code.MESH_SETTINGS
                    .error("the mesh's settings are not in force on " + Problem.some(oldAgents)
                            + ", whose agent is too old")
                    .advise("upgrade Onlink there"));
        }
        if (!values.readable().equals(values)) {
            to.problem(Code.MESH_SETTINGS
                    .error("this agent cannot read all of the mesh's settings")
                    .advise("upgrade Onlink here"));
        }
        if (!overridden().isEmpty()) {
            to.problem(Code.MESH_SETTINGS
                    .note("this host names " + String.join(", ", overridden())
                            + " itself, so it does not follow the mesh in that")
                    .run("to follow the mesh", "onlink unset " + String.join(" ", overridden())));
        }
    }

    private Problem orphan(MeshValues values) {
        String keysOfValues = String.join(" ", values.readable().byKey().keySet());
        return Code.MESH_SETTINGS
                .error("this host keeps settings "
                        + (isOfThisMesh() ? "that its authority has not signed" : "from a mesh with another key")
                        + ", and cannot pass them on to new hosts")
                .run(
                        "to drop them, run 'onlink unset --all " + keysOfValues + "'; to keep them, run"
                                + (authority.isPresent() ? " on the authority's host" : ""),
                        values.command());
    }
}
