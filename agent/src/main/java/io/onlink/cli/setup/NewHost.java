package io.onlink.cli.setup;

import io.onlink.base.config.AgentLocation;
import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.NoAnswerException;
import io.onlink.cli.query.Doctor;
import io.onlink.cli.query.DoctorChecks;
import io.onlink.cli.query.StoppedAgent;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentWait;
import io.onlink.command.system.HostSettings;
import io.onlink.command.system.RunMode;
import io.onlink.command.system.Service;
import io.onlink.core.status.Code;
import io.onlink.core.status.Problem;
import io.onlink.feature.hostcheck.command.HostFirewall;
import io.onlink.feature.hostcheck.command.NetworkManagers;
import io.onlink.feature.names.command.ResolverService;
import io.onlink.feature.workload.ContainerRuntime;
import io.onlink.feature.workload.command.Containers;
import io.onlink.feature.workload.command.Runtimes;
import io.onlink.feature.workload.command.WorkloadClient;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * This class has the steps that {@code onlink init} and {@code onlink join} share: the checks before the settings are
 * written, and the start of the agent.
 */
final class NewHost {
    /** When an agent restarts without systemd, commands wait up to this long for its control socket to answer again. */
    static final Duration RESTART = Duration.ofSeconds(30);

    private final Invocation call;
    private final Outcome outcome;
    private final PrintStream out;
    private final HostSettings settings;
    private final Preflight preflight;
    private final Questions questions;
    private final boolean service;
    private boolean restarting;
    private boolean openedFirewall;

    NewHost(Invocation call, Outcome outcome, HostSettings settings, Preflight preflight, Questions questions) {
        this.outcome = outcome;
        this.call = call;
        this.out = call.out();
        this.settings = settings;
        this.preflight = preflight;
        this.questions = questions;
        this.service = Service.reads(settings.file());
    }

    /** Completes the network of the workloads. A bridge on a fixed subnet gets what an automatic subnet has. */
    void addNetwork() {
        settings.add(Setting.SUBNET, "auto");
        if (settings.values(Setting.BRIDGE).stream().anyMatch(name -> !name.equalsIgnoreCase("none"))) {
            settings.add(Setting.MASQUERADE, "true");
            settings.add(Setting.OVERLAY_UNREACHABLE, "true");
        }
    }

    /**
     * Turns Onlink's DNS server (dnsmasq) off on this host if it cannot run here, unless the user has explicitly set
     * {@code dns} or {@code dhcp}. Joining the mesh must work on such a host too, and with {@code dns} on, peers and
     * containers would query a closed port.
     */
    void leaveOutImpossibleDns() throws ConfigException {
        if (!settings.isGiven(Setting.DNS) && !settings.isGiven(Setting.DHCP)) {
            ResolverService.obstacle(settings.check(), service).ifPresent(problem -> {
                settings.replace(Setting.DNS, "false");
                out.println("warning: " + problem
                        + "\nThis host joins without DNS. To turn it on later, run: onlink set dns=true");
            });
        }
    }

    /**
     * Uses this host's setting {@code public-ip}, if it is an explicit address, as the default of {@code
     * private-network}. That value is only a name: hosts with the same value treat each other as being in the same
     * private network.
     */
    void nameNetwork() {
        settings.values(Setting.PUBLIC_IP).stream()
                .filter(address -> !address.matches("(?i)none|auto|shared"))
                .forEach(address -> settings.add(Setting.PRIVATE_NETWORK, address));
    }

    /**
     * Refuses settings that cannot work or would do harm. Then offers to open the firewall, and prints all other
     * problems that the checks of this host have found.
     */
    void check(Config config) throws ExitException {
        if (AgentClient.at(config.location()).isRunning()) {
            throw ExitException.unavailable(
                    "an agent with other settings is running on this host, and 'onlink set' changes them."
                            + " This command needs a stopped agent; "
                            + RunMode.of(call.environment()).stop());
        }
        Optional<String> unfit = service ? Service.objection(config) : Optional.empty();
        if (unfit.isPresent()) {
            throw ExitException.config(unfit.get());
        }
        Optional<Problem> noDns = ResolverService.obstacle(config, service);
        if (noDns.isPresent()) {
            throw ExitException.unavailable(noDns.get() + "\nNothing was changed.");
        }
        List<Problem> problems = preflight.check(config, service);
        openedFirewall = offerFirewall(config, problems.stream().anyMatch(Doctor::isFirewall));
        if (openedFirewall) {
            problems = preflight.check(config, service);
        }
        problems.stream()
                // If the agent will run as a systemd service, errors about systemd-networkd and NetworkManager are not
                // printed, because start() tells both programs to ignore the mesh's links.
                .filter(problem -> !service
                        || problem.isNote()
                        || (problem.code() != Code.NETWORKD && problem.code() != Code.NETWORKMANAGER))
                .forEach(problem -> out.println(
                        (problem.code() == Code.UNJUDGED ? "not judged: " : problem.isNote() ? "note: " : "warning: ")
                                + problem));
    }

