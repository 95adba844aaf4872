package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Web pages and a cluster without access tokens. {@code build/try-web} repeats the main cases in Chromium. */
class WebPageGuardTest {
    private static final String ALLOWED = "https://app.example.org";
    private static final String FOREIGN = "http://page.example";
    private static final String READ = "GET /v1/kv/web/k";
    private static final String CLEAR = "POST /v1/clear/other";
    private static final String RESOURCE_POLICY = "Cross-Origin-Resource-Policy";

    /** The headers that a browser sends to every address. */
    private static final String BROWSER =
            "User-Agent: Mozilla/5.0 Gecko/20100101|Accept-Language: en|Accept-Encoding: gzip, deflate";

    private static final List<String> DATA_REQUESTS = List.of(
            READ,
            "GET /v1/kv/web",
            "POST /v1/kv/web x",
            "PUT /v1/kv/web/k x",
            "POST /v1/clear/web",
            "POST /v1/strong/web/n?add=5",
            "POST /v1/locks/web/l?ttl=24h",
            "POST /v1/batch [{\"op\":\"delete\",\"bucket\":\"web\",\"key\":\"k\",\"force\":true}]",
            "GET /v1/changes/web?follow=false",
            "GET /v1/stream",
            "GET /v1/ring");

    private final SimHttpCluster cluster =
            SimHttpCluster.start(1, Map.of("listen.allowedOrigins", ALLOWED, "listen.advertise", "KV1.example.org"));
    private final SimHttpClient data = new SimHttpClient(cluster.data(0));
    private final SimHttpClient admin = new SimHttpClient(cluster.admin(0));

    WebPageGuardTest() {
        data.expect(204, "PUT /v1/kv/web/k private");
    }

    /** Converts header lines, which may be joined with {@code |}, to alternating names and values. */
    private static String[] headers(String... lines) {
        return Stream.of(String.join("|", lines).split("\\|"))
                .flatMap(line -> Stream.of(line.split(": ", 2)))
                .toArray(String[]::new);
    }

    private static void assertRejected(SimHttpClient port, String line, String origin, String[] headers) {
        Response response = port.expect(403, line, headers);
        assertThat(response.json().path("detail").asText()).contains("add " + origin + " to listen.allowedOrigins");
    }

    private void assertEveryRouteRejects(String origin, String[] headers) {
        for (String line : DATA_REQUESTS) {
            assertRejected(data, line, origin, headers);
            assertRejected(admin, line, origin, headers);
        }
        for (String path : cluster.adminPaths()) {
            assertRejected(admin, "GET " + path, origin, headers);
            assertRejected(admin, "POST " + path + "?node=n2", origin, headers);
        }
        assertRejected(admin, "POST /v1/admin/tokens {\"name\":\"page\",\"allow\":[\"admin\"]}", origin, headers);
        assertThat(data.expect(200, READ).text()).isEqualTo("private");
    }

    @Test
    void rejectsAForeignPageOnEveryRoute() {
        assertEveryRouteRejects(FOREIGN, headers(BROWSER, "Origin: " + FOREIGN, "Sec-Fetch-Site: cross-site"));
    }

    @Test
    void rejectsARebindingPageOnEveryRoute() {
        assertEveryRouteRejects(FOREIGN + ":7070", headers(BROWSER, "Host: page.example:7070"));
    }

    @Test
    void rejectsOtherPortsAndOpaqueOrigins() {
        for (String origin : List.of("null", "http://localhost:5173", "https://other.example.org")) {
            data.expectRejected(403, "forbidden", CLEAR, headers("Origin: " + origin));
            data.expectRejected(403, "forbidden", CLEAR, headers("Origin: " + origin, "Sec-Fetch-Site: same-site"));
        }
    }

    @Test
    void aRebindingPageCannotPassForAProgram() {
        for (String disguise : List.of(
                "User-Agent: node|Accept-Language: *|Accept-Encoding: gzip, deflate",
                "User-Agent: curl/8.0|Accept-Language: |Accept-Encoding: identity|Range: bytes=0-",
                "User-Agent: Mozilla/5.0 (KHTML, like Gecko)|Accept-Encoding: gzip, deflate",
                BROWSER + "|Authorization: Bearer anything",
                BROWSER + "|X-Forwarded-Host: localhost|X-Forwarded-Proto: https",
                BROWSER + "|Referer: " + ALLOWED + "/",
                "Origin: " + FOREIGN)) {
            assertRejected(data, READ, FOREIGN, headers("Host: page.example", disguise));
        }
    }

