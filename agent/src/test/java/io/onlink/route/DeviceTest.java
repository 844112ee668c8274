package io.onlink.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.mesh.NodeName;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeviceTest {
    @Test
    void shortNodeNameIsKept() {
        assertThat(Device.name('g', new NodeName("web-server"))).isEqualTo("ol-g-web-server");
    }

    @Test
    void longNodeNamesGetDistinctShortNames() {
        assertThat(IntStream.range(0, 10_000)
                        .mapToObj(i -> Device.name('g', new NodeName("worker" + i + ".example.net"))))
                .doesNotHaveDuplicates()
                .allMatch(name -> name.matches("ol-g-[a-z0-9]{4}-[a-z0-9]{5}"));
    }
}
