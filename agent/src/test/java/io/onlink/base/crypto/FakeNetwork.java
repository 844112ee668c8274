package io.onlink.base.crypto;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A network in memory. It keeps a copy of each datagram, and delivers when the test says so. */
final class FakeNetwork {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Datagram(InetSocketAddress from, InetSocketAddress to, byte[] packet) {
        SealedPacket.Type type() {
            return SealedPacket.type(packet);
        }
    }

    final Map<InetSocketAddress, Agent> agents = new HashMap<>();
    final ArrayDeque<Datagram> inFlight = new ArrayDeque<>();
    final List<Datagram> captured = new ArrayList<>();
    Predicate<Datagram> drop = datagram -> false;
    long now = TimeUnit.HOURS.toNanos(1);

    static InetSocketAddress at(int host) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host}), 5114);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    static Keyring keys(String... names) {
        return Keyring.of(List.of(names).stream().map(MeshKey::ofText).toList());
    }

    /**
     * Gives an agent with the same boot id the same random numbers, so that tests can simulate a virtual machine
     * snapshot.
     */
    private static SecureRandom random(long boot) {
        try {
            SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
            random.setSeed(boot);
            return random;
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    Agent agent(int host, long boot, String... keys) {
        Agent agent = new Agent(host, boot, keys(keys));
        agents.put(at(host), agent);
        return agent;
    }

    /** Delivers all datagrams, including the answers to them. */
    void deliverAll() {
        while (!inFlight.isEmpty()) {
            deliver(inFlight.remove());
        }
    }

    void deliver(Datagram datagram) {
        Agent receiver = agents.get(datagram.to);
        if (receiver != null) {
            byte[] copy = datagram.packet.clone();
            receiver.sessions.datagram(copy, copy.length, datagram.from, now);
        }
    }

    /** Delivers a copy of an earlier datagram, with this source address. */
    void replay(Datagram datagram, InetSocketAddress from, Agent to) {
        deliver(new Datagram(from, to.address, datagram.packet));
    }

    List<String> types() {
        return captured.stream().map(datagram -> datagram.type().name()).toList();
    }

    /** One agent, and what it has received and rejected. */
    final class Agent implements PacketSink {
        final InetSocketAddress address;
        final long boot;
        final Sessions sessions;
        final List<String> received = new ArrayList<>();
        final List<RejectReason> refused = new ArrayList<>();
        final List<String> failures = new ArrayList<>();
        final List<Long> waiting = new ArrayList<>();
        int opened;

        private Agent(int host, long boot, Keyring keys) {
            this.address = at(host);
            this.boot = boot;
            this.sessions = new Sessions(new Sessions.Self(boot, address, false), keys, this, random(boot), now);
        }

        void send(Agent to, String text) {
            send(to.address, to.boot, text);
        }

        void send(InetSocketAddress to, long boot, String text) {
            sessions.reach(to, boot, now, new SessionCallback() {
                @Override
                public void ready(Session session) {
                    sessions.send(session, text.getBytes(StandardCharsets.UTF_8), now);
                }

                @Override
                public void failed(String reason) {
                    failures.add(text + ": " + reason);
                }
            });
        }

        @Override
        public void datagram(InetSocketAddress to, byte[] packet) {
            Datagram datagram = new Datagram(address, to, packet);
            captured.add(datagram);
            if (!drop.test(datagram)) {
                inFlight.add(datagram);
            }
        }

        @Override
        public void waiting(InetSocketAddress source, long other) {
            waiting.add(other);
        }

        @Override
        public void message(Session from, byte[] text) {
            received.add(from.boot() + " " + new String(text, StandardCharsets.UTF_8));
        }

        @Override
        public void refused(RejectReason why, InetSocketAddress source, int keyId) {
            refused.add(why);
        }

        @Override
        public void opened(Session session) {
            opened++;
        }
    }
}
