package io.onlink.command.call;

import static io.onlink.command.call.Option.optional;
import static io.onlink.command.call.Option.required;

import io.onlink.base.config.Listen;
import io.onlink.base.config.Setting;
import java.util.List;
import java.util.stream.Stream;

/** The options that commands read themselves. All other flags are settings. */
public final class Options {
    public static final Option FORMAT = optional("-o", "FORMAT", "The output format: text or json.\nDefault: text.");
    public static final Option JSON = optional("--json", "", "The same as -o json.");
    public static final Option CHECK = optional(
            "--check",
            "",
            "End with exit status 1 if there is a problem. In a pipe, leave out the details of more than 1,000 peers.");
    public static final Option WATCH =
            optional("--watch", "", "Redraw the table each second, with the traffic of each peer, until Ctrl-C.");
    public static final Option FIX = optional("--fix", "", "Make the safe repairs. Some of them write files in /etc.");
    public static final Option OPEN_FIREWALL =
            optional("--open-firewall", "", "Let ufw or firewalld accept what the settings need, without a question.");
    public static final Option METRICS = optional(
            "--metrics",
            "",
            "Serve metrics also to machines outside the mesh: --http " + Listen.METRICS + ". Invitations carry it.");
    public static final Option EVERY = optional("--all", "", "Ask all hosts, and show who reaches whom.");
    public static final Option HOST =
            optional("", "NAME", "The name, an address or a subnet of another host, whose agent is asked.");
    public static final Option PEER =
            optional("", "NAME", "The name, an address or a subnet of a peer. Only its paths are shown.");
    public static final Option PINGED =
            required("", "NAME", "The name of a peer, or any address or subnet that leads to it.");
    public static final Option COUNT =
            optional("-c", "COUNT", "How many probes to send, one each second.\nDefault: 3.");
    public static final Option OWNER = optional(
            "", "NAME", "The name or node IP of a peer, or the name of a workload or service.\nDefault: this host.");
    public static final Option OUTPUT = required("", "DIR", "The directory to write; it is created if necessary.");
    public static final Option ALERTMANAGER = optional(
            "--alertmanager",
            "URL",
            "Send the alerts to your Alertmanager; none ends that.\nDefault: the choice of the last run.");
    public static final Option WEBHOOK =
            optional("--webhook", "URL", "Start an Alertmanager that posts the alerts to this URL; none ends that.");
    public static final Option YES = optional("--yes", "", "Do not ask.");
    public static final Option ADDRESS = required(
            "",
            "ADDRESS",
            "An IPv4 or IPv6 address, or the name of a host, workload or service. With --from, a port follows:"
                    + " ADDRESS:5432, ADDRESS:udp/53 or ADDRESS:icmp.");
    public static final Option FROM = optional("--from", "NAME", "The host or the address that opens the connection.");

    public static final Option GRANTS = optional(
            "--grants",
            "",
            "Create an authority, so that each host can use only its own name and subnets. A new mesh also gets"
                    + " encrypt: require. On the authority's host, it renews that host's grant.");
    public static final Option INVITED =
            optional("", "NAME", "The name of the host. In the forced command of an SSH key, a group such as 'web-*'.");
    public static final Option INVITED_AT =
            optional("", "ADDRESS", "Its node IP. Behind 1:1 NAT, its public address, together with --node-ip.");
    public static final Option RENEW =
            optional("--renew", "", "Give a member a new grant, also before it moves. It keeps its key and subnets.");
    public static final Option REPLACE = optional(
            "--replace", "", "Revoke the grants of this name, and give the name and its subnets to a new host.");
    public static final Option RENAME =
            optional("--rename", "OLD-NAME", "Give this member the new name. It keeps its subnets.");
    public static final Option KNOWN_KEY = optional(
            "--node-key",
            "KEY",
            "For --renew, the key of a member that the authority has not listed; see 'onlink address'.");
    public static final Option NEW_NAME = optional("--node-name", "NAME", "The node-name of the new host.");
    public static final Option NEW_IP = optional("--node-ip", "ADDRESS", "The node-ip of the new host.");
    public static final Option NEW_PUBLIC_IP =
            optional("--public-ip", "ADDRESS", "The public-ip of the new host. Only a grant needs it.");
    public static final Option NEW_SUBNET =
            optional("--subnet", "PREFIX", "The subnet of the new host.").repeated();
    public static final Option NEW_LAN =
            optional("--lan", "PREFIX", "A LAN that the new host offers.").repeated();
    public static final Option SIGNER = optional(
            "--authority",
            "DIR",
            "Add a grant, signed with the key in this directory.\nDefault: /etc/onlink/authority, if it exists.");

