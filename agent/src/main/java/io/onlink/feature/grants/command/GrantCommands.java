package io.onlink.feature.grants.command;

import static io.onlink.command.call.Options.PAGE;
import static io.onlink.command.call.Options.with;

import io.onlink.base.config.Setting;
import io.onlink.command.call.Command;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import java.util.List;

/** Declares {@code onlink authority} and {@code onlink address}, with their options and help texts. */
public final class GrantCommands {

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
                    $ onlink authority sign /srv/mesh --name b --node-ip 172.16.0.7 --subnet 10.42.2.0/24 \
                    --node-key FINGERPRINT > b.grant"""),
            new Command("show", "Commands", List.of(Options.GRANT, Options.VERIFIER), AuthorityCommand::show, """
                    Verify a grant and print its contents.
                    $ onlink authority show b.grant --authority /srv/mesh/authority.pub"""));

    /** The top-level commands for grants. */
    public static final List<Command> COMMANDS = List.of(
            new Command("authority", Command.RARE, AUTHORITY, """
                        Create and check grants, which say what a node may claim.
                        $ onlink authority init /srv/mesh"""),
            new Command(
                    "address",
                    Command.DETAILS,
                    with(PAGE, Option.of(Setting.SEED), Option.of(Setting.NODE_IP)),
                    ThisHost::print,
                    """
                        Print the node IP that this host has or would choose: its address outside the mesh.
                        'onlink ip' prints its address inside the mesh.
                        With --json, it also prints its name, its public address and its public node key. A grant \
                        needs these.
                        $ onlink address"""));

    private GrantCommands() {}
}
