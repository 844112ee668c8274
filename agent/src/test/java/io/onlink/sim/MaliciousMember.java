package io.onlink.sim;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.core.gossip.swim.Bytes;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Member;
import io.onlink.core.gossip.swim.Message;
import io.onlink.core.gossip.swim.State;
import io.onlink.core.gossip.wire.AdvertisementCodec;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Advertisements;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.claim.ClaimPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A member that has the mesh key and sends false messages: it claims subnets of others, declares living members dead
 * and invents members. It does not use the name of another node or claim a higher seniority. Only grants protect
 * against those.
 */
final class MaliciousMember {
    private static final int NUMBER = 200;

    private final World world;
    private final Faults faults;
    private final SplittableRandom random;
    private long boots = 1L << 60;

    MaliciousMember(World world, Faults faults) {
        this.world = world;
        this.faults = faults;
        this.random = faults.random;
    }

    List<Runnable> kinds() {
        return List.of(this::sendClaims, this::declareDead, this::inventMembers, this::sendMalformed);
    }

    private Bytes randomBytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.of(bytes);
    }

    private Member member(Ipv4 at, long boot, Bytes payload) {
        return new Member(
                new Contact(at, 5114, boot), 0, State.ALIVE, payload, randomBytes(Bytes.TOKEN_LENGTH), List.of());
    }

    private Member memberWith(Ipv4 nodeIp, List<Prefix> subnets) {
        long boot = ++boots;
        long rank = random.nextBoolean() ? ClaimPolicy.MAX_COUNT : 0;
        Advertisement claim =
                Advertisements.of(new NodeName("zliar" + boot % 1000), boot, 1, nodeIp, 5114, subnets, rank, "liar");
        return member(SimHost.ip(NUMBER), boot, Bytes.of(AdvertisementCodec.encode(claim)));
    }

    private void send(List<Member> members) {
        world.invariants().falseMessageSent();
        Contact self = new Contact(SimHost.ip(NUMBER), 5114, members.get(0).boot());
        for (SimHost host : world.hosts()) {
            if (host.power && random.nextInt(3) > 0) {
                Contact to = new Contact(host.ip, 5114, 0);
                host.receive(to, self, new Message.News(members));
            }
        }
    }

    private void sendClaims() {
        SimHost victim = faults.randomHost();
        Prefix own = victim.subnet();
        List<Prefix> candidates = List.of(
                Prefix.parse("0.0.0.0/0"),
                Prefix.parse("192.168.7.0/24"),
                Prefix.parse("10.42.0.0/15"),
                Prefix.parse("172.16.0.0/16"),
                Prefix.of(victim.ip, 32),
                own,
                Prefix.of(own.base(), 25),
                Prefix.of(own.last(), 32),
                Prefix.parse("10.42.200.0/24"));
        List<Prefix> subnets = candidates.stream()
                .filter(prefix -> random.nextBoolean())
                .sorted()
                .distinct()
                .toList();
        Ipv4 nodeIp = random.nextInt(3) == 0 ? victim.ip : SimHost.ip(NUMBER);
        world.log(() -> "a malicious member at " + nodeIp + " claims " + subnets);
        send(List.of(memberWith(nodeIp, subnets)));
    }

    /** Declares members dead, suspected or departed. */
    private void declareDead() {
        List<Member> members = new ArrayList<>();
        members.add(memberWith(SimHost.ip(NUMBER), List.of()));
        for (SimHost host : world.hosts()) {
            SimAgent agent = host.agent;
            if (agent != null && random.nextBoolean()) {
                Contact contact = new Contact(host.ip, 5114, agent.boot());
                long incarnation = random.nextInt(1 << random.nextInt(20));
                members.add(
                        switch (random.nextInt(3)) {
                            case 0 -> new Member(contact, incarnation, State.DEAD, Bytes.EMPTY, Bytes.EMPTY, List.of());
                            case 1 ->
                                new Member(
                                        contact, incarnation, State.SUSPECT, Bytes.EMPTY, Bytes.EMPTY, List.of(1L, 2L));
                            default ->
                                new Member(contact, incarnation, State.LEFT, Bytes.EMPTY, randomBytes(16), List.of());
                        });
            }
        }
        world.log(() -> "a malicious member reports " + (members.size() - 1) + " deaths");
        send(members);
    }

    private void inventMembers() {
        List<Member> members = new ArrayList<>();
        for (int i = random.nextInt(1, 60); i > 0; i--) {
            members.add(memberWith(SimHost.ip(100 + random.nextInt(100)), List.of(Prefix.parse("10.43.250.0/26"))));
        }
        world.log(() -> "a malicious member invents " + members.size() + " members");
        send(members);
    }

    private void sendMalformed() {
        world.log(() -> "a malicious member sends a malformed advertisement");
        send(List.of(member(SimHost.ip(NUMBER), ++boots, randomBytes(random.nextInt(Member.MAX_PAYLOAD)))));
    }
}
