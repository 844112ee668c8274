package io.onlink.cli;

import static io.onlink.command.call.Options.ALL;
import static io.onlink.command.call.Options.PAGE;
import static io.onlink.command.call.Options.PLACE;
import static io.onlink.command.call.Options.settings;
import static io.onlink.command.call.Options.with;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.Defaults;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Prefix;
import io.onlink.cli.admin.ForgetCommand;
import io.onlink.cli.admin.HostCommands;
import io.onlink.cli.admin.InviteCommand;
import io.onlink.cli.admin.MonitoringCommand;
import io.onlink.cli.admin.ReportCommand;
import io.onlink.cli.admin.ResetCommand;
import io.onlink.cli.query.AgentCommands;
import io.onlink.cli.query.PingCommands;
import io.onlink.cli.setup.HostPreflight;
import io.onlink.cli.setup.InitCommand;
import io.onlink.cli.setup.JoinCommand;
import io.onlink.cli.setup.Preflight;
import io.onlink.cli.setup.SetCommand;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.command.client.AgentLookup;
import io.onlink.feature.boot.command.BridgeCommand;
import io.onlink.feature.encryption.command.RekeyCommand;
import io.onlink.feature.grants.command.GrantCommands;
import io.onlink.feature.grants.command.token.TokenCommands;
import io.onlink.feature.grants.command.token.Tokens;
import io.onlink.feature.hostcheck.command.HideLinksCommand;
import io.onlink.feature.kubernetes.command.KubernetesCommand;
import io.onlink.feature.names.command.NamesCommand;
import io.onlink.feature.rotation.command.RotationCommands;
import io.onlink.feature.services.command.ServiceCommands;
import io.onlink.feature.services.command.containers.ContainersCommand;
import io.onlink.feature.subnet.command.RenumberCommand;
import io.onlink.feature.workload.command.NetworkCommand;
import io.onlink.host.preflight.DefaultOverlay;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Defines the commands of the core, with their options and help texts, and adds the commands of the features. */
final class CommandTable {
    /** The help lists the commands in this order. */
    private static final List<String> ORDER = List.of(
            ("keygen agent doctor init invite join status members ping explain monitoring network set reset forget"
                            + " leave paths history services ip address config report unset drain token key"
                            + " remove authority"
                            + " renumber rekey cleanup names bridge hide-links containers kubernetes")
                    .split(" "));

    private static final List<Option> INVITE = with(
            PLACE,
            Options.INVITED,
            Options.INVITED_AT,
            Options.RENEW,
            Options.REPLACE,
            Options.RENAME,
            Options.KNOWN_KEY,
            Options.NEW_NAME,
            Options.NEW_IP,
            Options.NEW_PUBLIC_IP,
            Options.NEW_SUBNET,
            Options.NEW_LAN,
            Options.SIGNER);
    private static final List<Option> CLEANUP =
            settings(Setting.STATE_DIR, Setting.TUNNEL, Setting.RUN_DIR, Setting.CONFIG);

    // This list has the options that the help of 'onlink init' shows. Like 'onlink join', that command accepts all
    // settings, but its help lists only those that people choose on the first day.
    private static final List<Option> INIT = with(
            settings(
                    Setting.NODE_NAME,
                    Setting.PUBLIC_IP,
                    Setting.LAN,
                    Setting.ACCEPT_LANS,
                    Setting.NAMES,
                    Setting.DNS,
                    Setting.DHCP,
                    Setting.ACCESS,
                    Setting.ALLOW,
                    Setting.SHARED_RULES,
                    Setting.SERVICE_HOSTS,
                    Setting.FAST_PATH,
                    Setting.CONFIG),
            Options.GRANTS,
            Options.OPEN_FIREWALL,
            Options.METRICS,
            Options.JSON,
            Options.FORMAT,
            Option.of(Setting.MASQUERADE, "Default: true."),
            Option.of(Setting.OVERLAY_CIDR, "Default: a private /16 that this host does not use."),
            Option.of(Setting.NODE_IP, "Default: the address from which this host reaches other networks."),
            Option.of(Setting.SUBNET, "Default: auto."),
            Option.of(Setting.ENCRYPT, "Default: auto, which encrypts all traffic with a public address."),
            Option.of(Setting.BRIDGE, "Default: " + Defaults.BRIDGE + "."));
    private static final List<Option> JOIN = with(
            settings(
                    Setting.NODE_NAME,
                    Setting.NODE_IP,
                    Setting.EPHEMERAL,
                    Setting.LAN,
                    Setting.DHCP,
                    Setting.FAST_PATH,
                    Setting.CONFIG),
            Options.OPEN_FIREWALL,
            Options.METRICS,
            Options.JSON,
            Options.FORMAT,
            Options.OVERLAPPING,
            Option.of(Setting.PUBLIC_IP, "Default: auto."),
            Option.of(Setting.MASQUERADE, "Default: the same as on the host that invites, or else true with a bridge."),
            Option.of(Setting.SUBNET, "Default: auto."),
            Option.of(Setting.BRIDGE, "Default: the same as on the host that invites."));

