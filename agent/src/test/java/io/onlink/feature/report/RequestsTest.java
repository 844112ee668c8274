package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.onlink.feature.report.Requests.Answer;
import io.onlink.feature.report.Requests.Outcome;
import io.onlink.feature.report.Requests.Page;
import io.onlink.feature.report.Requests.Question;
import io.onlink.proto.v1.Reply;
import io.onlink.proto.v1.Request;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class RequestsTest {
    private static final Question STATUS = new Question(Page.STATUS, 0);
    private static final long ASKER = 1;
    private static final int BUSY = 1;

    /** What the asked agent has sent. */
    private final BlockingQueue<byte[]> replies = new LinkedBlockingQueue<>();

    private Requests asker;

    private Requests asked(Function<Question, byte[]> pages) {
        return new Requests((to, type, payload, attempt) -> replies.add(payload), pages);
    }

    /**
     * An agent whose requests get the reply that the function makes of the receiver and the empty reply; null for none.
     */
    private Requests asker(BiFunction<Long, Reply.Builder, Reply.Builder> network) {
        asker = new Requests(
                (to, type, payload, attempt) -> {
                    Reply.Builder reply = network.apply(
                            to, Reply.newBuilder().setId(parse(payload).getId()));
                    if (reply != null) {
                        asker.reply(to, reply.build().toByteArray());
                    }
                },
                question -> new byte[0]);
        return asker;
    }

    private static Request parse(byte[] payload) {
        try {
            return Request.parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static Map<Long, Answer> ask(Requests requests, List<Long> boots, Question question) throws Exception {
        try (requests) {
            return requests.ask(boots, question)
                    .orElseThrow()
                    .toCompletableFuture()
                    .get();
        }
    }

    private Reply answerTo(Requests requests, Request.Builder request) throws Exception {
        assertThat(requests.request(ASKER, request.build().toByteArray())).isTrue();
        return Reply.parseFrom(replies.take());
    }

    @Test
    void lostRequestIsRepeatedAndSilenceEnds() throws Exception {
        Map<Long, Integer> sent = new ConcurrentHashMap<>();
        Requests requests = asker((to, reply) ->
                sent.merge(to, 1, Integer::sum) == to.intValue() ? reply.setBody(ByteString.copyFromUtf8("ok")) : null);

        assertThat(ask(requests, List.of(1L, 2L, 99L), STATUS)).containsOnlyKeys(1L, 2L);
        assertThat(sent).containsEntry(1L, 1).containsEntry(2L, 2);
        assertThat(sent.get(99L)).isLessThanOrEqualTo(4);
    }

    @Test
    void timeInThisHostsQueueDoesNotCountAgainstThePeer() throws Exception {
        BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>();
        Requests requests = new Requests(
                (to, type, payload, attempt) -> queue.add(() -> {}), question -> new byte[0], Duration.ofSeconds(1));
        requests.sendsThrough(queue::add);

        List<Long> boots = LongStream.range(0, 200).boxed().toList();
        assertThat(ask(requests, boots, STATUS).values())
                .hasSize(200)
                .allMatch(answer -> answer.outcome() == Outcome.NOT_ASKED);
        assertThat(queue)
                .as("the requests of one tick, and the end of that tick")
                .hasSize(151);
    }

    @Test
    void busyAgentIsAskedAgain() throws Exception {
        Set<Long> asked = ConcurrentHashMap.newKeySet();
        Requests requests = asker((to, reply) -> reply.setOutcome(asked.add(to) ? BUSY : 0));

        assertThat(ask(requests, List.of(7L), STATUS).get(7L).outcome()).isEqualTo(Outcome.OK);
    }

    @Test
    void onlyThoseWhoWereAskedCanAnswer() throws Exception {
        Requests requests = asker((to, reply) -> {
            asker.reply(to + 1, reply.build().toByteArray());
            return reply;
        });

        assertThat(ask(requests, List.of(7L), STATUS)).containsOnlyKeys(7L);
    }

    @Test
    void oversizedReportIsIgnored() throws Exception {
        Requests requests = asker((to, reply) ->
                reply.setBody(ByteString.copyFrom(new byte[ReportCodec.maxBytes(0) + to.intValue() - 1])));

        assertThat(ask(requests, List.of(1L, 2L), new Question(Page.REPORT, 0))).containsOnlyKeys(1L);
    }

    @Test
    void fewCommandsCanAskAtOnce() {
        try (Requests requests = asker((to, reply) -> null)) {
            assertThat(Stream.generate(() -> requests.ask(List.of(7L), STATUS))
                            .limit(10)
                            .filter(Optional::isPresent))
                    .hasSize(Requests.MAX_ROUNDS);
        }
    }

    @Test
    void floodOfRequestsRendersFewPages() throws Exception {
        try (Requests requests = asked(question -> new byte[1])) {
            byte[] request = Request.newBuilder().setId(5).build().toByteArray();
            long start = System.nanoTime();
            IntStream.range(0, 200).forEach(member -> requests.request(member, request));
            long seconds = 1 + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
            long pages = 0;
            for (int i = 0; i < 200; i++) {
                pages += Reply.parseFrom(replies.take()).getOutcome() == BUSY ? 0 : 1;
            }

            assertThat(pages).isBetween((long) Requests.BURST, Requests.BURST + seconds * Requests.RATE);
        }
    }

    @Test
    void oneMemberCannotUseUpAllAnswers() throws Exception {
        try (Requests requests = new Requests(
                (to, type, payload, attempt) -> {
                    if (to == ASKER) {
                        replies.add(payload);
                    }
                },
                question -> new byte[0])) {
            IntStream.range(0, 200).forEach(any -> requests.request(2, new byte[0]));

            assertThat(answerTo(requests, Request.newBuilder()).getOutcome()).isZero();
        }
    }

    @Test
    void answersOfOneCommandHaveALimitTogether() throws Exception {
        Requests requests = asker((to, reply) -> reply.setBody(ByteString.copyFrom(new byte[Requests.MAX_BYTES])));

        assertThat(ask(requests, LongStream.range(0, 20).boxed().toList(), STATUS)
                        .values())
                .filteredOn(answer -> answer.outcome() == Outcome.OK)
                .hasSize(Requests.MAX_ROUND_BYTES / Requests.MAX_BYTES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2324", "2200", "2000"})
    void frameFullOfUnknownFieldsIsNotParsed(String field) {
        try (Requests requests = asked(question -> new byte[0])) {
            byte[] frame = HexFormat.of().parseHex(field.repeat(500_000));

            assertThat(requests.reply(ASKER, frame)).isFalse();
            assertThat(requests.request(ASKER, frame)).isFalse();
        }
    }

    @Test
    void unusualRequestsGetAnAnswerOrAreMalformed() throws Exception {
        try (Requests requests = asked(
                question -> new byte[question.page() == Page.STATUS ? Requests.MAX_BYTES + 1 : question.maxPaths()])) {
            assertThat(answerTo(requests, Request.newBuilder().setPage(-1)).getOutcome())
                    .isEqualTo(3);
            assertThat(answerTo(requests, Request.newBuilder().setPage(1).setId(9)))
                    .isEqualTo(Reply.newBuilder().setId(9).setOutcome(2).build());
            assertThat(answerTo(requests, Request.newBuilder().setMaxPaths(-1))
                            .getBody()
                            .size())
                    .isEqualTo(64);
            assertThat(requests.request(ASKER, new byte[] {-1})).isFalse();
            assertThat(requests.reply(ASKER, new byte[] {-1})).isFalse();
        }
    }
}
