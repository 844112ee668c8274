package io.onlink.base.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterTest {
    private final Router router = Router.of(List.of(
            new Endpoint("GET", "/readyz?strict", true, () -> Response.text(503, "strict")),
            new Endpoint("GET", "/readyz", true, () -> Response.text(200, "plain"))));

    @ParameterizedTest
    @CsvSource({
        "/readyz, 200",
        "/readyz?, 200",
        "/readyz?strictly, 200",
        "/readyz?a=strict, 200",
        "/readyz?strict, 503",
        "/readyz?strict=, 503",
        "/readyz?verbose&strict=true, 503",
        "/livez?strict, 404"
    })
    void queryParameterSelectsThePage(String uri, int status) {
        assertThat(router.answer("GET", uri, "").toCompletableFuture().join().status())
                .isEqualTo(status);
    }
}
