package io.onlink.core.gossip.swim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The member list of many played peers that always agree, and their answers to one real agent. Times are in nanoseconds. Not
 * thread-safe.
 */
public final class SharedView {
    /** Suspects in short form that fit into a datagram. */
    private static final int NEWS_PER_MESSAGE = 18;

    /** How many members pass each piece of news on to the agent. */
    private static final int COPIES = 3;

    private static final Bytes PROOF = Bytes.of(new byte[Bytes.TOKEN_LENGTH]).commitment();

    /** Unlike a {@link MemberList}, it has no limits. */
    private final Map<Long, Member> members = new HashMap<>();

    private final long[] hashes = new long[MemberList.BUCKETS];
    private final Deque<News> queue = new ArrayDeque<>();

    private record News(long boot, int copies) {}

    /** Adds a member that the agent learns of by a sync only. */
    public void add(Contact contact, byte[] advertisement) {
        put(new Member(contact, 0, State.ALIVE, Bytes.of(advertisement), PROOF, List.of()));
    }

    /** Queues the record of a member for {@link #news}. */
    public void announce(long boot) {
        queue.addFirst(new News(boot, COPIES));
    }

    /** Other members have found that this one does not answer. */
    public void accuse(long boot, State state) {
        put(members.get(boot).withState(state, List.of(1L, 2L, 3L, 4L)));
        announce(boot);
    }

    /** From the first suspicion until the member is declared dead, if enough others confirm it. */
    public long suspicionTimeout() {
        return (long) (Timing.SUSPICION_MIN * Math.max(1, Math.log10(members.size())));
    }

    private void put(Member member) {
        Member old = members.put(member.boot(), member);
        hashes[MemberList.bucket(member.boot())] += fingerprint(member) - (old == null ? 0 : fingerprint(old));
    }

    private static long fingerprint(Member member) {
        return member.state().present() ? member.fingerprint() : 0;
    }

    /** What the next message carries. */
    public List<Member> news() {
        List<Member> news = new ArrayList<>();
        List<News> again = new ArrayList<>();
        for (int room = NEWS_PER_MESSAGE; room > 0 && !queue.isEmpty(); ) {
            News next = queue.remove();
            Member member = members.get(next.boot).forBroadcast();
            news.add(member);
            room -= member.isBrief() ? 1 : 3;
            if (next.copies > 1) {
                again.add(new News(next.boot, next.copies - 1));
            }
        }
        queue.addAll(again);
        return news;
    }

    /** Takes what the agent says: its own record, and accusations, which live members refute. */
    private void merge(long agent, List<Member> records) {
        for (Member heard : records) {
            Member known = members.get(heard.boot());
            boolean newer = known == null || heard.incarnation() > known.incarnation();
            if (heard.boot() == agent && heard.state() == State.ALIVE && newer) {
                members.values().stream()
                        .filter(run -> run.boot() != agent
                                && run.contact().ip().equals(heard.contact().ip()))
                        .toList()
                        .forEach(run -> put(run.withState(State.DEAD, List.of())));
                put(heard);
            } else if (known != null
                    && known.state() == State.ALIVE
                    && heard.state() != State.ALIVE
                    && heard.incarnation() == known.incarnation()) {
                put(new Member(
                        known.contact(), known.incarnation() + 1, State.ALIVE, known.payload(), PROOF, List.of()));
                announce(known.boot());
            }
        }
    }

    /** The advertisement of a member, once it is known. */
    public Optional<byte[]> advertisement(long boot) {
        return Optional.ofNullable(members.get(boot))
                .map(member -> member.payload().toArray());
    }

    /** How a live peer answers a message of the agent with this boot id. */
    public List<Message> answer(long agent, Message message) {
        long hash = Arrays.stream(hashes).sum();
        if (message instanceof Message.Ping ping) {
            merge(agent, ping.news());
            return List.of(new Message.Ack(ping.seq(), hash, news()));
        } else if (message instanceof Message.PingRequest request) {
            boolean alive = members.get(request.target().boot()).state() == State.ALIVE;
            return List.of(alive ? new Message.Ack(request.seq(), hash, List.of()) : new Message.Nack(request.seq()));
        } else if (message instanceof Message.Digest digest) {
            merge(agent, List.of(digest.self()));
            return records(digest);
        } else if (message instanceof Message.Ack ack) {
            merge(agent, ack.news());
        } else if (message instanceof Message.News news) {
            merge(agent, news.news());
        } else if (message instanceof Message.Records records) {
            merge(agent, records.members());
        }
        return List.of();
    }

    /** The buckets that differ, as {@link AntiEntropy} sends them. */
    private List<Message> records(Message.Digest digest) {
        Map<Integer, List<Member>> buckets = members.values().stream()
                .map(Member::forSync)
                .collect(Collectors.groupingBy(member -> MemberList.bucket(member.boot())));
        Iterator<Long> theirs = digest.hashes().iterator();
        List<Message> messages = new ArrayList<>();
        List<Member> part = new ArrayList<>();
        long mask = 0;
        for (int bucket = 0; bucket < MemberList.BUCKETS; bucket++) {
            if (hashes[bucket] != ((digest.buckets() >>> bucket & 1) == 0 ? 0 : theirs.next())) {
                mask |= 1L << bucket;
                part.addAll(buckets.getOrDefault(bucket, List.of()));
            }
            if (part.stream().mapToInt(Member::size).sum() > AntiEntropy.MAX_BYTES) {
                messages.add(new Message.Records(mask, true, true, part));
                part.clear();
                mask = 0;
            }
        }
        messages.add(new Message.Records(mask, false, true, part));
        return messages;
    }
}
