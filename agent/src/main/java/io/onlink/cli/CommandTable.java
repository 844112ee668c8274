package io.onlink.cli;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.Setting;
import io.onlink.base.error.ExitException;
import io.onlink.feature.grants.command.AuthorityCommand;
import io.onlink.cli.admin.HostCommands;
import io.onlink.cli.admin.InviteCommand;
import io.onlink.feature.rotation.command.KeyCommands;
import io.onlink.cli.admin.MonitoringCommand;
import io.onlink.cli.admin.ReportCommand;
import io.onlink.cli.admin.ResetCommand;
import io.onlink.command.call.Command;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.command.call.Outcome;
import io.onlink.command.call.Questions;
import io.onlink.command.client.AgentClient;
import io.onlink.feature.grants.command.ThisHost;
import io.onlink.cli.query.AgentCommands;
import io.onlink.command.client.AgentLookup;
import io.onlink.feature.services.command.DrainCommand;
import io.onlink.cli.query.PingCommands;
import io.onlink.cli.setup.HostPreflight;
import io.onlink.cli.setup.InitCommand;
import io.onlink.cli.setup.JoinCommand;
import io.onlink.cli.setup.Preflight;
import io.onlink.cli.setup.SetCommand;
import io.onlink.feature.grants.command.token.TokenSetup;
import io.onlink.feature.grants.command.token.Tokens;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * This class defines every command with its options and its help text. The help lists the commands in the order of
 * their definitions here.
 */
final class CommandTable {
    private static final String SEEDS = "Set up a mesh with a seed list";
    private static final String INVITED = "Or set it up with invitations";
    private static final String SEE = "See what is going on";
    private static final String CHANGE = "Change this host";
    private static final String TAKE_OUT = "Take a host out";

