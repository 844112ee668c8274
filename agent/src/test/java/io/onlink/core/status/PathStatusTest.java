package io.onlink.core.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ip;
import io.onlink.core.mesh.NodeName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PathStatusTest {
    private static PathStatus path(String address, PathVerdict verdict) {
        return new PathStatus(new NodeName("b"), Ip.parse(address), verdict, "", false, 0, 0, 0, "gre");
    }

    @ParameterizedTest
    @EnumSource(names = {"OK", "NOT_PROBED", "BLACK_HOLE", "LOSSY"})
    void workingFamilyDoesNotHideAFailedOne(PathVerdict ipv4) {
        PathStatus failed = path("fd42:2::1", PathVerdict.PROTOCOL_4_DROPPED);
        assertThat(path("10.42.2.0", ipv4).worse(failed)).isEqualTo(failed);
    }
}
