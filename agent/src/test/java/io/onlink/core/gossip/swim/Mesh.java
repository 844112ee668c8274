package io.onlink.core.gossip.swim;

import io.onlink.base.inet.Ipv4;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Hosts on a simulated network in virtual time. The network can lose, delay and reorder messages. The same seed gives the
 * same run.
 */
final class Mesh {
    static final long MILLI = 1_000_000;

    /** Largest message sent as a datagram, in bytes. Larger ones go over a stream, which does not lose them. */
    private static final int MAX_DATAGRAM = 1300;

    /** Encryption, UDP, IP and Ethernet headers of a message, in bytes. */
    private static final int HEADERS = 87;

    private static final int FIRST_IP = 0x0a000000;

    /** One member of the mesh and its state on the network. */
    final class Host {
        final int number;
        final Contact contact;
        final Swim swim;

        /** The host is gone: it sends and receives nothing. */
        boolean down;

        /** The process is stopped, as with SIGSTOP: messages wait until it resumes. */
        boolean paused;

        private final List<Event> waiting = new ArrayList<>();
        private long tickAt = Timing.NEVER;
        private long declaredDead;

        Host(int number, long boot) {
            this.number = number;
            this.contact = new Contact(new Ipv4(FIRST_IP + number), 5114, boot);
            this.swim = new Swim(now, contact, text("h" + number), token(boot), new Random(random.nextLong()));
        }

        /** The numbers of the hosts in its member list. */
        List<Integer> sees() {
            return swim.members().stream()
                    .map(member -> member.contact().ip().bits() - FIRST_IP)
                    .sorted()
                    .toList();
        }

        /** What it knows about the other host; null if that is no member. */
        Member memberFor(Host other) {
            return swim.member(other.contact.boot());
        }

        boolean knowsPayload(Host other, Bytes payload) {
            Member member = memberFor(other);
            return member != null && member.payload().equals(payload);
        }

        boolean knowsLeaveOf(Host other) {
            return swim.departed().contains(other.contact.boot());
        }

        void seeds(Host... others) {
            swim.seeds(now, List.of(others).stream().map(host -> host.contact).toList());
            settle();
        }

        void advertise(String text) {
            swim.advertise(now, text(text));
            settle();
        }

        void leave() {
            swim.leave(now);
            settle();
            down = true;
        }

        void resume() {
            paused = false;
            List<Event> late = List.copyOf(waiting);
            waiting.clear();
            late.forEach(event -> handle(event));
            swim.tick(now);
            settle();
        }

        /** Resumes for up to {@code max} waiting messages and one tick, and pauses again. */
        void resumeBriefly(int max) {
            paused = false;
            List<Event> first = List.copyOf(waiting.subList(0, Math.min(max, waiting.size())));
            waiting.subList(0, first.size()).clear();
            first.forEach(this::handle);
            swim.tick(now);
            settle();
            paused = true;
        }

        private void handle(Event event) {
            boolean mine = event.to.equals(contact) || event.to.equals(contact.anyBoot());
            if (down || !mine) {
                return;
            }
            if (paused) {
                waiting.add(event);
                return;
            }
            if (event.message == null) {
                if (event.at != tickAt) {
                    return;
                }
                tickAt = Timing.NEVER;
                swim.tick(now);
            } else {
                swim.receive(now, event.from, event.message);
            }
            settle();
        }

        /** Sends its messages and schedules its next tick. Call it after every direct call of {@link #swim}. */
        void settle() {
            swim.drain().forEach(send -> transmit(this, send));
            long deadline = swim.deadline();
            if (deadline != Timing.NEVER && deadline != tickAt) {
                tickAt = Math.max(deadline, now);
                events.add(new Event(tickAt, order++, this, contact, contact, null));
            }
            if (swim.suspicionStats().declaredDead() != declaredDead) {
                declaredDead = swim.suspicionStats().declaredDead();
                falseDeaths.addAll(falseDeathsNow(this));
            }
        }

        @Override
        public String toString() {
            return "h" + number;
        }
    }

    /** A message, or a tick if {@code message} is null. */
    private record Event(long at, long order, Host host, Contact to, Contact from, Message message) {}

    final List<Host> hosts = new ArrayList<>();
    final Random random;
    final long seed;

    /** Live and reachable hosts that were declared dead, such as {@code h3 by h1 at 1200 ms}. */
    final List<String> falseDeaths = new ArrayList<>();

    private final PriorityQueue<Event> events =
            new PriorityQueue<>((a, b) -> a.at != b.at ? Long.compare(a.at, b.at) : Long.compare(a.order, b.order));
    private long order;
    long now = 1;

    /** Share of datagrams that are lost, 0 to 1. */
    double loss;

    /** One-way delay of a datagram, in nanoseconds. */
    long minDelay = MILLI / 10;

    long maxDelay = MILLI;

    /** Whether the network is partitioned between a sender and a receiver. */
    Predicate<Host[]> cut = pair -> false;

    /** Messages that are always lost. */
    Predicate<Message> drop = message -> false;

    /** Sees every message with its destination, before it can be lost. */
    BiConsumer<Contact, Message> onSend = (to, message) -> {};

    long packets;
    long bytes;

    /** Bytes per second and member while nothing happens, if the test measures it. */
    double idleBytes;

    Mesh(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
    }

    static Bytes text(String text) {
        return Bytes.of(text.getBytes(StandardCharsets.UTF_8));
    }

