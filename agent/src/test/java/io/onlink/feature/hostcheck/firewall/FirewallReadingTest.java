package io.onlink.feature.hostcheck.firewall;

import static io.onlink.linux.Namespace.feed;
import static io.onlink.linux.Namespace.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.onlink.linux.Namespace;
import io.onlink.linux.model.KernelException;
import io.onlink.linux.netlink.Datagrams;
import io.onlink.linux.netlink.Errno;
import io.onlink.linux.netlink.LibC;
import io.onlink.linux.netlink.MessageWriter;
import java.io.ByteArrayOutputStream;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How much of the firewall is read, and how often. */
class FirewallReadingTest {
    private static final String TOO_LARGE =
            "the firewall set ip f bad has more than 4,096 elements, so rules that use it were not judged";

    private static void blocklist(String table, String flags) throws Exception {
        feed("nft -f -", """
                table %s {
                  set bad { type ipv4_addr; %s }
                  chain in { type filter hook input priority 0; ip saddr @bad drop; }
                }
                """.formatted(table, flags));
    }

    /** Adds addresses that are no neighbours. */
    private static void block(String table, int from, int to) throws Exception {
        String addresses = IntStream.range(from, to)
                .mapToObj(i -> "10." + i / 256 + "." + i % 256 + ".1")
                .collect(Collectors.joining(","));
        feed("nft -f -", "add element " + table + " bad { " + addresses + " }\n");
    }

    @Test
    @Tag("netns")
    void largeSetIsReadOnlyUpToTheLimit() throws Exception {
        Namespace.inside(() -> {
            blocklist("ip f", "");
            block("ip f", 0, 4096);
            ByteArrayOutputStream atLimit = new ByteArrayOutputStream();
            Firewall.read(FirewallRecording.into(atLimit));
            block("ip f", 4096, 40_000);
            blocklist("ip later", "");
            block("ip later", 0, 4097);
            ByteArrayOutputStream both = new ByteArrayOutputStream();
            assertThat(Firewall.read(FirewallRecording.into(both)).unjudged())
                    .containsExactly(TOO_LARGE, TOO_LARGE.replace("ip f", "ip later"));
            // Each set may exceed the limit by one datagram.
            assertThat(both.size()).isLessThan(2 * (atLimit.size() + 32 * 1024));
        });
    }

    @ParameterizedTest
    @Tag("netns")
    @ValueSource(strings = {"", "flags interval;"})
    void setAboveTheLimitIsNamedWhileUsed(String flags) throws Exception {
        Namespace.inside(() -> {
            blocklist("ip f", flags);
            block("ip f", 0, 4096);
            Firewall firewall = Firewall.read();
            assertThat(firewall.unjudged()).isEmpty();
            block("ip f", 4096, 4097);
            assertThat(firewall.refreshed().unjudged()).containsExactly(TOO_LARGE);
            run("nft flush chain ip f in");
            assertThat(firewall.refreshed().unjudged()).isEmpty();
        });
    }

    @ParameterizedTest
    @Tag("netns")
    @ValueSource(strings = {"ip onlink", "inet onlink", "inet onlink-nat"})
    void ownTablesAreNeverNamed(String table) throws Exception {
        Namespace.inside(() -> {
            blocklist(table, "");
            block(table, 0, 4097);
            assertThat(Firewall.read().unjudged()).isEmpty();
            feed("nft -f -", ("add rule " + table + " in accept\n").repeat(10_001));
            assertThat(Firewall.read().unjudged()).isEmpty();
        });
    }

    @Test
    @Tag("netns")
    void unchangedFirewallIsNotReadAgain() throws Exception {
        Namespace.inside(() -> {
            blocklist("ip f", "");
            block("ip f", 0, 100);
            Firewall firewall = Firewall.read();
            ByteArrayOutputStream answers = new ByteArrayOutputStream();
            assertThat(firewall.refreshed(FirewallRecording.into(answers))).isSameAs(firewall);
            assertThat(answers.size()).isLessThan(200);
            block("ip f", 100, 101);
            Firewall changed = firewall.refreshed();
            assertThat(changed).isNotSameAs(firewall);
            assertThat(changed.refreshed()).isSameAs(changed);
        });
    }

    @ParameterizedTest
    @Tag("netns")
    @ValueSource(strings = {"flags timeout;", "flags dynamic;"})
    void setThatChangesByItselfIsReadAgain(String flags) throws Exception {
        Namespace.inside(() -> {
            blocklist("ip f", flags);
            Firewall firewall = Firewall.read();
            assertThat(firewall.refreshed()).isNotSameAs(firewall);
        });
    }

    @Test
    void missingPermissionIsNoEmptyFirewall() {
        assertThatThrownBy(() -> Firewall.read(() -> new Refusing(Errno.EPERM)))
                .hasMessageStartingWith("cannot read the firewall: EPERM");
    }

    @Test
    void kernelWithoutNftablesHasNothingToJudge() throws Exception {
        assertThat(Firewall.read(() -> new Refusing(Errno.EINVAL)).unjudged()).isEmpty();
        Datagrams.Source noNetfilter = () -> {
            throw new KernelException("cannot open a netlink socket", "EPROTONOSUPPORT");
        };
        assertThat(Firewall.read(noNetfilter).unjudged()).isEmpty();
    }

    @Test
    void otherErrorsAreNoEmptyFirewall() {
        assertThatThrownBy(() -> Firewall.read(() -> new Refusing(Errno.ENOBUFS)))
                .hasMessageStartingWith("cannot read the firewall: ENOBUFS");
    }

    /** A kernel that answers each request with an error. */
    private static final class Refusing implements Datagrams {
        private static final int NLMSG_ERROR = 2;

        private final int errno;
        private int sequence;

        Refusing(int errno) {
            this.errno = errno;
        }

        @Override
        public int port() {
            return 1;
        }

        @Override
        public void send(LibC.Block message, int length) {
            sequence = message.buffer.getInt(8);
        }

        @Override
        public int receive(LibC.Block into, int flags) {
            MessageWriter answer = new MessageWriter(into.buffer);
            answer.start(NLMSG_ERROR, 0).u32(-errno).u32(0).u32(0).u32(0).u32(0);
            into.buffer.putInt(8, sequence).putInt(12, port());
            return answer.length();
        }

        @Override
        public void close() {}
    }
}
