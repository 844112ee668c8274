package io.onlink.core.gossip.swim;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a member that has the mesh key can do to the others with forged records: nothing that lasts. */
class ForgedRecordsTest {
    private final Mesh mesh = new Mesh(42);
    private Host victim;
    private Host forger;

    @BeforeEach
    void tenConnectedHosts() {
        mesh.connected(10);
        mesh.run(3000);
        victim = mesh.hosts.get(3);
        forger = mesh.hosts.get(6);
    }

    private static Member forged(Member of, long incarnation, State state) {
        boolean alive = state == State.ALIVE;
        Bytes payload = alive ? Mesh.text("forged") : Bytes.EMPTY;
        return new Member(of.contact(), incarnation, state, payload, alive ? of.proof() : Bytes.EMPTY, List.of());
    }

    private void send(Host to, List<Member> records) {
        to.swim.receive(mesh.now, forger.contact, new Message.News(records));
        to.settle();
    }

    /** Sends the records to all hosts but the one they are about. */
    private void sendToOthers(Host about, List<Member> records) {
        mesh.up().stream().filter(host -> host != about && host != forger).forEach(host -> send(host, records));
    }

    private void allKnowTheTruthAbout(Host host) {
        assertThat(mesh.allSeeAll()).isTrue();
        assertThat(mesh.up())
                .filteredOn(other -> other != host && other != forger)
                .allMatch(other -> other.knowsPayload(host, host.swim.self().payload()));
    }

    @Test
    void forgedLeaveHasNoEffect() {
        Member leave = new Member(victim.contact, 0, State.LEFT, Bytes.EMPTY, Mesh.token(999), List.of());
        sendToOthers(victim, List.of(leave));
        mesh.run(5000);
        assertThat(mesh.up()).noneMatch(host -> host.knowsLeaveOf(victim));
        allKnowTheTruthAbout(victim);
    }

    @Test
    void forgedDeathsAreRefuted() {
        long incarnation = victim.swim.self().incarnation();
        for (int i = 0; i < 50; i++) {
            send(mesh.hosts.get(0), List.of(forged(victim.swim.self(), incarnation + 1000, State.DEAD)));
            mesh.run(100);
        }
        assertThat(mesh.falseDeaths).isEmpty();
        allKnowTheTruthAbout(victim);
    }

    /** Each forged record is a small step above the last one. */
    @Test
    void forgedUpdatesAreReplaced() {
        Member known = mesh.hosts.get(0).memberFor(victim);
        for (long step : new long[] {1000, 1 << 16}) {
            List<Member> updates = new ArrayList<>();
            for (int i = 1; i <= 3; i++) {
                updates.add(forged(known, known.incarnation() + i * step, State.ALIVE));
            }
            sendToOthers(victim, updates);
            mesh.run(3000);
            allKnowTheTruthAbout(victim);
            sendToOthers(victim, List.of(forged(known, known.incarnation() + 3 * step, State.DEAD)));
            mesh.run(30_000);
            allKnowTheTruthAbout(victim);
        }
        assertThat(mesh.falseDeaths).isEmpty();
    }

    @Test
    void forgedIncarnationsDoNotUseUpTheVictims() {
        Member self = victim.swim.self();
        send(victim, List.of(forged(self, Member.MAX_INCARNATION - 1, State.ALIVE)));
        send(victim, List.of(forged(self, Member.MAX_INCARNATION - 1, State.DEAD)));
        mesh.run(3000);
        assertThat(victim.swim.self().incarnation()).isLessThan(10);
        allKnowTheTruthAbout(victim);
    }

    @Test
    void forgedIncarnationDoesNotBlockALaterJoin() {
        Host late = mesh.add();
        sendToOthers(late, List.of(forged(late.swim.self(), Member.MAX_INCARNATION - 1, State.ALIVE)));
        assertThat(mesh.hosts.get(0).memberFor(late)).isNull();
        late.seeds(mesh.hosts.get(0));
        mesh.run(3000);
        allKnowTheTruthAbout(late);
        assertThat(late.swim.self().incarnation()).isLessThan(10);
    }

    @Test
    void forgedCommitmentDoesNotBlockALaterJoin() {
        Host late = mesh.add();
        Member forged = new Member(late.contact, 0, State.ALIVE, Mesh.text("forged"), Mesh.token(666), List.of());
        sendToOthers(late, List.of(forged));
        late.seeds(mesh.hosts.get(0));
        mesh.run(5000);
        allKnowTheTruthAbout(late);
        Member self = late.swim.self();
        send(mesh.hosts.get(0), List.of(forged(self, self.incarnation(), State.SUSPECT)));
        mesh.run(30_000);
        allKnowTheTruthAbout(late);
        assertThat(mesh.falseDeaths).isEmpty();
    }

    /** Its incarnation has grown by more than others accept without asking the member itself. */
    @Test
    void memberWithThousandsOfUpdatesIsBelieved() {
        for (int i = 0; i < 3000; i++) {
            victim.swim.advertise(mesh.now, Mesh.text("change " + i));
            victim.swim.drain();
        }
        victim.advertise("last");
        mesh.run(5000);
        allKnowTheTruthAbout(victim);
        mesh.add().seeds(mesh.hosts.get(0));
        mesh.run(1000);
        allKnowTheTruthAbout(victim);
    }

