package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.admin.ConsoleRoutes;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How a node serves the console. {@code build/try-console} tests it in a browser. */
class ConsoleTest {
    private static final byte[] EMPTY_BODY = {};

    private final SimHttpCluster cluster = SimHttpCluster.start(1);

    private static List<Path> files() throws Exception {
        URI directory = Objects.requireNonNull(ConsoleRoutes.class.getResource(ConsoleRoutes.DIRECTORY))
                .toURI();
        try (Stream<Path> all = Files.walk(Path.of(directory))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private Response get(String path, Map<String, String> headers) {
        return cluster.admin(0).request("GET", path, headers, EMPTY_BODY);
    }

    @Test
    void servesEveryFileWithItsType() throws Exception {
        Path directory = Path.of(Objects.requireNonNull(ConsoleRoutes.class.getResource(ConsoleRoutes.DIRECTORY))
                .toURI());
        Map<String, String> types =
                Map.of("html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
        assertThat(files()).anyMatch(file -> file.endsWith("lib/preact.module.js"));
        for (Path file : files()) {
            String name = directory.relativize(file).toString();
            Response response = get("/ui/" + name, Map.of());
            assertThat(response.status()).as(name).isEqualTo(200);
            assertThat(response.header("Content-Type"))
                    .startsWith(types.get(name.substring(name.lastIndexOf('.') + 1)));
            assertThat(response.body()).isEqualTo(Files.readAllBytes(file));
        }
    }

    @Test
    void allowsOnlyItsOwnScripts() {
        Response page = get("/ui/", Map.of());
        assertThat(page.header("Content-Security-Policy"))
                .contains("default-src 'none'", "script-src 'self';", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        assertThat(page.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(page.text()).doesNotContain("<style", "onclick").containsOnlyOnce("<script");
    }

    @Test
    void filesAreCachedAndRevalidated() {
        Response first = get("/ui/main.js", Map.of());
        assertThat(first.header("Cache-Control")).isEqualTo("no-cache");
        String etag = String.valueOf(first.header("ETag"));
        assertThat(get("/ui/main.js", Map.of("If-None-Match", etag)).status()).isEqualTo(304);
        assertThat(get("/ui/state.js", Map.of("If-None-Match", etag)).status()).isEqualTo(200);
    }

    @Test
    void noPathEscapesItsDirectory() {
        for (String path : List.of(
                "/ui/../io/gramme/node/api/http/openapi.yaml",
                "/ui/..%2fui/main.js",
                "/ui/lib/../main.js",
                "/ui//ui/main.js",
                "/ui/lib/",
                "/ui/lib",
                "/ui/%6dain.js")) {
            assertThat(get(path, Map.of()).problemType()).as(path).isEqualTo("no-such-route");
        }
    }

    @Test
    void redirectsTheRootToTheConsole() {
        for (String path : List.of("/", "/ui")) {
            Response response = get(path, Map.of());
            assertThat(response.status()).isEqualTo(307);
            assertThat(response.header("Location")).isEqualTo("ui/");
        }
    }

    /** Otherwise a stored page could act with the console's privileges. */
    @Test
    void sandboxesStoredPagesOnTheAdminPort() {
        byte[] page = "<script>fetch('/v1/admin/drain', {method: 'POST'})</script>".getBytes();
        Map<String, String> html = Map.of("Content-Type", "text/html");
        for (String path : List.of("/v1/kv/pages/evil", "/v1/items/pages/evil/1")) {
            assertThat(cluster.admin(0).request("PUT", path, html, page).status())
                    .isEqualTo(204);
            Response read = get(path, Map.of());
            assertThat(read.body()).isEqualTo(page);
            assertThat(read.header("Content-Security-Policy"))
                    .contains("sandbox")
                    .doesNotContain("allow-");
            assertThat(read.header("X-Content-Type-Options")).isEqualTo("nosniff");
        }
    }

    @Test
    void theAdminPortServesTheDataRoutesThatTheConsoleAndTheCliNeed() {
        assertThat(get("/v1/locate/pages/evil", Map.of()).status()).isEqualTo(200);
        assertThat(get("/v1/buckets", Map.of()).status()).isEqualTo(200);
        assertThat(get("/v1/count/pages", Map.of()).status()).isEqualTo(200);
        assertThat(cluster.admin(0)
                        .request("POST", "/v1/clear/pages", Map.of(), EMPTY_BODY)
                        .status())
                .isEqualTo(200);
        assertThat(get("/v1/ring", Map.of()).status()).isEqualTo(200);
        assertThat(cluster.admin(0)
                        .request("POST", "/v1/batch", Map.of(), EMPTY_BODY)
                        .problemType())
                .isEqualTo("invalid-parameter");
        assertThat(get("/v1/changes?from=never", Map.of()).problemType()).isNotEqualTo("no-such-route");
        assertThat(get("/v1/stream", Map.of()).problemType()).isEqualTo("no-such-route");
    }
}