    private static final List<Option> ALL =
            Setting.commonFirst().map(Option::of).toList();
    private static final List<Option> PLACE = settings(Setting.RUN_DIR, Setting.CONFIG);
    private static final List<Option> PAGE = with(PLACE, Options.JSON, Options.FORMAT);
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
            Option.of(Setting.ENCRYPT, "Default: asked at a terminal, otherwise off."),
            Option.of(Setting.BRIDGE, "Default: " + Setting.BRIDGE.recommended().orElseThrow() + "."));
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
            Option.of(Setting.MASQUERADE, "Default: the same as on the host that invites, or else true."),
            Option.of(Setting.SUBNET, "Default: auto."),
            Option.of(Setting.BRIDGE, "Default: the same as on the host that invites."));

    private static final List<Command> AUTHORITY = List.of(
            new Command("init", "Commands", List.of(Options.DIR), AuthorityCommand::init, """
                    Create a key pair: authority.key, which is secret, and authority.pub for every node.
                    $ onlink authority init /srv/mesh"""),
            new Command(
                    "sign",
                    "Commands",
                    List.of(Options.DIR, Options.NAME, Options.IPS, Options.SUBNETS, Options.NODE_KEY),
                    AuthorityCommand::sign,
                    """
                    Print a grant for one node, signed with the key in DIR.
                    $ onlink authority sign /srv/mesh --name b --node-ip 172.16.0.7 --subnet 10.42.2.0/24 --node-key FINGERPRINT > b.grant"""),
            new Command("show", "Commands", List.of(Options.GRANT, Options.VERIFIER), AuthorityCommand::show, """
                    Verify a grant and print its contents.
                    $ onlink authority show b.grant --authority /srv/mesh/authority.pub"""));

    private static final List<Command> KEY = List.of(
            new Command("list", "Commands", PAGE, KeyCommands::list, """
                    Show the node key and the mesh keys of each host.
                    The age of a node key counts from when this host first saw it. Keys of the last 7 days are marked.
                    $ onlink key list"""),
            new Command("rotate", "Commands", with(PLACE, Options.FORCE, Options.APPROVER), KeyCommands::rotate, """
                    Give all hosts a new mesh key, without loss of a packet.
                    All hosts need accept-keys: true. After an interruption, run it again. Stored invitations end.
                    $ onlink key rotate"""),
            new Command("save", "Commands", ALL, KeyCommands::save, """
                    Write the present mesh key to the key file.
                    After a rotation the key is only in the state directory. Run this before you copy or back up the key file.
                    $ onlink key save"""));

    private static final List<Command> TOKEN = List.of(
            new Command(
                    "create",
                    "Commands",
                    with(
                            PLACE,
                            Options.GROUP,
                            Options.EXPIRES,
                            Options.INVITER_AT,
                            Options.POOL,
                            Options.UNCHECKED,
                            Options.APPROVER),
                    TokenSetup::create,
                    """
                    Print user data with which new hosts join by themselves. Keep it secret.
                    Adds an SSH key to root's authorized_keys that can only run 'onlink invite'.
                    With grants, run it on the authority's host.
                    $ onlink token create 'web-*' > user-data.yaml"""),
            new Command("add", "Commands", with(PLACE, Options.INVITER_AT, Options.UNCHECKED), TokenSetup::add, """
                    Let this host accept a token too, in a mesh without grants.
                    Reads the user data from standard input, and prints it with this host as a further inviter.
                    $ (umask 077; ssh root@OTHER-MEMBER onlink token add < user-data.yaml > both.yaml)"""),
            new Command("list", "Commands", PAGE, Tokens::list, """
                    Show the join tokens, and whether those of this host work.
                    To find that out, it logs in to this host's sshd with a temporary key.
                    $ onlink token list"""),
            new Command("revoke", "Commands", with(PLACE, Options.TOKEN), Tokens::revoke, """
                    Stop accepting a token on this host. Hosts that have joined stay.
                    $ onlink token revoke 3fa1c2d4
                    $ onlink token revoke 'web-*'"""));

    private CommandTable() {}

    /** Returns the command {@code onlink}. The function {@code agent} runs an agent and returns its exit status. */
    static Command root(ToIntFunction<Config> agent) {
        return root(agent, new HostPreflight());
    }

    static Command root(ToIntFunction<Config> agent, Preflight preflight) {
        List<Command> commands = List.of(
                new Command("keygen", SEEDS, List.of(), HostCommands::keygen, """
                        Print a new mesh key.
                        'onlink key rotate' changes the key of a mesh. To do that by hand, append the new key to the key file on every host; then move it \
                        to the first line on every host; then remove the old key.
                        $ (umask 077; onlink keygen > /etc/onlink/key)    # the first key of a mesh"""),
                new Command("agent", SEEDS, ALL, call -> runAgent(agent, call), """
                        Run the agent, which finds the other hosts and keeps the routes to them.
                        Ctrl-C or SIGTERM stops it. Its routes then stay, and traffic goes on.
                        Each setting is read from its flag, such as --node-ip, or else from the environment \
                        (ONLINK_NODE_IP), or else from the YAML file (node-ip). Otherwise it has its default. \
                        A boolean flag without a value means true.
                        $ onlink agent --subnet 10.42.2.0/24 --seed 172.16.0.1"""),
                new Command(
                        "doctor",
                        SEEDS,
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
                        INVITED,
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
                new Command("invite", INVITED, INVITE, InviteCommand::run, """
                        Print an invitation for another host. It is as secret as the mesh key.
                        With grants, run it on the authority's host with a name and an address. It then chooses free subnets.
                        $ onlink invite | ssh root@NEW-HOST onlink join
                        $ onlink invite web-1 192.0.2.2 | ssh root@192.0.2.2 onlink join
                        $ onlink invite web-1 192.0.2.9 --replace | ssh root@192.0.2.9 onlink join"""),
                new Command(
                        "join",
                        INVITED,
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
                        SEE,
                        with(PAGE, Options.HOST, Options.CHECK, Options.WATCH),
                        CommandTable::status,
                        """
                        Show whether the mesh works: problems, peers and routes.
                        The output has colour on a terminal, unless NO_COLOR is set.
                        $ onlink status
                        $ onlink status --watch
                        $ onlink status --check --json
                        $ onlink status b"""),
                new Command("members", SEE, PAGE, AgentCommands::members, """
                Show all hosts of the mesh, each with its worst problem.
                Also names settings and keys that differ, and says whether encrypt: require is safe.
                $ onlink members
                $ onlink members | awk '!NF { exit } NR > 1 { print $1 }'    # only the names"""),
                new Command("ping", SEE, with(PLACE, Options.PINGED, Options.COUNT), PingCommands::ping, """
                        Test the path to a peer now: carrier, round trip and MTU.
                        An address only selects the peer: the probes go to that host, and not to a workload on it.
                        Ends with exit status 1 if the peer answers no probe. The probes are small; the MTU is the one that the agent has measured.
                        $ onlink ping b
                        $ onlink ping -c 1 10.42.2.1"""),
                new Command("explain", SEE, with(PAGE, Options.ADDRESS, Options.FROM), AgentCommands::explain, """
                        Show how packets get to an address, or why there is no route.
                        With --from, name the access rule of this host that decides about a connection.
                        $ onlink explain b
                        $ onlink explain 10.42.2.7
                        $ onlink explain 10.42.1.2:5432 --from web-1"""),
                new Command(
                        "monitoring",
                        SEE,
                        with(PLACE, Options.OUTPUT, Options.WEBHOOK, Options.ALERTMANAGER, Options.YES),
                        MonitoringCommand::run,
                        """
                Write the files for Prometheus and Grafana, ready to start.
                Prometheus gets the list of hosts from this host's agent. If hosts serve no metrics yet, it prints the command that changes that.
                $ onlink monitoring /srv/monitoring"""),
                new Command(
                        "network", CHANGE, with(PLACE, Options.RUNTIME, Options.APPLY), AgentCommands::network, """
                        Connect Docker, Podman or CNI to the mesh.
                        Without --apply, prints the commands or the file that do it.
                        $ onlink network docker --apply
                        $ onlink network podman --apply"""),
                new Command(
                        "set",
                        CHANGE,
                        with(PAGE, Options.ASSIGNMENTS, Options.DRY_RUN, Options.ANYWAY, Options.BRIEF),
                        Outcome.of((call, outcome) -> SetCommand.set(call, outcome, preflight)),
                        """
                        Change settings of this host safely.
                        Checks the change, edits the file, updates the firewall openings that Onlink has made, and restarts the agent. \
                        If that fails, it restores the old settings. For a setting that all hosts share, it prints the command for the others.
                        $ onlink set                    # the commands for metrics, IPv6, names and encryption
                        $ onlink set encrypt=prefer names=true
                        $ onlink set seed+=192.0.2.7"""),
                new Command("reset", TAKE_OUT, with(CLEANUP, Options.YES), ResetCommand::run, """
                        Leave the mesh for good, and delete this host's settings, key and state.
                        Tells the other hosts, also if the agent is stopped. If none answers, it says so first.
                        Also disables the service, cleans up, and takes back what Onlink has added to firewall and container runtimes. \
                        Refuses while containers need the network or the name server.
                        $ onlink reset"""),
                new Command(
                        "forget",
                        TAKE_OUT,
                        with(PLACE, Options.GONE, Options.YES, Options.APPROVER),
                        KeyCommands::forget,
                        """
                        Forget hosts that are gone for good.
                        Without a name, lists all hosts that have lost their routes without leaving. When you confirm, \
                        they raise no alert and do not stop 'onlink key rotate'. They keep the mesh key and can \
                        return; for a stolen host, use 'onlink remove'.
                        A host that still runs keeps its routes and its alert until you run 'onlink reset' there.
                        $ onlink forget b c
                        $ onlink forget"""),
                new Command("leave", TAKE_OUT, PLACE, AgentCommands::leave, """
                        Leave the mesh: notify all peers, remove this host's Onlink routes and stop the agent.
                        $ onlink leave"""),
                new Command("paths", Help.DETAILS, with(PAGE, Options.PEER, Options.EVERY), AgentCommands::paths, """
                        Show round trip, loss and MTU of the path to each peer.
                        $ onlink paths
                        $ onlink paths b
                        $ onlink paths --all"""),
                new Command("history", Help.DETAILS, PAGE, AgentCommands::history, """
                        Show recent changes and their causes.
                        $ onlink history --json"""),
                new Command("services", Help.DETAILS, PAGE, AgentCommands::services, """
                        List the services with their instances and hosts.
                        $ onlink services --json"""),
                new Command("ip", Help.DETAILS, with(PLACE, Options.OWNER), PingCommands::ip, """
                        Print the address that a host, workload or service has inside the mesh.
                        'onlink address' prints the node IP, which is outside the mesh.
                        $ onlink ip
                        $ ssh "$(onlink ip b)" uptime"""),
                new Command(
                        "address",
                        Help.DETAILS,
                        with(PAGE, Option.of(Setting.SEED), Option.of(Setting.NODE_IP)),
                        ThisHost::print,
                        """
                        Print the node IP that this host has or would choose: its address outside the mesh.
                        'onlink ip' prints its address inside the mesh.
                        With --json, it also prints its name, its public address and its public node key. A grant needs these.
                        $ onlink address"""),
                new Command(
                        "config",
                        Help.DETAILS,
                        with(ALL, Options.KEY, Options.JSON, Options.FORMAT),
                        Outcome.of(HostCommands::config),
                        """
                        Check the settings, and print each with its source.
                        Reads flags, environment and files as 'onlink agent' does. Warns if encrypt: require would cut off known peers.
                        $ onlink config --config new.yaml
                        $ onlink config encrypt"""),
                new Command("report", Help.DETAILS, PLACE, ReportCommand::run, """
                        Print what a bug report needs. Needs no running agent, and contains no key.
                        $ onlink report > report.txt"""),
                new Command(
                        "unset",
                        Help.RARE,
                        with(PAGE, Options.KEYS, Options.DRY_RUN, Options.ANYWAY, Options.BRIEF),
                        Outcome.of((call, outcome) -> SetCommand.unset(call, outcome, preflight)),
                        """
                        Return settings of this host to their defaults.
                        Works like 'onlink set'.
                        $ onlink unset mtu"""),
                new Command(
                        "drain",
                        Help.RARE,
                        with(PLACE, Options.DRAINED, Options.UNDO, Options.UNTIL_RESTART, Options.YES),
                        DrainCommand::run,
                        """
                        Take this host's instances out of DNS, before you stop them.
                        Waits up to 30 s for the name servers of all hosts, and then 5 s for the caches of clients.
                        Ends with exit status 1 if a host has not confirmed. The drain lasts until --undo.
                        With a name, --undo also ends with 1 if this host has no working instance of that service.
                        $ onlink drain web
                        $ onlink drain web --undo"""),
                new Command("token", Help.RARE, TOKEN, """
                        Let the hosts of an autoscaler join by themselves.
                        $ onlink token create 'web-*' > user-data.yaml"""),
                new Command("key", Help.RARE, KEY, """
                        Show or change the keys of the whole mesh.
                        $ onlink key rotate"""),
                new Command(
                        "remove",
                        Help.RARE,
                        with(PLACE, Options.MEMBER, Options.KEEP_KEY, Options.FORCE, Options.YES, Options.APPROVER),
                        KeyCommands::remove,
                        """
                        Take another host out of the mesh, and change the mesh key.
                        All hosts drop it at once. You then confirm the hosts that get the new key. Can be repeated.
                        It names the join tokens with which a thief could fetch the new key. Revoke those first.
                        $ onlink remove c
                        $ onlink remove c --keep-key"""),
                new Command("authority", Help.RARE, AUTHORITY, """
                        Create and check grants, which say what a node may claim.
                        $ onlink authority init /srv/mesh"""),
                new Command("renumber", Help.RARE, PLACE, AgentCommands::renumber, """
                        Choose another subnet, if another host has this one's.
                        Needs subnet: auto. This host's workloads then need new addresses.
                        $ onlink renumber"""),
                new Command("rekey", Help.RARE, PLACE, AgentCommands::rekey, """
                        Replace this host's IPsec keys now. Does not change the mesh key.
                        No packet is lost, and no host is expelled. To change the mesh key, run 'onlink key rotate'.
                        $ onlink rekey"""),
                new Command("cleanup", Help.RARE, CLEANUP, HostCommands::cleanup, """
                        Remove what a stopped agent left on this host.
                        $ onlink leave; onlink cleanup"""),
                new Command("names", Help.FOR_UNITS, PLACE, HostCommands::names, """
                        Update /etc/hosts, dnsmasq and Podman's network. The service runs it.
                        Without systemd, run it regularly as root. To turn names on: onlink set names=true
                        $ onlink names"""),
                new Command("bridge", Help.FOR_UNITS, ALL, HostCommands::bridge, """
                        Create the bridge, the access rules and the masquerading.
                        The service runs it at boot. Guests can then attach to the bridge. \
                        They reach the outside as in the last run of the agent.
                        $ onlink bridge"""),
                new Command("hide-links", Help.FOR_UNITS, ALL, HostCommands::hideLinks, """
                        Keep network managers away from the links of the mesh.
                        The service runs it for new settings. \
                        A link that another program has configured stays with that program.
                        $ onlink hide-links"""),
                new Command("containers", Help.FOR_UNITS, List.of(Options.FOLLOW), HostCommands::containers, """
                        Follow the networks and containers of Docker and Podman. The service runs it.
                        Without --follow, it only lets new networks pass the filters while the agent is stopped.
                        $ onlink containers"""),
                new Command("kubernetes", Help.FOR_UNITS, List.of(), HostCommands::kubernetes, """
                        Prepare the agent's start in a Kubernetes pod. The manifests run it.
                        Creates the mesh key of a new cluster, and writes subnet and pod network to kubernetes.yaml in the state directory. \
                        Reads the agent's settings from the environment.
                        $ onlink kubernetes"""));
        return new Command("onlink", "", commands, """
                Connects this host to an IPIP mesh: keeps routes to the subnets of all other nodes.
                'onlink help' lists the common commands, and 'onlink help --all' lists all.
                $ (umask 077; onlink keygen > /etc/onlink/key)          # once; copy the file to each host
                $ onlink agent --seed 192.0.2.1 --subnet 10.42.2.0/24   # on each host, with its own subnet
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
            status = agent.applyAsInt(call.config());
        } while (status == OnlinkCommand.RELOAD);
        return status;
    }

    private static List<Option> settings(Setting... settings) {
        return Stream.of(settings).map(Option::of).toList();
    }

    private static List<Option> with(List<Option> last, Option... first) {
        return Stream.concat(Stream.of(first), last.stream()).toList();
    }
}
