package io.onlink.feature.guard.nft;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.linux.netlink.Datagrams;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.MessageReader;
import io.onlink.linux.netlink.MessageWriter;
import io.onlink.linux.netlink.NetlinkConnection;
import io.onlink.linux.netlink.NetlinkException;
import java.nio.ByteOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A kernel without one of the modules of nf_tables rejects the messages that need it. */
class MissingModuleTest {
    private static final int NLMSG_ERROR = 2;

    /** Answers ENOENT to the first message of a type, and acknowledges the last but one, which ends the transaction. */
    private static final class Kernel implements Datagrams {
        private final int rejected;
        private final int[] sequences = new int[2];

        Kernel(int rejected) {
            this.rejected = rejected;
        }

        @Override
        public int port() {
            return 1;
        }

        @Override
        public void send(LibC.Block message, int length) {
            MessageReader reader = new MessageReader(message.buffer, length);
            try {
                int sequence = message.buffer.getInt(8);
                while (reader.next()) {
                    if (reader.type() == rejected && sequences[0] == 0) {
                        sequences[0] = sequence;
                    }
                    sequence++;
                }
                sequences[1] = sequence - 2;
            } catch (NetlinkException e) {
                throw new IllegalArgumentException(e);
            }
        }

        @Override
        public int receive(LibC.Block into, int flags) {
            MessageWriter answer = new MessageWriter(into.buffer.order(ByteOrder.nativeOrder()));
            for (int i = 0; i < 2; i++) {
                int start = answer.length();
                answer.start(NLMSG_ERROR, 0).u32(i == 0 ? -Errno.ENOENT : 0);
                for (int word = 0; word < 4; word++) {
                    answer.u32(0);
                }
                into.buffer.putInt(start + 8, sequences[i]).putInt(start + 12, port());
            }
            return answer.length();
        }

        @Override
        public void close() {}
    }

    /** The types are NFT_MSG_NEWRULE and NFT_MSG_NEWOBJ. */
    @ParameterizedTest
    @CsvSource({"2566, nft_objref", "2578, nft_counter"})
    void missingModuleIsNamed(int messageType, String module) throws Exception {
        Datagrams.Source kernel = () -> new Kernel(messageType);
        try (NftGuard guard = new NftGuard("tunl0", new NetlinkConnection(kernel), new NetlinkConnection(kernel))) {
            assertThatThrownBy(guard::probe)
                    .hasMessage("the kernel module " + module + " is missing; run 'modprobe " + module
                            + "', or install the kernel's extra modules");
        }
    }
}
