package io.onlink.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.onlink.Patience;
import io.onlink.cli.InProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import jnr.ffi.LibraryLoader;

/**
 * A host of {@link Netns} with its own host name, /etc, /run and /var/lib, so that commands run with their default
 * paths. The machine's systemd, Docker and Podman are hidden. All hosts share one working directory.
 */
final class ShellHost {
    /** This script gives a host a copy of /etc, with another home for root and without the machine's own secrets. */
    private static final String CREATE = """
            mkdir -p "$0"/run "$0"/lib/root "$0"/../work && cp -a /etc "$0" && cd "$0"/etc &&
            rm -rf onlink ssh containers && mkdir ssh &&
            sed -i '/^root:/s,[^:]*:[^:]*$,/var/lib/root:/bin/sh,' passwd""";

    /** This script sets up the host's namespaces. Its cat keeps them alive until the test closes its input. */
    private static final String HOLD = """
            mount --bind "$0"/etc /etc && mount --bind "$0"/run /run && mount --bind "$0"/lib /var/lib &&
            { [ ! -e /usr/bin/podman ] || mount --bind /dev/null /usr/bin/podman; } &&
            hostname "$1" && cd "$0"/../work && exec cat""";

    private static final String PATH = Path.of(Netns.LAUNCHER).getParent() + ":/usr/sbin:/usr/bin:/sbin:/bin";

    private static final int CLONE_FS = 0x200;
    private static final int O_CLOEXEC = 0x80000;
    private static final C LIBC =
            LibraryLoader.create(C.class).failImmediately().load("c");

    /** C functions for jnr-ffi. */
    public interface C {
        int unshare(int flags);

        int open(String path, int flags);

        int setns(int fd, int type);

        int close(int fd);

        int chroot(String path);

        int chdir(String path);
    }

    private final Netns net;
    private final int number;
    private final long holder;

    /** Sets up the host with that number. It lasts until {@code net} is closed. */
    ShellHost(Netns net, int number, String name) throws IOException {
        this.net = net;
        this.number = number;
        String files = net.dir(number).toString();
        Netns.run("sh", "-c", CREATE, files);
        holder = net.start(number, "unshare", "--mount", "--uts", "sh", "-c", HOLD, files, name)
                .pid();
        await().dontCatchUncaughtExceptions()
                .untilAsserted(() -> assertThat(Path.of(ofHolder("comm")))
                        .as(() -> "set-up of the host " + name + ": " + net.log(number))
                        .hasContent("cat"));
    }

    /** Starts a shell command in the background. */
    Process start(String line) throws IOException {
        return net.start(number, shell("exec " + line));
    }

    /** Runs a line in the shell, and returns {@code STATUS: OUTPUT}, including standard error. */
    String run(String line) throws IOException {
        return net.ended(number, shell(line));
    }

    private String[] shell(String line) {
        String enter = "nsenter --target " + holder + " --mount --uts --root --wd env -i";
        List<String> command = new ArrayList<>(List.of(enter.split(" ")));
        command.addAll(List.of("PATH=" + PATH, "bash", "-o", "pipefail", "-c", line));
        return command.toArray(String[]::new);
    }

    /**
     * Like {@link #run} for {@code onlink} with these arguments, but without the cost of a new JVM. The command runs on
     * a thread that has entered the host, so even a faulty {@code reset} cannot touch the machine's files or routes.
     */
    String runInProcess(List<String> arguments) throws Exception {
        FutureTask<String> task = new FutureTask<>(() -> {
            enter();
            return InProcess.onlink(arguments, Map.of("PATH", PATH));
        });
        Thread thread = new Thread(task, "host " + number);
        thread.setDaemon(true);
        thread.start();
        return task.get(Patience.SECONDS, TimeUnit.SECONDS);
    }

    /** Moves the current thread to the host for good. Linux keeps namespaces and the root directory for each thread. */
    private void enter() {
        for (String kind : List.of("net", "uts")) {
            int fd = LIBC.open(ofHolder("ns/" + kind), O_CLOEXEC);
            int result = LIBC.setns(fd, 0);
            LIBC.close(fd);
            assertThat(result).as("setns to %s", kind).isZero();
        }
        assertThat(LIBC.unshare(CLONE_FS)).as("unshare").isZero();
        assertThat(LIBC.chroot(ofHolder("root"))).as("chroot").isZero();
        assertThat(LIBC.chdir(ofHolder("cwd"))).as("chdir").isZero();
    }

    private String ofHolder(String file) {
        return "/proc/" + holder + "/" + file;
    }
}
