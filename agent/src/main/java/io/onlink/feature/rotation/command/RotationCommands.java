package io.onlink.feature.rotation.command;

import static io.onlink.command.call.Options.ALL;
import static io.onlink.command.call.Options.PAGE;
import static io.onlink.command.call.Options.PLACE;
import static io.onlink.command.call.Options.with;

import io.onlink.command.call.Command;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import java.util.List;

/** These commands change the mesh key, and remove other hosts from the mesh. */
public final class RotationCommands {
    public static final Option FORCE =
            Option.optional("--force", "", "Leave hosts behind that cannot get the new key.");
    public static final Option KEEP_KEY =
            Option.optional("--keep-key", "", "Do not change the mesh key: the host is merely gone.");
    public static final Option MEMBER =
            Option.required("", "NAME", "The name of the host. With grants, also a group such as 'web-*'.");

    private static final List<Command> KEY = List.of(
            new Command("list", "Commands", PAGE, KeyCommands::list, """
                    Show the node key and the mesh keys of each host.
                    The age of a node key counts from when this host first saw it. Keys of the last 7 days are marked.
                    $ onlink key list"""),
            new Command("rotate", "Commands", with(PLACE, FORCE, Options.APPROVER), KeyCommands::rotate, """
                    Give all hosts a new mesh key, without loss of a packet.
                    All hosts need accept-keys: true. After an interruption, run it again.
                    Images, invitations and copies of the key file with the old key no longer work.
                    $ onlink key rotate"""),
            new Command("save", "Commands", ALL, KeyCommands::save, """
                    Write the present mesh key to the key file.
                    The systemd service does this after each rotation. Without it, run this before you copy or back \
                    up the key file.
                    $ onlink key save"""));

    public static final List<Command> COMMANDS = List.of(
            new Command("key", Command.RARE, KEY, """
                        Show or change the keys of the whole mesh.
                        $ onlink key rotate"""),
            new Command(
                    "remove",
                    Command.RARE,
                    with(PLACE, MEMBER, KEEP_KEY, FORCE, Options.YES, Options.APPROVER),
                    KeyCommands::remove,
                    """
                        Take another host out of the mesh, and change the mesh key.
                        All hosts drop it at once. You then confirm the hosts that get the new key. Can be repeated.
                        It names the join tokens with which a thief could fetch the new key. Revoke those first.
                        $ onlink remove c
                        $ onlink remove c --keep-key"""));

    private RotationCommands() {}
}
