package io.onlink.feature.meshsettings.command;

import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.client.AgentLookup;
import io.onlink.command.client.KeyJob;
import io.onlink.core.status.Problem;
import io.onlink.feature.meshsettings.MeshValues;
import io.onlink.feature.meshsettings.SettingsChange;
import io.onlink.feature.meshsettings.SettingsLine;
import io.onlink.feature.meshsettings.SettingsPage;
import io.onlink.feature.meshsettings.SettingsState;
import io.onlink.feature.rotation.command.SignedJobs;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Has the agent check and issue a change of the mesh's settings, and signs it if this host has the authority's key. */
public final class Issuer {
    /** A new serial may exceed the highest one that is known to be signed by this much. */
    private static final long MAX_LEAP = 1000;

    private final Invocation call;
    private final SignedJobs jobs;
    private final SettingsClient client;
    private final SettingsState state;
    private final SettingsChange.Mode mode;

    /** The authority signs no higher serial, so that no agent can make it use up those that last. */
    private final long highest;

    /** The authority's last line, unless the agent shows it or a later signed one. No agent may undo a change. */
    private final Optional<SettingsLine> missed;

    /** Whether the authority has signed a line after the agent's. That line may still turn up and win. */
    private final boolean isLineOutstanding;

    public Issuer(Invocation call) throws ConfigException, ExitException {
        this.call = call;
        this.jobs = new SignedJobs(call);
        this.client = new SettingsClient(AgentLookup.exact(call));
        SettingsState told = client.state();
        Optional<SettingsLine> last =
                signs() ? jobs.directory.orElseThrow().lastSettings(SettingsLine::parse) : Optional.empty();
        // A line that the authority has signed before must never outrank a later one, even if all hosts have lost it.
        Optional<SettingsLine> lastSigned =
                signs() ? jobs.directory.orElseThrow().lastSignedSettings(SettingsLine::parse) : Optional.empty();
        this.state = lastSigned.map(told::after).orElse(told);
        Optional<SettingsLine> verified = told.line().filter(this::isSigned);
        this.highest = MAX_LEAP
                + Stream.concat(lastSigned.stream(), verified.stream())
                        .mapToLong(SettingsLine::serial)
                        .reduce(SettingsLine.LASTING / 2, Math::max);
        this.missed =
                last.filter(signed -> verified.filter(line -> line.equals(signed) || line.serial() > signed.serial())
                        .isEmpty());
        this.isLineOutstanding = lastSigned.map(SettingsLine::serial).orElse(0L)
                > verified.map(SettingsLine::serial).orElse(0L);
        this.mode = call.has(Options.DRY_RUN)
                ? SettingsChange.Mode.DRY
                : call.has(Options.ANYWAY) ? SettingsChange.Mode.FORCE : SettingsChange.Mode.SAFE;
    }

    /** Returns the newest values that this host knows. */
    public MeshValues present() {
        return missed.map(SettingsLine::values).orElse(state.values());
    }

    public boolean signs() {
        return jobs.signs();
    }

    /** The agent must not get the authority's signature for values that the authority has never signed. */
    private boolean isTrusted() {
        return missed.isEmpty()
                && state.kind() != SettingsState.Kind.ORPHAN
                && state.line().filter(this::isSigned).isPresent();
    }

    /** Without an authority, every line counts as signed. */
    private boolean isSigned(SettingsLine line) {
        return !signs() || jobs.approve(line.statement()).equals(line.approval());
    }

    /**
     * Returns the values on which a change builds.
     *
     * @param replaced the settings whose whole value the command gives or removes
     * @throws ExitException if the present values cannot be built on, and the command would drop one unnoticed
     */
    public MeshValues base(Collection<Setting> replaced) throws ExitException {
        if (isTrusted()) {
            return present();
        }
        List<String> left = MeshValues.SETTINGS.stream()
                .filter(setting -> present().has(setting) && !replaced.contains(setting))
                .map(Setting::key)
                .toList();
        if (!left.isEmpty()) {
            throw new ExitException(
                    1,
                    (missed.isEmpty()
                                    ? "this host's settings come from another mesh key or authority"
                                    : "this host lacks the authority's last change")
                            + ", so the command has to set or unset "
                            + String.join(" and ", left)
                            + " too\nNothing was changed. To keep the present values, check and run: "
                            + present().command());
        }
        return MeshValues.NONE;
    }