    static Bytes token(long boot) {
        byte[] token = new byte[Bytes.TOKEN_LENGTH];
        new Random(boot).nextBytes(token);
        return Bytes.of(token);
    }

    /** A new host at the next address. */
    Host add() {
        return add(hosts.size() + 1);
    }

    /** A new run of an agent at the address of that number. */
    Host add(int number) {
        Host host = new Host(number, random.nextLong() | 1);
        hosts.add(host);
        return host;
    }

    /** Ends the agent and starts a new run at the same address, with the rejoin targets of the last one. */
    Host restart(Host old, Host... seeds) {
        old.down = true;
        Host host = add(old.number);
        host.swim.addRejoinTargets(now, old.swim.rejoinTargets());
        host.seeds(seeds);
        return host;
    }

    /** Adds hosts that start now, with the first one as their seed. */
    Mesh starting(int count) {
        for (int i = 0; i < count; i++) {
            Host host = add();
            host.seeds(hosts.get(0));
        }
        hosts.get(0).swim.setComplete();
        return this;
    }

    /** Adds hosts that know each other from the start. */
    Mesh connected(int count) {
        for (int i = 0; i < count; i++) {
            add();
        }
        List<Member> all = hosts.stream().map(host -> host.swim.self()).toList();
        for (Host host : hosts) {
            Contact other = hosts.get(host.number % count).contact;
            host.swim.receive(now, other, new Message.Records(-1L, false, true, all));
            host.swim.drain();
            host.settle();
        }
        return this;
    }

    private void transmit(Host from, Send send) {
        int size = size(send.message());
        packets++;
        bytes += HEADERS + size;
        boolean stream = size > MAX_DATAGRAM;
        onSend.accept(send.to(), send.message());
        if (drop.test(send.message()) || (!stream && random.nextDouble() < loss)) {
            return;
        }
        for (Host to : hostsAt(send.to())) {
            if (!cut.test(new Host[] {from, to})) {
                long delay = minDelay + (long) (random.nextDouble() * (maxDelay - minDelay));
                long at = now + (stream ? 3 * delay : delay);
                events.add(new Event(at, order++, to, send.to(), from.contact, send.message()));
            }
        }
    }

    private List<Host> hostsAt(Contact address) {
        int number = address.ip().bits() - FIRST_IP;
        if (number >= 1 && number <= hosts.size()) {
            Host usual = hosts.get(number - 1);
            if (usual.number == number && !usual.down) {
                return List.of(usual);
            }
        }
        return hosts.stream()
                .filter(host -> !host.down && host.number == number)
                .toList();
    }

    /** Approximate size of the encoded message, in bytes. */
    static int size(Message message) {
        if (message instanceof Message.Ping ping) {
            return 7 + sum(ping.news());
        } else if (message instanceof Message.Ack ack) {
            return 16 + sum(ack.news());
        } else if (message instanceof Message.News news) {
            return 2 + sum(news.news());
        } else if (message instanceof Message.Digest digest) {
            return 14 + digest.self().size() + 8 * digest.hashes().size();
        } else if (message instanceof Message.Records records) {
            return 14 + sum(records.members());
        }
        return 30;
    }

    private static int sum(Collection<Member> members) {
        return members.stream().mapToInt(Member::size).sum();
    }

    private List<String> falseDeathsNow(Host by) {
        List<String> found = new ArrayList<>();
        for (Host host : hosts) {
            boolean up = !host.down && !host.paused;
            if (up
                    && host != by
                    && by.swim.declaredDead(host.contact.boot(), now)
                    && !cut.test(new Host[] {by, host})) {
                found.add(host + " by " + by + " at " + now / MILLI + " ms");
            }
        }
        return found;
    }

    void run(long millis) {
        until(millis, () -> false);
    }

    /** Runs until the condition holds, for at most {@code millis}. Returns how long it took in milliseconds, -1 if never. */
    long until(long millis, BooleanSupplier condition) {
        long start = now;
        long end = now + millis * MILLI;
        while (!condition.getAsBoolean()) {
            Event event = events.peek();
            if (event == null || event.at > end) {
                now = end;
                return condition.getAsBoolean() ? millis : -1;
            }
            events.remove();
            now = event.at;
            event.host.handle(event);
        }
        return (now - start) / MILLI;
    }

    /** Like {@link #until}, for a condition that each host has to meet once, if it is up. */
    long untilAll(long millis, Predicate<Host> condition) {
        List<Host> left = new ArrayList<>(up());
        return until(millis, () -> {
            // From the end, one at a time: most calls check one host only.
            while (!left.isEmpty()) {
                Host last = left.get(left.size() - 1);
                if (!last.down && !condition.test(last)) {
                    return false;
                }
                left.remove(left.size() - 1);
            }
            return true;
        });
    }

    /** Frees the memory of the hosts. */
    void clear() {
        hosts.clear();
        events.clear();
    }

    List<Host> up() {
        return hosts.stream().filter(host -> !host.down).toList();
    }

    /** Whether the member list of every host that is up has exactly the other hosts that are up. */
    boolean allSeeAll() {
        List<Integer> all = up().stream().map(host -> host.number).sorted().toList();
        return up().stream().allMatch(host -> {
            List<Integer> others = new ArrayList<>(all);
            others.remove(Integer.valueOf(host.number));
            return host.sees().equals(others);
        });
    }

    /** Whether the host is in no member list but its own. */
    boolean noneSees(Host gone) {
        return up().stream().allMatch(host -> host == gone || host.memberFor(gone) == null);
    }
}
