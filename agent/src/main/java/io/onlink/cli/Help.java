package io.onlink.cli;

import io.onlink.config.Setting;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The names of the commands, and their help for picocli. Flags are generated from {@link Setting}. */
final class Help {
    static final String AGENT = "agent";
    static final String LEAVE = "leave";
    static final String RENUMBER = "renumber";
    static final String REKEY = "rekey";
    static final String STATUS = "status";
    static final String PATHS = "paths";
    static final String CLEANUP = "cleanup";
    static final String CONFIG = "config";
    static final String AUTHORITY = "authority";

    static final String HISTORY = "history";
    static final String EXPLAIN = "explain";
    static final String NETWORK = "network";
    static final String DOCTOR = "doctor";
    /** The flag of {@link #DOCTOR}. */
    static final String FIX = "--fix";

    static final String KEYGEN = "keygen";
    static final String INIT = "init";
    static final String INVITE = "invite";
    static final String JOIN = "join";

    static final Set<String> COMMANDS = Set.of(
            INIT, INVITE, JOIN, AGENT, LEAVE, RENUMBER, STATUS, PATHS, HISTORY, EXPLAIN, DOCTOR, CLEANUP, CONFIG,
            KEYGEN, NETWORK, REKEY);

    /** What these commands write if the setting is not given. */
    private static final Map<String, Map<Setting, String>> NEW_HOST_DEFAULTS = Map.of(
            INIT,
            Map.of(
                    Setting.OVERLAY_CIDR, "a private /16 that this host does not use",
                    Setting.NODE_IP, "the address from which this host reaches other networks",
                    Setting.SUBNET, "auto",
                    Setting.ENCRYPT, "asked at a terminal, otherwise off",
                    Setting.BRIDGE, InitCommand.BRIDGE),
            JOIN,
            Map.of(Setting.SUBNET, "auto", Setting.BRIDGE, "the same as on the host that invites"));

    private Help() {}

    static CommandSpec root() {
        CommandSpec root = CommandSpec.create().name("onlink");
        root.addOption(help());
        root.addOption(OptionSpec.builder("-V", "--version")
                .versionHelp(true)
                .description("Print version and commit.")
                .build());
        root.usageMessage()
                .width(100)
                .description("Connects this host to an IPIP mesh: keeps routes to the subnets of all other nodes.")
                .footer("", "'onlink COMMAND --help' shows the flags of a command.");
        add(
                root,
                INIT,
                "Start a new mesh: write the settings and the key of this host, the first one, and start its agent.");
        add(root, INVITE, "Print an invitation to this host's mesh. It is as secret as the mesh key.");
        add(root, JOIN, "Join a mesh: read an invitation, write this host's settings, and start its agent.");
        add(root, AGENT, "Run the agent until SIGTERM or 'onlink leave'.");
        add(root, LEAVE, "Leave the mesh: notify all peers, remove this host's Onlink routes and stop the agent.");
        add(root, STATUS, "Show the agent's peers, their routes and what is wrong.");
        add(root, PATHS, "Show the path to each peer: round trip, loss, MTU and what is wrong.");
        add(root, HISTORY, "Show recent changes and their causes.");
        add(root, EXPLAIN, "Show which node owns an address and how packets get there, or why there is no route.");
        add(
                root,
                NETWORK,
                "Print the commands or the file that connect a container runtime to the mesh. To run them: onlink network docker | sh");
        add(root, DOCTOR, "Find what on this host blocks the mesh. Needs no running agent.");
        add(
                root,
                RENUMBER,
                "Choose another subnet, if another host has this one's (with subnet: auto). Its workloads then need new"
                        + " addresses.");
        add(root, REKEY, "Replace the IPsec keys between this host and its peers now. No packet is lost.");
        add(root, CLEANUP, "Remove what a stopped agent left on this host.");
        add(
                root,
                CONFIG,
                "Check the settings in flags, environment and files, and print each with its source."
                        + " Does not ask a running agent.");
        add(root, KEYGEN, "Print a new mesh key. To save it: (umask 077; onlink keygen > /etc/onlink/key)");
        root.addSubcommand(AUTHORITY, AuthorityCommand.spec());
        return root;
    }

