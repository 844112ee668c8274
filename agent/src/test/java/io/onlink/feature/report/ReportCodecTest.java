package io.onlink.feature.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.core.status.Report;
import io.onlink.core.status.Report.PeerPath;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportCodecTest {
    private static final String LONG = "\u00e4".repeat(1000);

    @Test
    void largestReportFitsAndReturns() {
        Map<String, String> settings = IntStream.range(0, 24)
                .boxed()
                .collect(Collectors.toMap(i -> "setting " + i, i -> "v".repeat(Report.MAX_TEXT)));
        Report report = new Report(
                9,
                LONG,
                LONG,
                settings,
                Set.of("setting 3"),
                9999,
                9998,
                9997,
                Collections.nCopies(Report.MAX_PATHS, new PeerPath(LONG, LONG, true, LONG, LONG)),
                true,
                77,
                "");
        byte[] bytes = ReportCodec.encode(report);

        assertThat(bytes).hasSizeLessThanOrEqualTo(ReportCodec.maxBytes(Report.MAX_PATHS));
        assertThat(new ReportCodec().decode(bytes, Report.MAX_PATHS)).contains(report);
        assertThat(new ReportCodec().decode(bytes, Report.MAX_PATHS - 1)).isEmpty();
    }

    @Test
    void textsOfAnotherHostBecomePrintable() {
        String text = "\u001b[2J\r\u009b\u202e";
        byte[] bytes = io.onlink.proto.v1.Report.newBuilder()
                .setProblem(text)
                .setProblemCode(text)
                .setSettings("\u001b=\u0007\nno value")
                .setPeers(-1)
                .addPaths(io.onlink.proto.v1.PeerPath.newBuilder()
                        .setPeer(text)
                        .setVerdict(text)
                        .setCarrier(text)
                        .setText(text))
                .build()
                .toByteArray();
        String shown = "?[2J???";

        assertThat(new ReportCodec().decode(bytes, 1))
                .contains(new Report(
                        0,
                        shown,
                        shown,
                        Map.of("?", "?"),
                        Set.of(),
                        Integer.MAX_VALUE,
                        0,
                        0,
                        List.of(new PeerPath(shown, shown, false, shown, shown)),
                        false,
                        0,
                        ""));
    }
}
