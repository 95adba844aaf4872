package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.BucketMessage.SettingsPush;
import io.gramme.node.cluster.transport.BucketMessage.SettingsReply;
import io.gramme.ring.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code siblings=lww} and {@code merge} need consent unless the bucket is known to have no keys. */
class SiblingConsentTest {
    private static final String LWW = " {\"siblings\":\"lww\"}";

    private static void assertAsksForConsent(Response response) {
        assertThat(response.json().path("code").asText()).isEqualTo("consent-required");
        assertThat(response.json().path("detail").asText()).contains("discardSiblings=true");
    }

    @ParameterizedTest
    @CsvSource({"PUT, lww, /v1/kv/b/k", "PATCH, merge, /v1/kv/b/k", "PATCH, lww, /v1/items/b/k/s"})
    void aBucketWithKeysNeedsConsentOnce(String method, String setting, String key) {
        SimHttpClient client = new SimHttpClient(SimHttpCluster.start(3).data(0));
        client.expect(204, "PUT " + key + " 1");
        client.expect(204, "PUT " + key + " 2");
        String body = " {\"siblings\":\"" + setting + "\"}";

        assertAsksForConsent(client.expectRejected(409, "conflict", method + " /v1/buckets/b" + body));
        client.expectRejected(409, "conflict", method + " /v1/buckets/b?discardSiblings=false" + body);
        client.expect(300, "GET " + key);

        client.expect(201, method + " /v1/buckets/b?discardSiblings=true" + body);
        client.expect(200, "GET " + key);
        client.expect(200, method + " /v1/buckets/b" + body);
    }

    @Test
    void aSettingThatDiscardsNothingNeedsNoConsent() {
        SimHttpClient client =
                new SimHttpClient(SimHttpCluster.start(3).withStrongKeys().data(0));
        client.expect(204, "PUT /v1/kv/kept/k v");
        client.expect(204, "PUT /v1/strong/b/k v");
        client.expect(204, "PUT /v1/kv/b/deleted v");
        client.expect(204, "DELETE /v1/kv/b/deleted?force=true");

        client.expect(201, "PUT /v1/buckets/kept {\"siblings\":\"keep\"}");
        client.expect(201, "PUT /v1/buckets/b" + LWW);
    }

    @Test
    void aClusterWithoutCollectionsChecksItsKeysToo() {
        SimHttpClient client = new SimHttpClient(SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(3), 3, Map.of())
                .data(0));
        client.expect(204, "PUT /v1/kv/b/k v");

        client.expectRejected(409, "conflict", "PUT /v1/buckets/b" + LWW);
        client.expect(201, "PUT /v1/buckets/empty" + LWW);
    }

    @Test
    void aBucketThatCannotBeListedIsNotTakenForEmpty() {
        SimHttpCluster cluster = SimHttpCluster.start(4);
        SimHttpClient client = new SimHttpClient(cluster.data(0));
        cluster.nodes().stop(3);
        client.expect(201, "PUT /v1/buckets/early" + LWW);
        cluster.nodes().stop(2);
        cluster.run(Duration.ofSeconds(30));

        assertAsksForConsent(client.expectRejected(503, "not-enough-replicas", "PUT /v1/buckets/b" + LWW));

        client.expect(200, "PUT /v1/buckets/early" + LWW);
        client.expect(201, "PUT /v1/buckets/b?discardSiblings=true" + LWW);
    }

    @Test
    void instancesThatStartTogetherMayEachConfigureAndWrite() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        SimHttpClient first = new SimHttpClient(cluster.data(0));
        cluster.nodes().addLatency(2, Duration.ofMillis(300));

        SimRequest slow =
                cluster.data(2).begin("PATCH", "/v1/buckets/b", Map.of(), LWW.getBytes(StandardCharsets.UTF_8));
        SimRequest fast =
                cluster.data(0).begin("PATCH", "/v1/buckets/b", Map.of(), LWW.getBytes(StandardCharsets.UTF_8));
        cluster.runUntil(
                "the first node has the setting",
                () -> first.send("GET /v1/buckets/b").text().contains("lww"));
        first.expect(204, "PUT /v1/kv/b/k v");
        cluster.runUntil("both have a response", () -> slow.isDone() && fast.isDone());

        assertThat(fast.response().status()).isEqualTo(201);
        assertThat(slow.response().status()).as("%s", slow.response()).isEqualTo(200);
    }

    @Test
    void aNodeThatHasMissedTheSettingFetchesItInsteadOfRefusing() {
        SimHttpCluster cluster = SimHttpCluster.start(3);
        SimHttpClient first = new SimHttpClient(cluster.data(0));
        SimHttpClient late = new SimHttpClient(cluster.data(2));
        AtomicReference<byte[]> outdated = new AtomicReference<>();
        cluster.nodes().intercept((_, message) -> {
            if (message instanceof SettingsPush push) {
                outdated.compareAndSet(null, push.body());
            }
            return message;
        });
        first.expect(201, "PUT /v1/buckets/other {\"w\":2}");
        byte[] body = Objects.requireNonNull(outdated.get());
        cluster.nodes().intercept((_, message) -> switch (message) {
            case SettingsPush _ -> new SettingsPush(body);
            case SettingsReply _ -> new SettingsReply(body);
            default -> message;
        });
        first.expect(201, "PUT /v1/buckets/b" + LWW);
        first.expect(204, "PUT /v1/kv/b/k v");
        assertThat(late.send("GET /v1/buckets/b").text()).doesNotContain("lww");

        cluster.nodes().intercept((_, message) -> message instanceof SettingsPush ? new SettingsPush(body) : message);

        late.expect(200, "PUT /v1/buckets/b" + LWW);
    }
}