    private static void add(CommandSpec root, String name, String description) {
        CommandSpec command = CommandSpec.create().addOption(help());
        command.usageMessage().description(description).sortOptions(false).width(100);
        Map<Setting, String> defaults = NEW_HOST_DEFAULTS.getOrDefault(name, Map.of());
        OnlinkCommand.flagsOf(name)
                .forEach(setting -> command.addOption(
                        defaults.containsKey(setting)
                                ? optionOfNewHost(setting, defaults.get(setting))
                                : option(setting)));
        if (name.equals(AGENT) || name.equals(CONFIG)) {
            command.usageMessage()
                    .footer(
                            "",
                            "Each setting is read from its flag, such as --node-ip, or else from the environment",
                            "(ONLINK_NODE_IP), or else from the YAML file (node-ip). Otherwise it has its default.");
        }
        if (name.equals(INIT) || name.equals(JOIN)) {
            command.usageMessage()
                    .footer(
                            "",
                            "All other flags of 'onlink agent' can be given, too. They are written to the settings file.");
        }
        if (name.equals(INVITE)) {
            command.addOption(OptionSpec.builder(InviteCommand.AUTHORITY)
                    .paramLabel("DIR")
                    .type(String.class)
                    .description(
                            "Add a grant, signed with the key in this directory. It needs the new host's name and node IP."
                                    + " Without a subnet, the host may have any in the overlay.")
                    .build());
            InviteCommand.OF_NEW_HOST.forEach(setting -> command.addOption(OptionSpec.builder(setting.flag())
                    .paramLabel(setting.placeholder())
                    .type(String.class)
                    .description("The " + setting.key() + " of the new host.")
                    .build()));
        }
        if (Set.of(STATUS, PATHS, HISTORY, EXPLAIN, DOCTOR).contains(name)) {
            command.addOption(OptionSpec.builder("-o")
                    .paramLabel("FORMAT")
                    .type(String.class)
                    .description("The output format: text or json.", "Default: text.")
                    .build());
        }
        if (name.equals(DOCTOR)) {
            command.addOption(OptionSpec.builder(FIX)
                    .description("Enable forwarding and load the tunnel's module if that is needed.")
                    .build());
        }
        if (name.equals(EXPLAIN)) {
            addArgument(command, "ADDRESS", "An IPv4 or IPv6 address.");
        }
        if (name.equals(NETWORK)) {
            addArgument(command, "RUNTIME", "docker (28 and newer), docker-27 (27 and older), podman or cni.");
        }
        root.addSubcommand(name, command);
    }

    private static void addArgument(CommandSpec command, String label, String description) {
        command.parser().collectErrors(true); // help is printed without the argument
        command.addPositional(PositionalParamSpec.builder()
                .paramLabel(label)
                .type(String.class)
                .required(true)
                .description(description)
                .build());
    }

    static OptionSpec help() {
        return OptionSpec.builder("-h", "--help")
                .usageHelp(true)
                .description("Print this help.")
                .build();
    }

    private static OptionSpec option(Setting setting) {
        return option(setting, escaped(setting.advice()), "Default: " + escaped(setting.defaultText()) + ".");
    }

    private static OptionSpec optionOfNewHost(Setting setting, String defaultText) {
        return option(setting, "Default: " + defaultText + ".");
    }

    private static OptionSpec option(Setting setting, String... more) {
        String unit = setting.unit().isEmpty() ? "" : " Unit: " + setting.unit() + ".";
        String list = setting.repeatable() ? " May be repeated; commas separate values." : "";
        return OptionSpec.builder(setting.flag())
                .paramLabel(setting.placeholder())
                .type(String.class)
                .description(Stream.concat(Stream.of(escaped(setting.help() + unit + list)), Stream.of(more))
                        .toArray(String[]::new))
                .build();
    }

    /** picocli treats descriptions as format strings. */
    private static String escaped(String text) {
        return text.replace("%", "%%");
    }
}
