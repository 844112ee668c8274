package io.onlink.scale;

import io.onlink.base.crypto.PacketSink;
import io.onlink.base.crypto.RejectReason;
import io.onlink.base.crypto.Session;
import io.onlink.base.crypto.SessionCallback;
import io.onlink.base.crypto.Sessions;
import io.onlink.base.inet.Ip;
import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.key.NodeKeyPair;
import io.onlink.core.gossip.RunKeys;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.transport.GossipSockets;
import io.onlink.core.gossip.wire.FrameType;
import io.onlink.core.gossip.wire.Frames;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Attachment;
import io.onlink.core.mesh.Capabilities;
import io.onlink.core.mesh.Claim;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.Identity;
import io.onlink.core.mesh.Instance;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.PairMode;
import io.onlink.core.mesh.Reservations;
import io.onlink.core.mesh.Run;
import io.onlink.core.mesh.grant.GrantToken;
import io.onlink.core.status.PairStatus;
import io.onlink.feature.encryption.ipsec.EspMessage;
import io.onlink.feature.encryption.ipsec.EspPeer;
import io.onlink.feature.encryption.ipsec.EspReconciler;
import io.onlink.feature.encryption.ipsec.EspSettings;
import io.onlink.feature.path.probe.Packet;
import io.onlink.feature.path.probe.Probes;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Outer;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** One peer: its sessions, probes and keys. The lock of its {@link PlayedMesh} guards it. */
final class PlayedPeer implements PacketSink, EspReconciler.Network {
    static final int PORT = 5114;

    private static final int TEST_PORT = 40_000;
    private static final int NODE_IPS = Ipv4.parse("172.20.0.1").bits();
    private static final int SUBNETS = Ipv4.parse("10.64.0.0").bits();

    final Advertisement self;
    final RunKeys run;
    final Contact contact;

    boolean dead;

    /** Whether the network drops its tunnel packets. */
    boolean broken;

    private final PlayedMesh mesh;
    private final UserEsp esp = new UserEsp();
    private final EspReconciler keys;

    /** Created at the first packet, because most peers never get one. */
    private Sessions sessions;

    private PairStatus pair = PairStatus.EXCHANGING;
    private long nextPass;
    private long nextList = System.nanoTime();

    /** Peer 0 is worker-00000 at 172.20.0.1 with 10.64.0.0/24. Each /24 of node IPs has 250 peers. */
    PlayedPeer(PlayedMesh mesh, int number, Set<Feature> features) {
        this.mesh = mesh;
        Ipv4 nodeIp = new Ipv4(NODE_IPS + number / 250 * 256 + number % 250);
        run = RunKeys.of(NodeKeyPair.generate(new SplittableRandom(number)), mesh.random);
        self = new Advertisement(
                new NodeName(String.format(Locale.ROOT, "worker-%05d", number)),
                new Run(
                        run.boot(),
                        1,
                        PORT,
                        "0.9.0",
                        Optional.of(new Identity(run.node().key(), 0, Ipv4.ANY))),
                new Claim(
                        nodeIp,
                        List.of(new Prefix(new Ipv4(SUBNETS + (number << 8)), 24)),
                        number + 1L,
                        GrantToken.NONE,
                        true,
                        Reservations.NONE),
                new Capabilities(
                        features,
                        new Attachment(List.of(), 1480, 5115)
                                .offering(
                                        number < PlayedMesh.SERVICES
                                                ? List.of(new Instance(
                                                        "service-" + number,
                                                        List.of(new Ipv4(SUBNETS + (number << 8) + 2))))
                                                : List.of())));
        contact = new Contact(nodeIp, PORT, self.boot());
        EspSettings settings = new EspSettings(nodeIp, features, TEST_PORT, List.of(), List.of());
        keys = features.contains(Feature.ENCRYPT) ? new EspReconciler(settings, esp.kernel, this, mesh.random) : null;
        nextPass = System.nanoTime();
    }

    Ipv4 tunnelAddress() {
        return self.subnets().get(0).tunnelAddress().v4();
    }

    Sessions sessions() {
        if (sessions == null) {
            Sessions.Self me = new Sessions.Self(self.boot(), address(self.nodeIp()), false);
            sessions = new Sessions(me, mesh.keyring, this, mesh.random, System.nanoTime());
        }
        return sessions;
    }

    static InetSocketAddress address(Ipv4 host) {
        return new InetSocketAddress(host.toString(), PORT);
    }

    void receive(IpPacket packet) {
        if (packet.protocol() == Outer.ESP.protocol()) {
            esp.receive(packet).ifPresent(this::receive);
        } else if (packet.protocol() == Outer.IPIP.protocol()) {
            receive(IpPacket.parse(packet.payload()));
        } else if (packet.dstPort() == PORT) {
            byte[] data = packet.data();
            sessions().datagram(data, data.length, address(packet.src()), System.nanoTime());
        } else if (packet.dstPort() == Probes.PORT) {
            byte[] data = packet.data();
            Packet.decode(mesh.probeMac, data, data.length, new Packet.Addresses(packet.src(), packet.dst()))
                    .filter(probe -> !probe.reply())
                    .ifPresent(probe -> probe(new Packet(true, probe.size(), 0, probe.run(), probe.number())));
        }
    }

