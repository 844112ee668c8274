package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.cli.query.DoctorChecks;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentWait;
import io.onlink.command.system.Programs;
import io.onlink.command.system.Service;
import io.onlink.command.system.SettingsEdit;
import io.onlink.command.system.Undo;
import io.onlink.core.status.Progress;
import io.onlink.extension.LiveConfig;
import io.onlink.feature.hostcheck.command.HostFirewall;
import io.onlink.feature.hostcheck.command.NetworkManagers;
import io.onlink.feature.hostcheck.command.Openings;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;

/** Applies new settings to the settings file, the firewall and the agent. A failure restores the old settings. */
final class SettingsSwitch {
    private final Config before;
    private final Config after;
    private final boolean service;
    private final boolean mayOpenCni;
    private final boolean maySetRights;
    private final PrintStream out;

    /**
     * This holds the host's firewall only if Onlink has opened ports in it before, and the new settings need other
     * ports or protocols than the old settings. A change of {@code encrypt} counts, because 0.8.0 left ESP closed.
     */
    private final Optional<HostFirewall> firewall;

    /** Prepares the change of settings. Nothing on the host changes until {@link #run} is called. */
    SettingsSwitch(Config before, Config after, SettingsInUse inUse, PrintStream out) throws ExitException {
        this.before = before;
        this.after = after;
        this.service = inUse.service();
        this.mayOpenCni = inUse.mayOpenCni();
        this.maySetRights = inUse.maySetRights(Path.of(after.text(Setting.CONFIG)));
        this.out = out;
        this.firewall = Openings.of(before).equals(Openings.of(after)) && !changesEncryption()
                ? Optional.empty()
                : opened(after);
    }

    /**
     * Returns the host's active firewall if Onlink has added rules to it. Firewall rules apply to the whole host, so
     * the result is empty unless {@code config} comes from the default settings file.
     */
    private static Optional<HostFirewall> opened(Config config) throws ExitException {
        return Undo.exist() && config.text(Setting.CONFIG).equals(ConfigReader.DEFAULT_FILE.toString())
                ? HostFirewall.active(DoctorChecks.underlay(config)).filter(HostFirewall::wasOpened)
                : Optional.empty();
    }

    /**
     * Adapts the firewall to settings that the agent already uses. That is needed after the user has edited the
     * settings file by hand, or a change of settings was interrupted. Returns whether a rule was changed.
     */
    static boolean finishFirewall(Config config, PrintStream out) throws ExitException {
        return opened(config).isPresent()
                && HostFirewall.offer(config, DoctorChecks.underlay(config), true, question -> "", out);
    }

    private boolean changesEncryption() {
        return before.differences(after).contains(Setting.ENCRYPT);
    }

    /** Opens what the old settings allow for, so that a trial of encryption does not fail at this host's firewall. */
    void openForEncryption() throws ExitException {
        if (changesEncryption() && firewall.isPresent() && !firewall.get().isOpen(Openings.of(before))) {
            open(Openings.of(before));
            out.println(firewall.get().name() + " now accepts ESP, also if the settings stay as they are");
        }
    }

    Optional<HostFirewall> firewall() {
        return firewall;
    }

    /**
     * Changes the settings file and restarts the agent. The agent must then become ready, and must reach a peer again
     * if it was connected to one before.
     *
     * @param insists whether to keep the new settings if the restarted agent runs but is not ready or not connected
     */
    void run(SettingsEdit edit, boolean insists) throws ExitException {
        Optional<Progress.Stage> stage =
                AgentClient.at(before.location()).progress().map(Progress::stage);
        boolean wasReady = stage.isPresent() && stage.get().compareTo(Progress.Stage.WAITING) > 0;
        // The firewall keeps the ports of the old settings open during the restart, because peers use these ports until
        // they learn of the new settings.
        Openings both = Openings.of(after).and(Openings.of(before));
        edit.apply();
        boolean restarted = false;
        try {
            open(both);
            if (service) {
                NetworkManagers.hideLinks(after);
            }
            if (mayOpenCni) {
                Service.allowCni(after);
            }
            restarted = restart(before, after);
            if (restarted) {
                await(after, stage.equals(Optional.of(Progress.Stage.CONNECTED)));
            } else if (stage.isPresent()) {
                throw ExitException.unavailable("the agent was running, but its restart has failed");
            } else {
                out.println("no agent runs; the change takes effect at its next start");
            }
        } catch (ExitException | NoAnswerException e) {
            if (restarted
                    && (insists || !wasReady)
                    && AgentClient.at(after.location()).isRunning()) {
                throw ExitException.unavailable(e.getMessage() + "\nThe new settings stay.");
            }
            throw ExitException.unavailable(e.getMessage() + "\n" + restore(edit));
        }
        if (!both.equals(Openings.of(after))) {
            open(Openings.of(after));
        }
        if (firewall.isPresent()) {
            out.println(firewall.get().name() + " accepts " + firewall.get().describe(Openings.of(after)));
            if (!after.httpForMembers() && !after.text(Setting.HTTP).equals(before.text(Setting.HTTP))) {
                after.sharedHttp().map(firewall.get()::warning).ifPresent(out::println);
            }
        }
    }

    /** Tries to restore the old settings, and returns a sentence that tells the user the result. */
    private String restore(SettingsEdit edit) {
        if (!edit.changesFile()) {
            return "The file had these settings before this command, so there is nothing to restore.";
        }
        out.println("the change has failed; restoring the old settings");
        try {
            edit.undo();
            boolean runs = restart(after, before);
            open(Openings.of(before));
            if (runs) {
                await(before, false);
            }
            return "The old settings are restored" + (runs ? "." : "; start the agent again.");
        } catch (ExitException | NoAnswerException e) {
            return "The return to the old settings has failed too: " + e.getMessage();
        }
    }

    private void open(Openings needed) throws ExitException {
        if (firewall.isPresent()) {
            firewall.get().open(needed);
        }
    }

    /** Gives the agent the new settings, by a restart if need be. Returns false if there is no agent, or that fails. */
    private boolean restart(Config running, Config next) throws ExitException {
        if (LiveConfig.needsNoRestart(running, next)
                && AgentClient.at(running.location()).applyEncryption()) {
            return true;
        }
        // An agent restarts within its process, and would keep the rights of that process.
        if (maySetRights && Service.setRightsFor(next) && service) {
            return Programs.run("systemctl", "restart", Service.NAME).succeeded();
        }
        return AgentClient.at(running.location()).restart()
                || (service
                        && Programs.run("systemctl", "restart", Service.NAME).succeeded());
    }

    private void await(Config config, boolean needsPeer) throws ExitException {
        new AgentWait(
                        config.location(),
                        out,
                        AgentWait.PATIENCE,
                        silence -> service ? Service.hasEnded() : silence.compareTo(NewHost.RESTART) > 0)
                .await(needsPeer);
    }
}
