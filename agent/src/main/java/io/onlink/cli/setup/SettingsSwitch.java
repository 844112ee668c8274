package io.onlink.cli.setup;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.cli.client.AgentClient;
import io.onlink.cli.query.AgentWait;
import io.onlink.cli.query.DoctorChecks;
import io.onlink.cli.system.HostFirewall;
import io.onlink.cli.system.NetworkManagers;
import io.onlink.cli.system.Openings;
import io.onlink.cli.system.Programs;
import io.onlink.cli.system.Service;
import io.onlink.cli.system.SettingsEdit;
import io.onlink.cli.system.Undo;
import io.onlink.core.status.Progress;
import java.io.PrintStream;
import java.util.Optional;

/** Moves this host to new settings: the file, the firewall and the agent. If that fails, it moves them back. */
final class SettingsSwitch {
    private final Config before;
    private final Config after;
    private final boolean service;
    private final boolean mayOpenCni;
    private final PrintStream out;

    /** Present if Onlink has opened it, and the new settings need other openings. */
    private final Optional<HostFirewall> firewall;

    /** Changes nothing yet. */
    SettingsSwitch(Config before, Config after, SettingsInUse inUse, PrintStream out) throws ExitException {
        this.before = before;
        this.after = after;
        this.service = inUse.service();
        this.mayOpenCni = inUse.mayOpenCni();
        this.out = out;
        this.firewall = Openings.of(before).equals(Openings.of(after)) ? Optional.empty() : opened(after);
    }

    /** The openings are for the whole host, so they follow only the default settings file. */
    private static Optional<HostFirewall> opened(Config config) throws ExitException {
        return Undo.exist() && config.text(Setting.CONFIG).equals(ConfigReader.DEFAULT_FILE.toString())
                ? HostFirewall.active(DoctorChecks.underlay(config)).filter(HostFirewall::wasOpened)
                : Optional.empty();
    }

    /** For an agent that has its settings already, after an edit by hand or an interrupted command. Returns whether it has changed a rule. */
    static boolean finishFirewall(Config config, PrintStream out) throws ExitException {
        return opened(config).isPresent()
                && HostFirewall.offer(config, DoctorChecks.underlay(config), true, question -> "", out);
    }

    Optional<HostFirewall> firewall() {
        return firewall;
    }

    /**
     * The agent has to get as far as it was: ready, or connected.
     *
     * @param insists whether the change stays if the agent runs, but does not get that far
     */
    void run(SettingsEdit edit, boolean insists) throws ExitException {
        Optional<Progress.Stage> stage =
                AgentClient.at(before.location()).progress().map(Progress::stage);
        boolean wasReady =
                stage.filter(one -> one.compareTo(Progress.Stage.WAITING) > 0).isPresent();
        // Peers use the old openings until they know of the change.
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
            restarted = restart(before);
            if (restarted) {
                await(after, stage.equals(Optional.of(Progress.Stage.CONNECTED)));
            } else {
                out.println("no agent runs; the change takes effect at its next start");
            }
        } catch (ExitException e) {
            if (restarted
                    && (insists || !wasReady)
                    && AgentClient.at(after.location()).isRunning()) {
                throw ExitException.unavailable(e.text() + "\nThe new settings stay.");
            }
            throw ExitException.unavailable(e.text() + "\n" + restore(edit));
        }
        if (!both.equals(Openings.of(after))) {
            open(Openings.of(after));
        }
        firewall.ifPresent(one -> {
            out.println(one.name() + " accepts " + one.describe(Openings.of(after)));
            after.sharedHttp()
                    .filter(http -> !before.sharedHttp().equals(Optional.of(http)))
                    .map(one::warning)
                    .ifPresent(out::println);
        });
    }

    /** Returns what to tell the user. */
    private String restore(SettingsEdit edit) {
        if (!edit.changesFile()) {
            return "The file had these settings before this command, so there is nothing to restore.";
        }
        out.println("the change has failed; restoring the old settings");
        try {
            edit.undo();
            boolean runs = restart(after);
            open(Openings.of(before));
            if (runs) {
                await(before, false);
            }
            return "The old settings are restored" + (runs ? "." : "; start the agent again.");
        } catch (ExitException e) {
            return "The return to the old settings has failed too: " + e.text();
        }
    }

    private void open(Openings needed) throws ExitException {
        if (firewall.isPresent()) {
            firewall.get().open(needed);
        }
    }

    /** Returns false if there is no agent to restart. */
    private boolean restart(Config running) {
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
