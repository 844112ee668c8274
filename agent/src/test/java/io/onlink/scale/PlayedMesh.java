package io.onlink.scale;

import com.google.protobuf.ByteString;
import io.onlink.base.crypto.KeyFile;
import io.onlink.base.crypto.Keyring;
import io.onlink.base.crypto.ProbeMac;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.SharedView;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.gossip.wire.Frames;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Feature;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.state.StateDirectory;
import io.onlink.core.status.Report;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.report.ReportCodec;
import io.onlink.proto.v1.Reply;
import io.onlink.proto.v1.Request;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Plays the peers of one agent, and obeys the commands of {@link #command} on its standard input. The agent gets from them what it would
 * get in a real mesh: a ping and a path probe each second, and news in at most 15 datagrams a second.
 *
 * <p>Arguments: the number of peers, the key file, the state directory for the agent's remembered peers, {@code off} or {@code require}, and
 * {@code ipip} if the agent's tunnel is a real one.
 */
public final class PlayedMesh {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long TICK = SECOND / 15;

    /** From a death until others have confirmed the suspicion: half a period, a probe and a confirmation. */
    private static final long DETECTION = 2 * SECOND;

    final SecureRandom random = new SecureRandom();
    final Wire wire = new Wire("wire");
    final Keyring keyring;
    final ProbeMac probeMac;
    final boolean ipip;

    /** Null until it has joined. */
    Advertisement agent;

    private final Set<Feature> features;
    /** So many peers offer a service each. */
    static final int SERVICES = Integer.parseInt(System.getenv().getOrDefault("SERVICES", "0"));

    private final SharedView view = new SharedView();
    private final List<PlayedPeer> all = new ArrayList<>();
    private final List<PlayedPeer> live = new ArrayList<>();
    private final Map<Ipv4, PlayedPeer> byAddress = new HashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ExecutorService streams = Executors.newSingleThreadExecutor();
    private int seconds;

    private interface Task {
        void run() throws Exception;
    }

    private PlayedMesh(Keyring keyring, boolean require, boolean ipip) {
        this.keyring = keyring;
        this.probeMac = new ProbeMac(keyring, "probe");
        this.ipip = ipip;
        this.features =
                require ? features(Feature.KEY_EXCHANGE, Feature.ENCRYPT, Feature.ENCRYPT_REQUIRED) : features();
    }

    public static void main(String[] args) throws Exception {
        PlayedMesh mesh = new PlayedMesh(
                new KeyFile(Path.of(args[1]), null).read(), args[3].equals("require"), args[4].equals("ipip"));
        IntStream.range(0, Integer.parseInt(args[0])).forEach(any -> mesh.add());
        PeerCacheFile remembered = new PeerCacheFile(StateDirectory.of(Path.of(args[2])));
        remembered.keep(mesh.all.stream().map(peer -> peer.self).toList());
        mesh.start();
        System.out.println("ready");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ", -1);
            System.out.println(mesh.command(words[0], Integer.parseInt(words[1])));
        }
        System.exit(0);
    }

    /** Each command has one number, and its answer is one line. The peers that it concerns are named by their subnets. */
    private synchronized String command(String name, int number) {
        return switch (name) {
            case "join" -> subnets(Stream.generate(this::join).limit(number).toList());
            case "kill" -> subnets(kill(number));
            case "break" -> {
                all.get(number).broken = true;
                yield subnets(List.of(all.get(number)));
            }
            case "rekey" -> {
                live.get(number % live.size()).rekey();
                yield "";
            }
            case "encrypted" ->
                Long.toString(live.stream().filter(PlayedPeer::isEncrypted).count());
            case "live" -> subnets(live);
            default -> throw new IllegalArgumentException("there is no command " + name);
        };
    }

    private static String subnets(List<PlayedPeer> peers) {
        return peers.stream().map(peer -> peer.self.subnets().get(0).toString()).collect(Collectors.joining(" "));
    }

    private PlayedPeer add() {
        PlayedPeer peer = new PlayedPeer(this, all.size(), features);
        all.add(peer);
        live.add(peer);
        byAddress.put(peer.self.nodeIp(), peer);
        byAddress.put(peer.tunnelAddress(), peer);
        view.add(peer.contact, AdvertisementCodec.sign(AdvertisementCodec.encode(peer.self), peer.run.node()));
        return peer;
    }

    private PlayedPeer join() {
        PlayedPeer peer = add();
        view.announce(peer.self.boot());
        return peer;
    }

    /** Spares the first two peers: the seed, and the one whose path may break. */
    private List<PlayedPeer> kill(int count) {
        List<PlayedPeer> killed = Stream.generate(() -> live.remove(random.nextInt(2, live.size())))
                .limit(count)
                .toList();
        killed.forEach(peer -> peer.dead = true);
        after(DETECTION, () -> killed.forEach(peer -> view.accuse(peer.self.boot(), State.SUSPECT)));
        after(
                DETECTION + view.suspicionTimeout(),
                () -> killed.forEach(peer -> view.accuse(peer.self.boot(), State.DEAD)));
        orExit(() -> silence(killed));
        return killed;
    }

    /** The kernel answers TCP for all peers. */
    private static void silence(List<PlayedPeer> peers) throws IOException, InterruptedException {
        Process ip = new ProcessBuilder("ip", "-batch", "-")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (Writer commands = ip.outputWriter(StandardCharsets.UTF_8)) {
            for (PlayedPeer peer : peers) {
                commands.write("route add blackhole " + peer.self.nodeIp() + " table local\n");
            }
        }
        if (ip.waitFor() != 0) {
            throw new IOException("ip has failed");
        }
    }

    private void start() throws IOException {
        ServerSocket listener = new ServerSocket(PlayedPeer.PORT, 4096);
        thread(() -> {
            while (listener.isBound()) {
                Socket client = listener.accept();
                thread(() -> read(client));
            }
        });
        thread(() -> {
            while (listener.isBound()) {
                receive(wire.read());
            }
        });
        every(TICK, this::tick);
        every(SECOND, this::second);
    }

    private synchronized void receive(IpPacket packet) {
        PlayedPeer peer = byAddress.get(packet.dst());
        if (peer != null && !peer.dead) {
            peer.receive(packet);
        }
    }

    private void read(Socket client) {
        try (client;
                DataInputStream in = new DataInputStream(client.getInputStream())) {
            while (true) {
                byte[] packet = in.readNBytes(in.readInt());
                synchronized (this) {
                    byAddress
                            .get(Ip.of(client.getLocalAddress().getAddress()).v4())
                            .sessions()
                            .frame(packet, (InetSocketAddress) client.getRemoteSocketAddress(), System.nanoTime());
                }
            }
        } catch (IOException ended) {
            // The agent closes idle streams, and resets those by which it asks for a sign of life.
        }
    }

    void stream(Ipv4 from, InetSocketAddress to, List<byte[]> packets) {
        streams.execute(() -> {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress(from.toString(), 0));
                socket.connect(to, 1000);
                DataOutputStream out = new DataOutputStream(socket.getOutputStream());
                for (byte[] packet : packets) {
                    out.writeInt(packet.length);
                    out.write(packet);
                }
            } catch (IOException lost) {
                // The agent asks again.
            }
        });
    }

    private void tick() {
        List<Member> news = agent == null ? List.of() : view.news();
        if (!news.isEmpty()) {
            live.get(random.nextInt(live.size())).send(Frames.of(new Message.News(news)));
        }
        long now = System.nanoTime();
        live.forEach(peer -> peer.tick(now));
    }

    private void second() {
        seconds++;
        live.get(0).send(Frames.of(new Message.Ping(seconds, List.of())));
        live.get(seconds % live.size()).probe(new Packet(false, Packet.SMALL, 0, 1, seconds));
    }

    /** All peers hear of a new run of the agent within two seconds. */
    List<Message> answer(long boot, Message message) {
        List<Message> answers = view.answer(boot, message);
        if (agent == null || agent.boot() != boot) {
            view.advertisement(boot).map(AdvertisementCodec::decode).ifPresent(run -> {
                agent = run;
                live.forEach(peer -> peer.wakeAt(System.nanoTime() + random.nextLong(2 * SECOND)));
            });
        }
        return answers;
    }

    /** The report of a healthy host. */
    byte[] reply(byte[] request) {
        int peers = live.size();
        Report report = new Report(0, "", "", Map.of(), Set.of(), peers, peers, 0, List.of(), false, 0, "");
        try {
            return Reply.newBuilder()
                    .setId(Request.parseFrom(request).getId())
                    .setBody(ByteString.copyFrom(ReportCodec.encode(report)))
                    .build()
                    .toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void after(long nanos, Runnable step) {
        var unused = timer.schedule(() -> locked(step), nanos, TimeUnit.NANOSECONDS);
    }

    private void every(long nanos, Runnable step) {
        var unused = timer.scheduleWithFixedDelay(() -> locked(step), 0, nanos, TimeUnit.NANOSECONDS);
    }

    private synchronized void locked(Runnable step) {
        orExit(step::run);
    }

    private static void thread(Task task) {
        new Thread(() -> orExit(task)).start();
    }

    @SuppressWarnings("CatchAndPrintStackTrace")
    private static void orExit(Task task) {
        try {
            task.run();
        } catch (Exception | AssertionError fault) {
            fault.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    /** These, and the features of a host with the settings of init. The played peers answer no offer of a fallback. */
    private static Set<Feature> features(Feature... more) {
        Set<Feature> features = EnumSet.of(
                Feature.BASELINE, Feature.UDP, Feature.WIREGUARD, Feature.RELAYED, Feature.RELAYS, Feature.BRIDGE);
        features.addAll(List.of(more));
        if (SERVICES > 0) {
            features.add(Feature.DNS);
        }
        return features;
    }
}