    private static Member invented(int number, int bytes) {
        Contact contact = new Contact(new Ipv4(0x0b000000 + number), 5114, number);
        return new Member(contact, 0, State.ALIVE, Bytes.of(new byte[bytes]), Mesh.token(number), List.of());
    }

    /** The invented members fill one bucket of the member list until it is too large for one message. */
    @Test
    void inventedMembersDoNotBlockALaterJoin() {
        List<Member> invented = new ArrayList<>();
        for (int number = 1; invented.size() < 1500; number++) {
            if (MemberList.bucket(number) == 63) {
                invented.add(invented(number, Member.MAX_PAYLOAD));
            }
        }
        mesh.drop = message -> Mesh.size(message) > 1_000_000;
        mesh.up().forEach(host -> send(host, invented));
        Host late = mesh.add();
        late.seeds(mesh.hosts.get(0));
        mesh.run(1000);
        assertThat(late.swim.complete()).isTrue();
        assertThat(late.memberFor(victim)).isNotNull();
        assertThat(late.swim.members()).hasSizeGreaterThan(1500);
    }

    private static Swim loneMember() {
        Contact here = new Contact(new Ipv4(0x0a000001), 5114, 1L << 40);
        return new Swim(1, here, Mesh.text("h1"), Mesh.token(1), new Random(1));
    }

    /** The largest mesh fits; members with the longest payload only up to a limit of bytes. */
    @Test
    void inventedMembersTakeLimitedMemory() {
        Swim ordinary = loneMember();
        Swim large = loneMember();
        for (int n = 1; n < MemberList.MAX_MEMBERS + 100; n++) {
            ordinary.receive(1, forger.contact, new Message.News(List.of(invented(n, 150))));
            large.receive(1, forger.contact, new Message.News(List.of(invented(n, Member.MAX_PAYLOAD))));
            ordinary.drain();
            large.drain();
        }
        assertThat(List.of(loneMember().isFull(), ordinary.isFull(), large.isFull()))
                .containsExactly(false, true, true);
        assertThat(ordinary.members()).hasSize(MemberList.MAX_MEMBERS - 1);
        assertThat(large.members()).hasSize(MemberList.MAX_PAYLOADS / Member.MAX_PAYLOAD - 1);
        Bytes longest = Bytes.of(new byte[Member.MAX_PAYLOAD]);
        for (int n = 1; n < MemberList.MAX_MEMBERS; n++) {
            Member grown = new Member(invented(n, 0).contact(), 1, State.ALIVE, longest, Mesh.token(n), List.of());
            ordinary.receive(1, forger.contact, new Message.News(List.of(grown)));
            ordinary.drain();
        }
        assertThat(ordinary.members().stream().mapToInt(m -> m.payload().size()).sum())
                .isBetween(MemberList.MAX_PAYLOADS - Member.MAX_PAYLOAD - 10, MemberList.MAX_PAYLOADS);
    }

    private static long drainRecords(Swim swim) {
        return swim.drain().stream()
                .filter(send -> send.message() instanceof Message.Records)
                .count();
    }

    @Test
    void repeatedDigestsGetOneAnswer() {
        Swim asked = mesh.hosts.get(0).swim;
        Message digest = new Message.Digest(forger.swim.self(), 0, List.of());
        long answers = 0;
        for (int i = 0; i < 100; i++) {
            asked.receive(mesh.now, forger.contact, digest);
            answers += drainRecords(asked);
        }
        assertThat(answers).isEqualTo(1);
        mesh.run(1000);
        asked.receive(mesh.now, forger.contact, digest);
        assertThat(drainRecords(asked)).isEqualTo(1);
    }

    @Test
    void unsolicitedRecordsGetFewAnswers() {
        Swim asked = mesh.hosts.get(0).swim;
        Message empty = new Message.Records(-1L, false, true, List.of());
        long answers = 0;
        for (int i = 0; i < 100; i++) {
            asked.receive(mesh.now, forger.contact, empty);
            answers += drainRecords(asked);
        }
        assertThat(answers).isLessThan(10);
    }

    /** The forger knows the numbers of all pings to the dead host, and acks them. */
    @Test
    void forgedAcksDoNotHideADeadHost() {
        victim.down = true;
        List<Integer> seqs = new ArrayList<>();
        mesh.onSend = (to, message) -> {
            if (message instanceof Message.Ping ping && to.boot() == victim.contact.boot()) {
                seqs.add(ping.seq());
            }
        };
        for (int i = 0; i < 100 && !mesh.noneSees(victim); i++) {
            mesh.run(100);
            List<Integer> pinged = List.copyOf(seqs);
            seqs.clear();
            for (Host host : mesh.up()) {
                if (host != forger) {
                    pinged.forEach(
                            seq -> host.swim.receive(mesh.now, forger.contact, new Message.Ack(seq, 0, List.of())));
                    host.settle();
                }
            }
        }
        assertThat(mesh.noneSees(victim)).isTrue();
    }
}
