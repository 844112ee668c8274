package io.onlink.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.http.Response;
import io.onlink.core.loop.PassReport;
import io.onlink.core.loop.Reports;
import io.onlink.core.loop.Status;
import io.onlink.core.mesh.Advertisement;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.feature.report.Roster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * This test checks that an agent requests status reports only from the mesh members that advertise support for them.
 * Agents of older versions reject such a request.
 */
class MeshApiTest {
    private static final Advertisement CURRENT = Claims.offering("b 192.0.2.2 10.42.2.0/24", Feature.REPORTS);
    private static final Advertisement OLDER = Claims.one("c 192.0.2.3 10.42.3.0/24");

    private final Set<Long> asked = ConcurrentHashMap.newKeySet();
    private MeshApi api;

    @BeforeEach
    void start() {
        Roster roster =
                new Roster(Claims.one("a 192.0.2.1 10.42.1.0/24"), HostRegister.inMemory(), false, () -> false, true);
        List<Advertisement> peers = List.of(CURRENT, OLDER);
        roster.afterPass(Reports.of(
                Status.STARTING,
                new PassReport.News(peers, peers, List.of(), Set.of(), OptionalLong.empty(), Map.of(), List.of())));
        api = new MeshApi(Statuses::of, Set::of, roster, Map::of, (boot, type, payload, attempt) -> asked.add(boot));
    }

    @AfterEach
    void close() {
        api.close();
    }

    private CompletableFuture<Response> get(String path, String rest) {
        CompletionStage<Response> response = MeshApi.endpoints(() -> Optional.of(api)).stream()
                .filter(endpoint -> endpoint.path().equals(path))
                .findFirst()
                .orElseThrow()
                .respond()
                .apply(rest);
        return response.toCompletableFuture();
    }

    @Test
    void olderAgentIsNotAsked() {
        assertThat(CompletableFuture.allOf(get("/v1/members", ""), get("/v1/shared", ""), get("/v1/status/", "c")))
                .succeedsWithin(Duration.ofSeconds(30));

        assertThat(asked).containsExactly(CURRENT.boot());
    }
}
