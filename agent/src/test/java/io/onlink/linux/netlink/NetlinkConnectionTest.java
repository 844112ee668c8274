package io.onlink.linux.netlink;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Ipv4;
import io.onlink.feature.guard.nft.NftGuard;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.model.Nexthop;
import io.onlink.linux.rtnetlink.NexthopMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Rare answers of the kernel, played by a script. */
class NetlinkConnectionTest {
    private static final int PORT = 4711;
    private static final int MULTI = 2;

    /** Writes the messages of one datagram and turns them into answers. */
    private static final class Reply {
        final MessageWriter writer;
        private final ByteBuffer buffer;
        private int start;

        Reply(ByteBuffer buffer) {
            this.buffer = buffer;
            this.writer = new MessageWriter(buffer);
        }

        void answer(int sequence, int port) {
            buffer.putInt(start + 8, sequence);
            buffer.putInt(start + 12, port);
            start = writer.length();
        }
    }

    /** A kernel that returns prepared answers. When there are none left, reading times out. */
    private static final class Script implements Datagrams {
        final Deque<Answer> answers = new ArrayDeque<>();
        int opened;
        int requests;
        private int sequence;

        /** Writes the answer to a request. Returns its length or a negated errno. */
        interface Answer {
            int write(Reply to, int sequence);
        }

        Script open() {
            opened++;
            return this;
        }

        @Override
        public int port() {
            return PORT;
        }

        @Override
        public void send(LibC.Block message, int length) {
            requests++;
            sequence = message.buffer.getInt(8);
        }

        @Override
        public int receive(LibC.Block into, int flags) {
            ByteBuffer buffer = into.buffer.order(ByteOrder.nativeOrder());
            return answers.isEmpty() ? -Errno.EAGAIN : answers.remove().write(new Reply(buffer), sequence);
        }

        @Override
        public void close() {}
    }

    private final Script kernel = new Script();
    private final NetlinkConnection connection;

    NetlinkConnectionTest() throws KernelException {
        connection = new NetlinkConnection(kernel::open);
    }

    private static Script.Answer with(int flags, long... ids) {
        return (to, sequence) -> {
            for (long id : ids) {
                NexthopMessage.write(to.writer, flags, new Nexthop(id, Ipv4.parse("172.16.0.2"), true), 3);
                to.answer(sequence, PORT);
            }
            return to.writer.length();
        };
    }

    private static Script.Answer done(int error) {
        return (to, sequence) -> {
            to.writer.start(Uapi.NLMSG_DONE, MULTI).u32(error);
            to.answer(sequence, PORT);
            return to.writer.length();
        };
    }

    private static Script.Answer error(int place, int errno) {
        return (to, sequence) -> {
            to.writer.start(Uapi.NLMSG_ERROR, Uapi.NLM_F_CAPPED).u32(-errno).bytes(16, 0, 0, 0);
            to.writer.u32(0).u32(0).u32(0);
            to.answer(sequence + place, PORT);
            return to.writer.length();
        };
    }

    private List<Long> dump() throws KernelException {
        NexthopMessage.requestDump(connection.request());
        return connection
                .dump(
                        Uapi.RTM_NEWNEXTHOP,
                        message -> NexthopMessage.decode(message).id())
                .values();
    }

    @Test
    void dumpJoinsAllDatagrams() throws Exception {
        kernel.answers.addAll(List.of(with(MULTI, 1, 2), with(MULTI, 3), done(0)));
        assertThat(dump()).containsExactly(1L, 2L, 3L);
    }

    /** Metrics may be read while the agent stops. */
    @Test
    void closedConnectionSendsNothing() {
        connection.close();
        assertThatThrownBy(this::dump).isInstanceOf(KernelException.class).hasMessageContaining("is closed");
        assertThat(kernel.requests).isZero();
        assertThat(kernel.opened).isOne();
    }

    @Test
    void interruptedDumpIsRepeated() throws Exception {
        kernel.answers.addAll(List.of(with(MULTI, 1), with(MULTI | Uapi.NLM_F_DUMP_INTR, 2), done(0)));
        kernel.answers.addAll(List.of(with(MULTI, 4, 5), done(0)));
        assertThat(dump()).containsExactly(4L, 5L);
        assertThat(kernel.requests).isEqualTo(2);
    }

    @Test
    void dumpFailsAfterFiveInterruptions() {
        for (int i = 0; i < 5; i++) {
            kernel.answers.addAll(List.of(with(MULTI | Uapi.NLM_F_DUMP_INTR, 1), done(0)));
        }
        assertThatThrownBy(this::dump)
                .isInstanceOf(KernelException.class)
                .hasMessage("the kernel's tables changed during each of 5 dumps; the next pass tries again");
        assertThat(kernel.requests).isEqualTo(5);
    }