    @Test
    void rejectsNamesThatResembleTrustedOnes() {
        for (String host : List.of(
                "127.0.0.1.page.example", "localhost.page.example", "notlocalhost", "example.org", "p.example.org")) {
            assertRejected(data, READ, "http://" + host, headers(BROWSER, "Host: " + host));
        }
    }

    @Test
    void programsMaySendAnyHost() {
        for (String program : List.of(
                "User-Agent: curl/7.88.1",
                "User-Agent: python-requests/2.32.3|Accept-Encoding: gzip, deflate",
                "User-Agent: Mozilla/5.0 (Windows NT 10.0) PowerShell/7.4.0|Accept-Encoding: gzip, deflate, br",
                "User-Agent: node|Accept-Language: *|Sec-Fetch-Mode: cors|Accept-Encoding: gzip, deflate",
                "User-Agent: Deno/2.0.0|Accept-Language: *|Accept-Encoding: gzip,br")) {
            String[] headers = headers("Host: gramme.internal", program);
            assertThat(data.expect(200, READ, headers).header(RESOURCE_POLICY)).isNull();
            data.expect(200, CLEAR, headers);
            admin.expect(200, "GET /v1/admin/config", headers);
        }
    }

    @Test
    void theConsoleWorksUnderNamesThatCannotBeRebound() {
        for (String host : List.of(
                "10.1.2.3:7071",
                "[::1]:7071",
                "[::1]",
                "localhost",
                "n1.localhost:7071",
                "kv1.example.org:7071",
                "app.example.org:7071")) {
            admin.expect(200, "GET /ui/", headers(BROWSER, "Host: " + host));
            admin.expect(200, CLEAR, headers(BROWSER, "Host: " + host, "Origin: http://" + host));
        }
    }

    @Test
    void theConsoleWorksBehindAProxyThatTerminatesTls() {
        for (String host : List.of("proxy.example.org", "backend:7071")) {
            String page = BROWSER + "|Sec-Fetch-Site: same-origin|Host: " + host;
            admin.expect(200, READ, headers(page));
            admin.expect(200, CLEAR, headers(page, "Origin: https://proxy.example.org"));
        }
    }

    @Test
    void anAllowedOriginMayUseAnyNameOfTheNode() {
        data.expect(200, CLEAR, headers(BROWSER, "Host: gramme.internal", "Origin: " + ALLOWED));
        data.expect(200, CLEAR, headers(BROWSER, "Sec-Fetch-Site: cross-site", "Origin: " + ALLOWED));
    }

    @Test
    void aForeignPageMayLinkToANodeButNotEmbedIt() {
        String foreign = BROWSER + "|Sec-Fetch-Site: cross-site|Referer: " + ALLOWED + ".page.example/";
        admin.expect(200, "GET /ui/", headers(foreign, "Sec-Fetch-Dest: document"));
        data.expect(403, CLEAR, headers(foreign, "Sec-Fetch-Dest: document", "Origin: null"));
        for (String destination : List.of("script", "image", "iframe", "empty")) {
            data.expect(403, READ, headers(foreign, "Sec-Fetch-Dest: " + destination));
        }
    }

    @Test
    void withoutFetchMetadataTheResponseForbidsEmbedding() {
        Response response = data.expect(200, READ, headers(BROWSER, "Host: 10.1.2.3:7070"));
        assertThat(response.header(RESOURCE_POLICY)).isEqualTo("same-origin");
        assertThat(response.header("X-Frame-Options")).isEqualTo("SAMEORIGIN");
    }

    @Test
    void anAllowedPageMayEmbedValues() {
        Response image =
                data.expect(200, READ, headers(BROWSER, "Sec-Fetch-Site: cross-site", "Referer: " + ALLOWED + "/a"));
        assertThat(image.header(RESOURCE_POLICY)).isEqualTo("cross-origin");
        assertThat(image.header("X-Frame-Options")).isNull();
    }

    @Test
    void aWildcardAllowsEveryPage() {
        SimHttpCluster open = SimHttpCluster.start(1, Map.of("listen.allowedOrigins", "*"));
        SimHttpClient port = new SimHttpClient(open.data(0));
        port.expect(200, CLEAR, headers(BROWSER, "Origin: " + FOREIGN));
        port.expect(200, "GET /v1/ring", headers(BROWSER, "Host: page.example"));
    }

    @Test
    void withAccessTokensOnlyTheTokenCounts() {
        String token = admin.expect(201, "POST /v1/admin/tokens {\"name\":\"me\",\"allow\":[\"admin\"]}")
                .json()
                .path("token")
                .asText();
        String page = BROWSER + "|Host: gramme.internal";
        admin.expect(200, "GET /ui/", headers(page));
        admin.expect(401, READ, headers(page));
        admin.expect(200, READ, headers(page, "Authorization: Bearer " + token));
    }
}