    /**
     * Offers to open the firewall if it blocks the mesh ({@code inTheWay}), or opens it without asking if
     * {@code --open-firewall} is given. Returns whether the firewall was changed.
     */
    boolean offerFirewall(Config config, boolean inTheWay) throws ExitException {
        boolean flag = call.has(Options.OPEN_FIREWALL);
        return (flag || inTheWay)
                && outcome.changedIf(HostFirewall.offer(config, DoctorChecks.underlay(config), flag, questions, out));
    }

    /**
     * Offers to open the additional firewall ports that {@code config} needs, because NAT detection has changed the
     * settings since {@link #check} ran. A user who has declined the offer in {@link #check} is not asked again.
     */
    void offerFirewallAgain(Config config) throws ExitException {
        offerFirewall(config, openedFirewall);
    }

    /** Tells {@link #start} to wait for a restarting agent instead of starting a new one. */
    void agentRestarts() {
        restarting = true;
    }

    /**
     * Starts the agent's systemd service and waits until the agent is ready. If the service is not used and no agent
     * runs, prints the command that starts one.
     *
     * @param needsPeer whether to wait also until a packet from or to a peer has passed through the tunnel
     * @throws ExitException if the agent is not ready or not connected in time; the message names the cause
     */
    void start(Config config, boolean needsPeer) throws ExitException {
        AgentLocation agent = config.location();
        boolean runs = restarting || AgentClient.at(agent).isRunning();
        if (!runs && call.isInImage()) {
            out.println("Now start the agent's container; see \"Container\" in docs/install.md.");
            return;
        } else if (!runs && !service) {
            out.println("Start the agent, which runs until Ctrl-C:");
            out.println("    onlink agent"
                    + (settings.file().equals(ConfigReader.DEFAULT_FILE)
                            ? ""
                            : " --config " + Problem.word(settings.file().toString())));
            return;
        }
        // The service creates a missing network too, so only an earlier look tells whether this command has caused
        // that.
        boolean connects = service
                && config.bridge().isPresent()
                && config.masquerade()
                && config.cni().isEmpty();
        Optional<ContainerRuntime> unconnected = connects ? unconnectedRuntime() : Optional.empty();
        if (!runs) {
            outcome.changed();
            Service.install(out);
            NetworkManagers.hideLinks(config);
            Service.allowCni(config);
            Service.setRightsFor(config);
            Service.start();
            out.println("started the service " + Service.NAME);
        }
        await(config, needsPeer);
        if (connects) {
            unconnected.ifPresent(runtime -> connect(runtime, agent));
            if (config.dns()) {
                Runtimes.check(Containers::missingResolver).ifPresent(note -> out.println("note: " + note));
            }
        }
    }

    /**
     * Waits until the agent is ready. If {@code onlink remove} has taken this host out of the mesh, the agent exits
     * without an error, so this method throws an error that names the removal.
     */
    private void await(Config config, boolean needsPeer) throws ExitException {
        try {
            new AgentWait(
                            config.location(),
                            out,
                            AgentWait.PATIENCE,
                            silence -> (service && !restarting) ? Service.hasEnded() : silence.compareTo(RESTART) > 0)
                    .await(needsPeer);
        } catch (ExitException e) {
            throw config.grant().isPresent() && StoppedAgent.isRemoved(config)
                    ? ExitException.unavailable(
                            "the authority has revoked this grant; " + StoppedAgent.afterRemoval(config))
                    : e;
        }
    }

    /** A runtime that does not answer counts too, so that {@link #connect} reports it. */
    private static Optional<ContainerRuntime> unconnectedRuntime() {
        Optional<ContainerRuntime> found = Runtimes.find();
        try {
            return found.filter(runtime -> !Runtimes.isConnected(runtime));
        } catch (NoAnswerException e) {
            return found;
        }
    }

    /** Connects Docker or Podman to the mesh. A failure is only a warning, because the mesh works anyway. */
    private void connect(ContainerRuntime runtime, AgentLocation agent) {
        try {
            out.println(Runtimes.connect(runtime, new WorkloadClient(AgentClient.at(agent)).network(runtime), agent));
            outcome.changed();
        } catch (ExitException | NoAnswerException e) {
            out.println(
                    "warning: " + e.getMessage() + "; to try again: onlink network " + runtime.label() + " --apply");
        }
    }
}