    public static final Option GROUP =
            required("", "GROUP", "Such as 'web-*'. With grants, new hosts get names of this form.");
    public static final Option EXPIRES =
            optional("--expires", "DAYS", "How long the token works: 1 to 9999 days, or never.\nDefault: 365.");
    public static final Option POOL = optional(
                    "--subnet", "PREFIX", "With grants, the pool of the group.\nDefault: 32 subnets.")
            .repeated();
    public static final Option INVITER_AT = optional(
            "--address", "HOST[:PORT]", "Where new hosts reach this host's sshd.\nDefault: the node IP, sshd's port.");
    public static final Option UNCHECKED = optional("--force", "", "Do not check that the token works here.");
    public static final Option TOKEN = required("", "ID", "The ID of a token, or a group for all its tokens.");

    public static final Option DIR = required("", "DIR", "The directory of authority.key and authority.pub.");
    public static final Option NAME = required("--name", "NAME", "The node's name.");
    public static final Option IPS =
            required("--node-ip", "ADDRESS", "A node IP that it may use.").repeated();
    public static final Option SUBNETS =
            required("--subnet", "PREFIX", "A prefix for its subnets.").repeated();
    public static final Option NODE_KEY =
            optional("--node-key", "FINGERPRINT", "The only node key that may use it, as 'onlink key list' shows it.");
    public static final Option APPROVER = optional(
            "--authority",
            "DIR",
            "Sign with the key in this directory.\nDefault: /etc/onlink/authority, if it exists.");
    public static final Option ASSIGNMENTS = optional(
            "",
            "KEY=VALUE...",
            "The settings, also as --KEY=VALUE. Commas separate the values of a list. KEY+=VALUE adds to a list,"
                    + " and KEY-=VALUE removes from it.");
    public static final Option KEY = optional("", "KEY", "A setting. Only its value is printed.");
    public static final Option KEYS = required("", "KEY...", "The settings.");
    public static final Option ALL_HOSTS = optional(
            "--all",
            "",
            "Change access, allow, service-hosts or encrypt on all hosts that do not name the setting themselves.");
    public static final Option DRY_RUN =
            optional("--dry-run", "", "Check and describe the change, but do not make it.");
    public static final Option ANYWAY =
            optional("--force", "", "Make the change even if it may cut off peers or lose packets.");
    public static final Option OVERLAPPING =
            optional("--force", "", "Join even if this host uses a network inside the mesh's overlay.");
    public static final Option BRIEF = optional("--brief", "", "Say nothing about other hosts and invitations.");
    public static final Option GRANT = required("", "FILE", "The grant file.");
    public static final Option VERIFIER = required("--authority", "FILE", "The authority.pub to verify it with.");

    /** A command with these options takes all settings. */
    public static final List<Option> ALL = Setting.commonFirst().map(Option::of).toList();

    /** These options tell a command where to find the running agent. */
    public static final List<Option> PLACE = settings(Setting.RUN_DIR, Setting.CONFIG);

    /** These are the options of a command that prints one of the agent's HTTP pages, such as the status. */
    public static final List<Option> PAGE = with(PLACE, JSON, FORMAT);

    private Options() {}

    public static List<Option> settings(Setting... settings) {
        return Stream.of(settings).map(Option::of).toList();
    }

    /** Returns the options {@code first}, followed by {@code last}. */
    public static List<Option> with(List<Option> last, Option... first) {
        return Stream.concat(Stream.of(first), last.stream()).toList();
    }
}
