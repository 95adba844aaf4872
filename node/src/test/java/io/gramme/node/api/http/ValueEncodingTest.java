package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code encoding=base64} on every route whose JSON carries values. */
class ValueEncodingTest {
    private static final String VALUE = "{\"n\": 1.0}\n";
    private static final String ENCODED =
            "\"base64\":\"" + Base64.getEncoder().encodeToString(VALUE.getBytes(UTF_8)) + '"';
    private static final String[] JSON = {"Content-Type", "application/json"};

    private final SimHttpCluster cluster = SimHttpCluster.start(1).withStrongKeys();
    private final SimHttpClient client = new SimHttpClient(cluster.data(0));

    @BeforeEach
    void storeValues() {
        for (String path : List.of("kv/b/k", "kv/b/k", "kv/b/l", "items/b/c/1", "items/b/c/2", "strong/b/s")) {
            client.expect(204, "PUT /v1/" + path + " " + VALUE, JSON);
        }
        new FindFixture(cluster, 1).create("n", "/n");
    }

    private static void assertEncoded(String request, Response response) {
        assertThat(response.text()).as(request).contains(ENCODED).doesNotContain("\"value\":", "valueBase64");
    }

    @Test
    void everyValueInJsonHasOnlyItsExactBytes() {
        for (String request : List.of(
                "GET /v1/kv/b/k?%s",
                "GET /v1/kv/b?values=true&%s",
                "GET /v1/strong/b?values=true&%s",
                "GET /v1/items/b/c?%s",
                "GET /v1/find/b/n?%s",
                "GET /v1/changes/b?from=start&follow=false&%s",
                "POST /v1/batch?%s [{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"l\"}]",
                "PUT /v1/kv/b/k?returnbody=true&%s " + VALUE)) {
            assertThat(client.send(request.formatted("encoding=auto"), JSON).text())
                    .as(request)
                    .contains("\"value\":");
            assertEncoded(request, client.send(request.formatted("encoding=base64"), JSON));
            client.expectRejected(400, "invalid-parameter", request.formatted("encoding=hex"), JSON);
        }
        for (String path : List.of("kv/b/l", "items/b/c/1", "strong/b/s")) {
            String request = "GET /v1/" + path + "?encoding=base64";
            assertEncoded(request, client.send(request, "Accept", "application/vnd.gramme.siblings+json"));
            assertThat(client.expect(200, request).text()).isEqualTo(VALUE);
        }
        String stream = "GET /v1/kv/b?values=true&encoding=base64";
        assertEncoded(stream, client.send(stream, "Accept", "application/x-ndjson"));
    }

    @Test
    void theLinkToTheNextPageKeepsTheEncoding() {
        for (String path : List.of("kv/b", "items/b/c", "find/b/n")) {
            String link = client.expect(200, "GET /v1/" + path + "?values=true&limit=1&encoding=base64")
                    .header("Link");

            assertEncoded(link, client.expect(200, "GET " + link.substring(1, link.indexOf('>'))));
        }
    }
}
