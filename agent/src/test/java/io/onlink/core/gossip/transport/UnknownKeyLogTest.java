package io.onlink.core.gossip.transport;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.onlink.base.inet.Ipv4;
import io.onlink.core.gossip.Sockets;
import io.onlink.core.status.Problem;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UnknownKeyLogTest {
    private static final String UNKNOWN = "which this host does not have; 'onlink status' on the host with the wrong"
            + " key says how to invite it. " + Problem.COPY_KEY;

    private final Logger log = (Logger) LoggerFactory.getLogger(UnknownKeyLog.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final UnknownKeyLog unknownKeys = new UnknownKeyLog();

    @BeforeEach
    void listen() {
        lines.start();
        log.addAppender(lines);
    }

    @AfterEach
    void stop() {
        log.detachAppender(lines);
    }

    private List<String> takeLines() {
        List<String> taken =
                lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        lines.list.clear();
        return taken;
    }

    private void packet(int host, long second) {
        unknownKeys.member(
                Sockets.address(new Ipv4(0x0a000000 + host), 1).getAddress(),
                0xc0ffee00,
                TimeUnit.SECONDS.toNanos(second));
    }

    private Map<String, Long> counts(long second) {
        return unknownKeys.counts(TimeUnit.SECONDS.toNanos(second));
    }

    @Test
    void memberIsLoggedOncePerMinute() {
        for (int second = 0; second < 120; second++) {
            packet(1, second);
        }
        assertThat(takeLines())
                .containsExactly(
                        "member 10.0.0.1 uses key c0ffee00, " + UNKNOWN + " (packets rejected: 1)",
                        "member 10.0.0.1 uses key c0ffee00, " + UNKNOWN + " (packets rejected: 61)");
    }

    @Test
    void strangersAreLoggedEveryMinuteButNotCounted() {
        for (int second = 0; second < 120; second++) {
            unknownKeys.stranger(
                    Sockets.address(new Ipv4(0x0a000001 + second), 1).getAddress(),
                    0xc0ffee00,
                    TimeUnit.SECONDS.toNanos(second));
        }
        assertThat(takeLines()).hasSize(2).first().isEqualTo("unknown host 10.0.0.1 uses key c0ffee00, " + UNKNOWN);
        assertThat(counts(120)).isEmpty();
    }

    @Test
    void manyForgedAddressesCauseFewLines() {
        for (int second = 0; second < 60; second++) {
            for (int host = 1; host <= 1000; host++) {
                packet(host, second);
            }
        }
        assertThat(takeLines())
                .hasSize(UnknownKeyLog.MAX_LOGGED + 1)
                .last()
                .asString()
                .startsWith("more members use keys");
        assertThat(counts(60)).hasSize(UnknownKeyLog.MAX_MEMBERS).containsEntry("10.0.0.200", 60L);
        packet(100, 60);
        assertThat(takeLines()).singleElement().asString().startsWith("member 10.0.0.100 uses");
    }

    @Test
    void memberExpiresAnHourAfterItsLastPacket() {
        packet(1, 0);
        packet(2, 0);
        packet(2, 1800);
        assertThat(counts(3599)).containsOnlyKeys("10.0.0.1", "10.0.0.2");
        assertThat(counts(3600)).containsExactly(Map.entry("10.0.0.2", 2L));
        assertThat(counts(5400)).isEmpty();
    }

    @Test
    void expiredMembersMakeRoomForOthers() {
        for (int host = 1; host <= UnknownKeyLog.MAX_MEMBERS; host++) {
            packet(host, host < 200 ? 0 : 3000);
        }
        packet(300, 3599);
        packet(301, 3600);
        assertThat(counts(3600)).doesNotContainKey("10.0.1.44").containsEntry("10.0.1.45", 1L);
    }

    @Test
    void forgedRetiredKeysFillOnlyAShortList() {
        unknownKeys.retired.retired(List.of("c0ffee00"));
        for (int host = 1; host <= 1000; host++) {
            InetAddress source = Sockets.address(new Ipv4(0x0a000000 + host), 1).getAddress();
            unknownKeys.retired.packet(source, host == 1 ? 7 : 0xc0ffee00, 0);
            unknownKeys.member(source, 0xc0ffee00, 0);
        }
        assertThat(takeLines()).singleElement().asString().contains("which is retired");
        assertThat(counts(0)).as("the metric of the alert").isEmpty();
        assertThat(unknownKeys.retired.current(0))
                .hasSize(RetiredKeyUsers.MAX_ADDRESSES)
                .doesNotContainKey(Ipv4.parse("10.0.0.1"))
                .containsEntry(Ipv4.parse("10.0.0.2"), "c0ffee00");
        assertThat(unknownKeys.retired.current(RetiredKeyUsers.EXPIRY.toNanos()))
                .isEmpty();
    }
}
