package io.onlink.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.swim.Contact;
import io.onlink.core.gossip.swim.Swim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RejoinFileTest {
    private static final List<Contact> ADDRESSES =
            List.of(address("172.16.165.244", 5114), address("172.16.168.113", 65535), address("127.0.0.1", 1));

    @TempDir
    Path directory;

    private static Contact address(String ip, int port) {
        return new Contact(Ipv4.parse(ip), port, 0);
    }

    private void write(List<Contact> addresses) {
        RejoinFile file = new RejoinFile(StateDirectory.of(directory));
        file.keep(addresses);
    }

    private List<Contact> read() {
        RejoinFile file = new RejoinFile(StateDirectory.of(directory));
        return file.last();
    }

    @Test
    void nextRunReadsTheAddressesInOrder() {
        assertThat(read()).isEmpty();
        write(ADDRESSES);
        assertThat(read()).isEqualTo(ADDRESSES);
        write(List.of());
        assertThat(read()).isEmpty();
    }

    @Test
    void largestListFits() {
        List<Contact> most = IntStream.range(0, Swim.MAX_REJOIN_TARGETS)
                .mapToObj(i -> new Contact(new Ipv4(0x0a000001 + i), 5114, 0))
                .toList();
        write(most);
        assertThat(read()).isEqualTo(most);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0", "onlink places 1\n", "onlink places 2\n....", "onlink view 1\n", "41\n"})
    void damagedFileIsIgnoredAndReplaced(String text) throws IOException {
        Files.writeString(directory.resolve("places"), text);
        assertThat(read()).isEmpty();
        write(ADDRESSES);
        assertThat(read()).isEqualTo(ADDRESSES);
    }

    @Test
    void truncatedFileIsRejected() {
        byte[] complete = RejoinFile.encode(ADDRESSES);
        for (int length = 0; length < complete.length; length++) {
            byte[] truncated = Arrays.copyOf(complete, length);
            assertThatThrownBy(() -> RejoinFile.decode(truncated)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void invalidAddressesAreRejected() {
        for (Contact invalid :
                List.of(address("0.0.0.0", 5114), address("224.0.0.1", 5114), address("172.16.165.244", 0))) {
            byte[] bytes = RejoinFile.encode(List.of(invalid));
            assertThatThrownBy(() -> RejoinFile.decode(bytes))
                    .hasMessage("no host can have the address " + invalid.ip() + ":" + invalid.port());
        }
    }
}