    /** Sends a small probe, or a reply. */
    void probe(Packet probe) {
        Advertisement agent = mesh.agent;
        if (broken || agent == null) {
            return;
        }
        Ipv4 to = agent.subnets().get(0).tunnelAddress().v4();
        byte[] data = probe.encode(mesh.probeMac, new Packet.Addresses(tunnelAddress(), to));
        IpPacket inner = IpPacket.udp(tunnelAddress(), Probes.PORT, to, Probes.PORT, data);
        transmit(mesh.ipip ? new IpPacket(self.nodeIp(), agent.nodeIp(), Outer.IPIP.protocol(), inner.bytes()) : inner);
    }

    private void transmit(IpPacket packet) {
        esp.send(packet).ifPresent(mesh.wire::write);
    }

    /** Sends a frame to the agent, if it is known. */
    void send(byte[] text) {
        Advertisement agent = mesh.agent;
        if (agent == null) {
            return;
        }
        sessions().reach(address(agent.nodeIp()), agent.boot(), System.nanoTime(), new SessionCallback() {
            @Override
            public void ready(Session session) {
                send(session, List.of(text));
            }

            @Override
            public void failed(String reason) {}
        });
    }

    private void send(Session to, List<byte[]> texts) {
        if (texts.stream().allMatch(Frames::fitsDatagram)) {
            texts.forEach(text -> sessions.send(to, text, System.nanoTime()));
        } else {
            List<byte[]> packets = new ArrayList<>(List.of(sessions.opener(to)));
            texts.forEach(text -> packets.add(sessions.seal(to, text)));
            mesh.stream(self.nodeIp(), to.address(), packets);
        }
    }

    @Override
    public void datagram(InetSocketAddress to, byte[] packet) {
        transmit(IpPacket.udp(
                self.nodeIp(), PORT, Ip.of(to.getAddress().getAddress()).v4(), to.getPort(), packet));
    }

    @Override
    public void message(Session from, byte[] text) {
        switch (Frames.type(text)) {
            case MEMBERSHIP -> gossip(from, Frames.message(text));
            case KEYS ->
                exchange(Optional.of(new EspReconciler.Received(
                        from.boot(), EspMessage.decode(Frames.payload(text)).orElseThrow())));
            case REQUEST -> send(from, List.of(Frames.of(FrameType.REPLY, mesh.reply(Frames.payload(text)))));
            default -> {}
        }
    }

    /** Like a real agent, it sends its member list twice a second at most. */
    private void gossip(Session from, Message message) {
        if (message instanceof Message.Digest) {
            if (System.nanoTime() - nextList < 0) {
                return;
            }
            nextList = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500);
        }
        send(from, mesh.answer(from.boot(), message).stream().map(Frames::of).toList());
    }

    /** Does what is due. */
    void tick(long now) {
        if (sessions != null && sessions.isWaiting() && sessions.deadline() - now <= 0) {
            sessions.tick(now);
        }
        if (keys != null && nextPass - now <= 0) {
            exchange(Optional.empty());
        }
    }

    /** The peer runs a pass of the key exchange then. */
    void wakeAt(long time) {
        nextPass = time;
    }

    private void exchange(Optional<EspReconciler.Received> message) {
        Advertisement agent = mesh.agent;
        if (agent == null) {
            return;
        }
        try {
            EspReconciler.Result result = keys.reconcile(
                    Map.of(agent.nodeIp(), new EspPeer(agent, PairMode.REQUIRE, false, false)),
                    message.map(one -> Map.of(agent.nodeIp(), one)).orElse(Map.of()),
                    System.nanoTime());
            pair = result.pairs().get(agent.nodeIp());
            nextPass = result.nextPass();
        } catch (KernelException e) {
            throw new IllegalStateException(e);
        }
    }

    void rekey() {
        keys.rekey();
        exchange(Optional.empty());
    }

    boolean isEncrypted() {
        return pair.kind() == PairStatus.Kind.ENCRYPTED;
    }

    @Override
    public void send(Advertisement to, EspMessage message) {
        send(Frames.of(FrameType.KEYS, message.signed(run.node(), self.boot(), to.boot())));
    }

    @Override
    public void test(Advertisement to) {
        transmit(IpPacket.udp(self.nodeIp(), TEST_PORT, to.nodeIp(), to.gossipPort(), GossipSockets.keyTest()));
    }

    @Override
    public void dropped(Ipv4 from, Throwable fault) {
        throw new IllegalStateException(fault);
    }

    @Override
    public void refused(RejectReason why, InetSocketAddress source, int keyId) {}

    @Override
    public void opened(Session session) {}
}