    @Test
    void incompleteDumpFailsAndNextSucceeds() throws Exception {
        kernel.answers.add(with(MULTI, 1, 2));
        assertThatThrownBy(this::dump)
                .isInstanceOf(KernelException.class)
                .hasMessage("cannot read the kernel's answer: EAGAIN, the kernel did not answer in time");
        assertThat(kernel.opened).isEqualTo(2);

        kernel.answers.addAll(List.of(with(MULTI, 3), done(0)));
        assertThat(dump()).containsExactly(3L);
    }

    @Test
    void lostDatagramFailsTheDump() {
        kernel.answers.addAll(List.of(with(MULTI, 1), (to, sequence) -> -Errno.ENOBUFS, done(0)));
        assertThatThrownBy(this::dump)
                .isInstanceOfSatisfying(
                        KernelException.class, e -> assertThat(e.errno()).isEqualTo("ENOBUFS"));
    }

    @Test
    void truncatedDatagramFailsTheDump() {
        kernel.answers.addAll(List.of((to, sequence) -> 70_000, done(0)));
        assertThatThrownBy(this::dump).hasMessage("the kernel's answer of 70000 bytes was truncated");
    }

    @Test
    void unexpectedMessageFailsTheDump() {
        kernel.answers.addAll(List.of(
                (to, sequence) -> {
                    to.writer.start(Uapi.RTM_NEWLINK, MULTI);
                    to.answer(sequence, PORT);
                    return to.writer.length();
                },
                done(0)));
        assertThatThrownBy(this::dump).hasMessage("cannot decode a netlink dump: message type 16 instead of 104");
    }

    @Test
    void lateAnswersAreIgnored() throws Exception {
        kernel.answers.add((to, sequence) -> with(MULTI, 1).write(to, sequence - 1));
        kernel.answers.add((to, sequence) -> done(0).write(to, sequence - 1));
        kernel.answers.add((to, sequence) -> {
            NexthopMessage.write(to.writer, MULTI, new Nexthop(9, Ipv4.parse("172.16.0.2"), true), 3);
            to.answer(sequence, PORT + 1);
            return to.writer.length();
        });
        kernel.answers.addAll(List.of(with(MULTI, 2), done(0)));
        assertThat(dump()).containsExactly(2L);
    }

    @Test
    void dumpReportsErrorAtItsEnd() throws Exception {
        kernel.answers.addAll(List.of(with(MULTI, 1), done(-Errno.ENOENT)));
        NexthopMessage.requestDump(connection.request());
        NetlinkConnection.Answer<Long> answer = connection.dump(
                Uapi.RTM_NEWNEXTHOP, message -> NexthopMessage.decode(message).id());
        assertThat(answer.values()).isEmpty();
        assertThat(answer.error()).isEqualTo(new NetlinkError(Errno.ENOENT, ""));
    }

    @Test
    void errorsAreMatchedToRequests() throws Exception {
        MessageWriter writer = connection.request();
        for (int i = 1; i <= 3; i++) {
            NexthopMessage.writeDelete(writer, i);
        }
        kernel.answers.addAll(List.of(error(1, Errno.ENOENT), error(2, 0)));
        assertThat(connection.execute(message -> null)).isEqualTo(Map.of(1, new NetlinkError(Errno.ENOENT, "")));
    }

    @Test
    void missingAcknowledgementIsAnError() {
        NexthopMessage.writeDelete(connection.request(), 1);
        assertThatThrownBy(() -> connection.execute(message -> null)).isInstanceOf(KernelException.class);
    }

    /** Allocates the buffers for a guard that grows to the largest possible size. */
    static final class Growing {
        private Growing() {}

        public static void main(String[] args) throws KernelException {
            try (NetlinkConnection connection = new NetlinkConnection(new Script()::open)) {
                connection.request(NftGuard.MAX_TRANSACTION_BYTES - 1);
                connection.request(NftGuard.MAX_TRANSACTION_BYTES);
            }
        }
    }

    @Test
    void launcherMemoryFitsLargestTransaction() throws Exception {
        Matcher memory = Pattern.compile("-XX:MaxDirectMemorySize=\\S+")
                .matcher(Files.readString(Path.of("src/main/launcher/onlink")));
        assertThat(memory.find()).isTrue();
        Process agent = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        memory.group(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Growing.class.getName())
                .redirectErrorStream(true)
                .start();
        String output = new String(agent.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(agent.waitFor()).as(output).isZero();
    }
}