    /** Returns whether the mesh has these values already, so that no new line is needed. */
    public boolean has(MeshValues values) {
        return values.equals(present())
                && !isLineOutstanding
                && state.kind() != SettingsState.Kind.CONTESTED
                && (isTrusted() || (state.line().isEmpty() && missed.isEmpty()));
    }

    /** Returns the number of the change that has these values. */
    public long serialOf(MeshValues values) {
        return has(values) ? state.line().map(SettingsLine::serial).orElse(0L) : state.serial();
    }

    /**
     * Tries the values on all hosts, and issues them unless this is a dry run.
     *
     * @return why the job is not done although the values are issued; empty if it is done
     * @throws ExitException if nothing was changed
     */
    public String issue(MeshValues values) throws ExitException {
        SettingsLine line = state.line().orElse(null);
        if (has(values)) {
            // Without a line, only the other hosts can tell whether this host has missed the first change.
            // That is a dry run, because a stored draft would make the next command issue a line.
            String error = line == null && mode != SettingsChange.Mode.FORCE
                    ? check(state.draft(values), SettingsChange.Mode.DRY, new ArrayList<>())
                    : "";
            if (!error.isEmpty()) {
                throw refusal(error);
            }
            if (signs() && line != null && mode != SettingsChange.Mode.DRY) {
                // The command that issued this line may have ended before it could record that.
                jobs.directory.orElseThrow().keepSettings(line.toString());
            }
            call.out()
                    .println("the mesh already has these settings"
                            + (line == null ? "" : ", since change " + line.serial()));
            return line == null || mode == SettingsChange.Mode.DRY
                    ? ""
                    : attempt(SettingsPage.issue(line, mode), call.out()::println);
        } else if (signs() && state.serial() > highest) {
            throw new ExitException(1, "the agent asks for a number of a change that an authority does not sign");
        } else if (state.serial() > SettingsLine.MAX_SERIAL) {
            throw new ExitException(
                    1, "a member has used up the numbers of changes; remove that host, or run 'onlink key rotate'");
        }
        // The command that was refused for these losses may have been interrupted before it could show them.
        state.lost().forEach(loss -> call.out().println("note: as found before, " + Problem.printable(loss.text())));
        List<String> summary = new ArrayList<>();
        SettingsLine draft = state.draft(values, missed.or(state::line));
        String error = check(draft, mode, summary);
        if (error.contains(SettingsChange.RIVAL)) {
            draft = new SettingsLine(
                    draft.serial(), client.state().attempt(), draft.key(), draft.past(), values, draft.approval());
            error = check(draft, mode, summary);
        }
        if (error.isEmpty() && mode != SettingsChange.Mode.DRY) {
            SettingsLine signed = draft.signed(jobs.approve(draft.statement()));
            if (signs()) {
                jobs.directory.orElseThrow().keepSignedSettings(signed.toString());
            }
            error = attempt(SettingsPage.issue(signed, mode), summary::add);
            if (signs() && !summary.isEmpty()) {
                jobs.directory.orElseThrow().keepSettings(signed.toString());
            }
        }
        if (summary.isEmpty()) {
            throw refusal(error);
        }
        call.out()
                .println((mode == SettingsChange.Mode.DRY ? "the change would be: " : "change " + draft.serial() + ": ")
                        + present().changesTo(values));
        summary.forEach(call.out()::println);
        return error;
    }

    private static ExitException refusal(String error) {
        return new ExitException(1, error.replace("\n", "\nonlink: ").replace("onlink: Nothing", "Nothing"));
    }

    private String check(SettingsLine draft, SettingsChange.Mode how, List<String> output) throws ExitException {
        return attempt(SettingsPage.check(state, draft.signed(jobs.approve(draft.draftStatement())), how), output::add);
    }

    private String attempt(String job, Consumer<String> output) throws ExitException {
        return new KeyJob(job, "").run(client.agent(), output).error();
    }
}
