package io.onlink.feature.grants.command.token;

import static io.onlink.command.call.Options.PAGE;
import static io.onlink.command.call.Options.PLACE;
import static io.onlink.command.call.Options.with;

import io.onlink.command.call.Command;
import io.onlink.command.call.Options;
import java.util.List;

/** Declares the subcommands of {@code onlink token}, which create, list and revoke join tokens. */
public final class TokenCommands {
    private static final List<Command> TOKENS = List.of(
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

    /** The top-level command for join tokens, {@code onlink token}. */
    public static final List<Command> COMMANDS = List.of(new Command("token", Command.RARE, TOKENS, """
                        Let the hosts of an autoscaler join by themselves.
                        $ onlink token create 'web-*' > user-data.yaml"""));

    private TokenCommands() {}
}
