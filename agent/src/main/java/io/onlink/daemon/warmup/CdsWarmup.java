package io.onlink.daemon.warmup;

import io.onlink.base.build.Version;
import io.onlink.base.config.Config;
import io.onlink.base.error.ExitException;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.thread.Worker;
import io.onlink.cli.OnlinkCommand;
import io.onlink.command.client.ControlClient;
import io.onlink.daemon.DryRun;
import io.onlink.daemon.Platform;
import io.onlink.extension.original.OriginalState;
import io.onlink.linux.model.Kernel;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.rtnetlink.LinuxKernel;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Loads the classes of an agent, so that the JVM can write them to its class archive (CDS). The launcher runs it.
 *
 * <p>Two agents join each other over loopback, answer requests and leave. They need no privileges and change nothing on
 * the host ({@link DryRunKernel}).
 */
public final class CdsWarmup {
    /** The name of the internal command with which the launcher runs this warmup. */
    public static final String COMMAND = "cds-warmup";

    /** The warmup waits at most this long for the two agents to join, and for each to leave. */
    private static final int LIMIT_SECONDS = 20;

    private static final int PORT_ATTEMPTS = 10;

    /** The name of the warmup's own settings file, which keeps this host's settings from applying. */
    private static final String SETTINGS = "onlink.yaml";

    private static final String OWN_CLASSES = "io/onlink/.*";

    /** Matches Netty's classes for outbound TCP, which agents need for long messages and silent peers. */
    private static final String TCP_CLASSES =
            "io/netty/(bootstrap/Bootstrap.*|channel/ConnectTimeoutException|channel/nio/AbstractNioChannel.*"
                    + "|handler/timeout/IdleState.*|resolver/(Default(Address|Name)|InetSocket).*|util/internal/SocketUtils.*)";

    private final Version build;
    private final CountDownLatch routed = new CountDownLatch(2);

    public CdsWarmup(Version build) {
        this.build = build;
    }

    /** Runs the two agents until they have joined and left, and returns the exit status. */
    public int run() {
        try {
            load("io.onlink.Main", OWN_CLASSES);
            load("io.onlink.proto.v1.Gossip", OWN_CLASSES);
            for (String inJar :
                    List.of("channel.Channel", "handler.timeout.IdleState", "resolver.NameResolver", "util.NetUtil")) {
                load("io.netty." + inJar, TCP_CLASSES);
            }
            LibC.close(-1); // for the classes that read errno
            Path directory = Files.createTempDirectory("onlink");
            Files.writeString(
                    directory.resolve(SETTINGS), "# For the classes of YAML.\noverlay-cidr: [10.42.0.0/16]\n");
            int[] ports = {freePort(), freePort(), freePort(), freePort()};
            Thread first = agent(directory, 1, ports);
            Thread second = agent(directory, 2, ports);
            boolean joined = routed.await(LIMIT_SECONDS, TimeUnit.SECONDS);
            // This connection loads the classes for inbound TCP, which the gossip of larger meshes uses.
            try (SocketChannel stream =
                    SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), ports[0]))) {
                stream.write(ByteBuffer.allocate(1));
            }
            for (String node : List.of("1", "2")) {
                ControlClient client = new ControlClient(directory.resolve(node).resolve("onlink.sock"));
                for (String page : List.of("/livez", "/readyz", "/metrics")) {
                    client.request("GET", page);
                }
                for (String command : List.of("status", "members", "history", "leave")) {
                    String[] arguments = {command, "--run-dir=" + directory.resolve(node)};
                    new OnlinkCommand(config -> 0).run(arguments, Map.of());
                }
            }
            first.join(TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
            second.join(TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
            clear(directory);
            return joined && !first.isAlive() && !second.isAlive() ? 0 : ExitException.UNAVAILABLE;
        } catch (IOException | ReflectiveOperationException | URISyntaxException e) {
            System.err.println("onlink: cannot prepare the class archive: " + e);
            return ExitException.UNAVAILABLE;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitException.UNAVAILABLE;
        }
    }

    /**
     * Loads classes that the two agents do not use, such as the packet guard.
     *
     * @param inJar name of any class in the jar
     * @param paths regular expression for the paths in the jar, without {@code .class}
     */
    private static void load(String inJar, String paths)
            throws IOException, ReflectiveOperationException, URISyntaxException {
        Pattern wanted = Pattern.compile("(" + paths + ")\\.class");
        Path jar = Path.of(Class.forName(inJar)
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());

        try (JarFile classes = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(classes.entries())) {
                Matcher name = wanted.matcher(entry.getName());
                if (name.matches()) {
                    Class.forName(name.group(1).replace('/', '.'), false, CdsWarmup.class.getClassLoader());
                }
            }
        }
    }

    /** Returns a loopback port that is free for both TCP and UDP. */
    private static int freePort() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try (ServerSocket tcp = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                    DatagramSocket udp = new DatagramSocket(tcp.getLocalSocketAddress())) {
                return udp.getLocalPort();
            } catch (BindException taken) {
                if (attempt == PORT_ATTEMPTS) {
                    throw taken;
                }
            }
        }
    }

    /**
     * Starts agent 1 or 2 on a new thread. Gossip uses 127.0.0.1, but a node IP must not be a loopback address, so the
     * node IP is from TEST-NET-1 (RFC 5737).
     */
    private Thread agent(Path directory, int number, int[] ports) {
        String nodeIp = "192.0.2." + number;
        String subnet = "10.42." + number + ".0/24";
        String own = directory.resolve(Integer.toString(number)).toString();
        String[] arguments = {
            "agent",
            "--config=" + directory.resolve(SETTINGS),
            "--node-name=warmup-" + number,
            "--node-ip=" + nodeIp,
            "--subnet=" + subnet,
            "--bind=127.0.0.1",
            "--gossip-port=" + ports[number - 1],
            "--seed=127.0.0.1:" + ports[0] + ",127.0.0.1:" + ports[1],
            "--insecure",
            "--http=127.0.0.1:" + ports[number + 1],
            "--run-dir=" + own,
            "--state-dir=" + own
        };
        OnlinkCommand command = new OnlinkCommand(
                config -> DryRun.run(config, build, dryRun(Ipv4.parse(nodeIp), Prefix.parse(subnet))));
        Thread thread = Worker.thread("warmup-" + number, () -> command.run(arguments, Map.of()));
        thread.start();
        return thread;
    }

    /** Returns a platform that takes no lock, and writes nothing to the kernel. */
    private Platform dryRun(Ipv4 nodeIp, Prefix subnet) {
        return new Platform() {
            @Override
            public AutoCloseable lock() {
                return () -> {};
            }

            @Override
            public Kernel kernel(LinuxKernel linux, OriginalState original) {
                return new DryRunKernel(linux, nodeIp, subnet, routed::countDown);
            }

            @Override
            public void checkFirstStart(Config config, Kernel kernel, LinuxKernel linux) {}
        };
    }

    private static void clear(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