    private CommandTable() {}

    /** Returns the command {@code onlink}. The function {@code agent} runs an agent and returns its exit status. */
    static Command root(ToIntFunction<Config> agent) {
        return root(agent, new HostPreflight());
    }

    static Command root(ToIntFunction<Config> agent, Preflight preflight) {
        List<Command> commands = List.of(
                new Command("keygen", Command.SEEDS, List.of(), HostCommands::keygen, """
                        Print a new mesh key.
                        'onlink key rotate' changes the key of a mesh. To do that by hand, append the new key to the key file on every host; then move it \
                        to the first line on every host; then remove the old key.
                        $ (umask 077; onlink keygen > /etc/onlink/key)    # the first key of a mesh"""),
                new Command("agent", Command.SEEDS, ALL, call -> runAgent(agent, call), """
                        Run the agent, which finds the other hosts and keeps the routes to them.
                        Ctrl-C or SIGTERM stops it. Its routes then stay, and traffic goes on.
                        Each setting is read from its flag, such as --node-ip, or else from the environment \
                        (ONLINK_NODE_IP), or else from the YAML file (node-ip). Otherwise it has its default. \
                        A boolean flag without a value means true.
                        $ onlink agent --seed 172.16.0.1
                        $ onlink agent --seed 172.16.0.1 --subnet 10.42.2.0/24    # a network of your own"""),
                new Command(
                        "doctor",
                        Command.SEEDS,
                        with(ALL, Options.FIX, Options.OPEN_FIREWALL, Options.JSON, Options.FORMAT),
                        HostCommands::doctor,
                        """
                        Find what on this host blocks the mesh. Needs no running agent.
                        On a host with join tokens, it logs in to its own sshd with a temporary key.
                        --fix enables forwarding and loads the tunnel's module if that is needed. It also writes \
                        files in /etc/systemd/network and /etc/NetworkManager/conf.d, so that systemd-networkd and \
                        NetworkManager leave the mesh's links alone. With the setting cni, it lets the service write that directory.
                        $ onlink doctor
                        $ onlink doctor --fix"""),
                new Command(
                        "init",
                        Command.INVITED,
                        INIT,
                        Outcome.of((call, outcome) -> new InitCommand(
                                        call, preflight, Questions.atTerminal(call.streams(), false))
                                .run(outcome)),
                        """
                        Start a new mesh with this host as the first one.
                        Checks the host, writes its settings and the mesh key, and starts its agent. Can be repeated.
                        All flags of 'onlink agent' can be given. They are written to the settings file.
                        $ onlink init
                        $ onlink init --overlay-cidr 10.42.0.0/16 --encrypt require --open-firewall
                        $ onlink init --grants --dns --metrics --access enforce --shared-rules --allow '*:tcp/80'"""),
                new Command("invite", Command.INVITED, INVITE, InviteCommand::run, """
                        Print an invitation for another host. It is as secret as the mesh key.
                        With grants, run it on the authority's host with a name and an address. It then chooses free subnets.
                        $ onlink invite | ssh root@NEW-HOST onlink join
                        $ onlink invite web-1 172.16.0.2 | ssh root@172.16.0.2 onlink join
                        $ onlink invite web-1 172.16.0.9 --replace | ssh root@172.16.0.9 onlink join"""),
                new Command(
                        "join",
                        Command.INVITED,
                        JOIN,
                        Outcome.of((call, outcome) -> new JoinCommand(call, preflight).run(outcome)),
                        """
                        Join a mesh with an invitation.
                        Reads the invitation from standard input, checks the host, writes its settings, starts its agent, \
                        and waits until a packet has passed through the tunnel. Can be repeated.
                        It also brings back a host that reaches no member: one with a retired key, old seeds or a new public address.
                        All flags of 'onlink agent' can be given. They are written to the settings file.
                        $ onlink join                # then paste the invitation
                        $ ssh root@FIRST-HOST onlink invite | onlink join --subnet 10.42.7.0/24"""),
                new Command(
                        "status",
                        Command.SEE,
                        with(PAGE, Options.HOST, Options.CHECK, Options.WATCH),
                        CommandTable::status,
                        """
                        Show whether the mesh works: problems, peers and routes.
                        The output has colour on a terminal, unless NO_COLOR is set.
                        $ onlink status
                        $ onlink status --watch
                        $ onlink status --check --json
                        $ onlink status b"""),
                new Command("members", Command.SEE, PAGE, AgentCommands::members, """
                Show all hosts of the mesh, each with its worst problem.
                Also names settings and keys that differ, and says whether encrypt: require is safe.
                $ onlink members
                $ onlink members | awk '!NF { exit } NR > 1 { print $1 }'    # only the names"""),
                new Command("ping", Command.SEE, with(PLACE, Options.PINGED, Options.COUNT), PingCommands::ping, """
                        Test the path to a peer now: carrier, round trip and MTU.
                        An address only selects the peer: the probes go to that host, and not to a workload on it.
                        Ends with exit status 1 if the peer answers no probe. The probes are small; the MTU is the one that the agent has measured.
                        $ onlink ping b
                        $ onlink ping -c 1 10.42.2.1"""),
                new Command(
                        "explain", Command.SEE, with(PAGE, Options.ADDRESS, Options.FROM), AgentCommands::explain, """
                        Show how packets get to an address, or why there is no route.
                        With --from, name the access rule of this host that decides about a connection.
                        $ onlink explain b
                        $ onlink explain 10.42.2.7
                        $ onlink explain 10.42.1.2:5432 --from web-1"""),
                new Command(
                        "monitoring",
                        Command.SEE,
                        with(PLACE, Options.OUTPUT, Options.WEBHOOK, Options.ALERTMANAGER, Options.YES),
                        MonitoringCommand::run,
                        """
                Write the files for Prometheus and Grafana, ready to start.
                Prometheus gets the list of hosts from this host's agent. If hosts serve no metrics yet, it prints the command that changes that.
                $ onlink monitoring /srv/monitoring"""),
                new Command(
                        "set",
                        Command.CHANGE,
                        with(
                                PAGE,
                                Options.ASSIGNMENTS,
                                Options.ALL_HOSTS,
                                Options.DRY_RUN,
                                Options.ANYWAY,
                                Options.BRIEF,
                                Options.APPROVER),
                        Outcome.of((call, outcome) -> SetCommand.set(call, outcome, preflight)),
                        """
                        Change settings of this host or of all hosts safely.
                        Checks the change, edits the file, updates the firewall openings that Onlink has made, and restarts the agent. \
                        If that fails, it restores the old settings. For a setting that all hosts share, it prints the command for the others.
                        $ onlink set                    # the commands for metrics, IPv6, names and encryption
                        $ onlink set encrypt=prefer names=true
                        $ onlink set seed+=172.16.0.7
                        $ onlink set --all access=count allow='web-*:tcp/5432@db-*'"""),
                new Command("reset", Command.TAKE_OUT, with(CLEANUP, Options.YES), ResetCommand::run, """
                        Leave the mesh for good, and delete this host's settings, key and state.
                        Tells the other hosts, also if the agent is stopped. If none answers, it says so first.
                        Also disables the service, cleans up, and takes back what Onlink has added to firewall and container runtimes. \
                        Refuses while containers need the network or the name server.
                        $ onlink reset"""),
                new Command(
                        "forget",
                        Command.TAKE_OUT,
                        with(PLACE, ForgetCommand.HOSTS, Options.YES, Options.APPROVER),
                        ForgetCommand::run,
                        """
                        Forget hosts that are gone for good.
                        Without a name, lists all hosts that have lost their routes without leaving. When you confirm, \
                        they raise no alert and do not stop 'onlink key rotate'. They keep the mesh key and can \
                        return; for a stolen host, use 'onlink remove'.
                        A host that still runs keeps its routes and its alert until you run 'onlink reset' there.
                        $ onlink forget b c
                        $ onlink forget"""),
                new Command("leave", Command.TAKE_OUT, PLACE, AgentCommands::leave, """
                        Leave the mesh: notify all peers, remove this host's Onlink routes and stop the agent.
                        $ onlink leave"""),
                new Command(
                        "paths", Command.DETAILS, with(PAGE, Options.PEER, Options.EVERY), AgentCommands::paths, """
                        Show round trip, loss and MTU of the path to each peer.
                        $ onlink paths
                        $ onlink paths b
                        $ onlink paths --all"""),
                new Command("history", Command.DETAILS, PAGE, AgentCommands::history, """
                        Show recent changes and their causes.
                        $ onlink history --json"""),
                new Command("ip", Command.DETAILS, with(PLACE, Options.OWNER), PingCommands::ip, """
                        Print the address that a host, workload or service has inside the mesh.
                        'onlink address' prints the node IP, which is outside the mesh.
                        $ onlink ip
                        $ ssh "$(onlink ip b)" uptime"""),
                new Command(
                        "config",
                        Command.DETAILS,
                        with(ALL, Options.KEY, Options.JSON, Options.FORMAT),
                        Outcome.of(HostCommands::config),
                        """
                        Check the settings, and print each with its source.
                        Reads flags, environment and files as 'onlink agent' does. Warns if encrypt: require would cut off known peers.
                        $ onlink config --config new.yaml
                        $ onlink config encrypt"""),
                new Command("report", Command.DETAILS, PLACE, ReportCommand::run, """
                        Print what a bug report needs. Needs no running agent, and contains no key.
                        $ onlink report > report.txt"""),
                new Command(
                        "unset",
                        Command.RARE,
                        with(
                                PAGE,
                                Options.KEYS,
                                Options.ALL_HOSTS,
                                Options.DRY_RUN,
                                Options.ANYWAY,
                                Options.BRIEF,
                                Options.APPROVER),
                        Outcome.of((call, outcome) -> SetCommand.unset(call, outcome, preflight)),
                        """
                        Return settings to their defaults.
                        Works like 'onlink set'.
                        $ onlink unset mtu
                        $ onlink unset --all encrypt"""),
                new Command("cleanup", Command.RARE, CLEANUP, HostCommands::cleanup, """
                        Remove what a stopped agent left on this host.
                        $ onlink leave; onlink cleanup"""));
        List<Command> all = Stream.of(
                        commands,
                        BridgeCommand.COMMANDS,
                        ContainersCommand.COMMANDS,
                        GrantCommands.COMMANDS,
                        HideLinksCommand.COMMANDS,
                        KubernetesCommand.COMMANDS,
                        NamesCommand.COMMANDS,
                        NetworkCommand.COMMANDS,
                        RekeyCommand.COMMANDS,
                        RenumberCommand.COMMANDS,
                        RotationCommands.COMMANDS,
                        ServiceCommands.COMMANDS,
                        TokenCommands.COMMANDS)
                .flatMap(List::stream)
                .sorted(Comparator.comparing(command -> ORDER.indexOf(command.name())))
                .toList();
        return new Command("onlink", "", all, """
                Connects this host to an IPIP mesh: keeps routes to the subnets of all other nodes.
                'onlink help' lists the common commands, and 'onlink help --all' lists all.
                $ (umask 077; onlink keygen > /etc/onlink/key)          # once; copy the file to each host
                $ onlink agent --seed 172.16.0.1                        # on each host
                $ onlink status                                         # does it work?
                $ onlink monitoring /srv/monitoring                     # Prometheus and Grafana
                $ onlink reset                                          # this host goes for good
                $ onlink forget NAME                                    # another host is gone
                $ onlink leave                                          # this host goes, and can return
                $ onlink help COMMAND                                   # flags and examples of a command""");
    }

    private static int status(Invocation call) throws ConfigException, ExitException {
        AgentClient agent = AgentLookup.find(call);
        new Tokens(call, agent).updateSummary();
        return AgentCommands.status(call, agent);
    }

    private static int runAgent(ToIntFunction<Config> agent, Invocation call) throws ConfigException {
        int status;
        do {
            Config config = call.config();
            List<Prefix> peers = DefaultOverlay.peersOutside(config);
            status = agent.applyAsInt(
                    peers.isEmpty()
                            ? config
                            : new ConfigReader().covering(peers).read(call.flags(), call.environment()));
        } while (status == OnlinkCommand.RELOAD);
        return status;
    }
}
