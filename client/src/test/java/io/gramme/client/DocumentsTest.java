package io.gramme.client;

import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.ScriptedCluster.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The requests of documents, counters and sets, and how their responses are decoded. */
class DocumentsTest {
    private static final ScriptedResult WRITTEN = ScriptedResult.response(1, 204, Map.of("gramme-context", "c1"), "");
    private static final ScriptedResult NOT_FOUND = ScriptedResult.response(1, 404, Map.of(), "");

    record Post(String title, long views) {}

    private static String body(ScriptedCluster cluster, int requestIndex) {
        return new String(cluster.request(requestIndex).body(), StandardCharsets.UTF_8);
    }

    @Test
    void anIncrementIsOneRequestThatReturnsTheCount() {
        ScriptedCluster cluster = ScriptedCluster.blocking(ok("-7"), WRITTEN, NOT_FOUND);
        Counters<String> hits = cluster.client.counters("hits");

        assertThat(hits.add("a/b", -2, WriteOptions.defaults().withW(3).withTtl(Duration.ofSeconds(1))))
                .isEqualTo(-7);
        assertThat(hits.items("k", Codec.utf8()).add("s", 1))
                .as("deleted meanwhile")
                .isZero();
        assertThat(hits.get("none")).isZero();

        assertThat(cluster.requests())
                .containsExactly(
                        "PATCH /v1/kv/hits/a%2Fb?w=3&ttl=1000ms", "PATCH /v1/items/hits/k/s", "GET /v1/kv/hits/none");
        assertThat(body(cluster, 0)).isEqualTo("{\"inc\":{\"\":-2}}");
        assertThat(cluster.request(0).headers())
                .containsOnlyKeys("Content-Type", "Prefer", "Gramme-Sequence")
                .containsEntry("Content-Type", "application/vnd.gramme.patch+json");
    }

    @Test
    void setsEncodeAndDecodeTheirElementType() {
        ScriptedCluster cluster = ScriptedCluster.blocking(WRITTEN, WRITTEN, ok("[3,1,3]"), NOT_FOUND);
        Sets<String, Long> ids = cluster.client.sets("ids", Codec.utf8(), Long.class);

        ids.addAll("k", List.of(1L, 2L));
        ids.remove("k", 2L);

        assertThat(List.of(body(cluster, 0), body(cluster, 1)))
                .containsExactly("{\"add\":{\"\":[1,2]}}", "{\"remove\":{\"\":[2]}}");
        assertThat(ids.get("k")).containsExactly(3L, 1L);
        assertThat(ids.get("none")).isEmpty();
        assertThatThrownBy(() -> ids.add("k", null)).hasMessage("an element is null");
    }

    @Test
    void readingAnotherKindOfValueNamesTheKey() {
        ScriptedCluster cluster = ScriptedCluster.blocking(ok("1.5"), ok("{}"), ok("not JSON"));
        assertThatThrownBy(() -> cluster.client.counters("b").get("k"))
                .isInstanceOf(WrongTypeException.class)
                .hasMessageContaining("/v1/kv/b/k is not a counter");
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> cluster.client.sets("b").get("k"))
                    .isInstanceOf(WrongTypeException.class)
                    .hasMessageContaining("is not a set");
        }
    }

    @Test
    void mapsDocumentsToTheApplicationsClassOrToATree() {
        ScriptedCluster cluster = ScriptedCluster.blocking(
                ok("{\"other\":1,\"title\":\"Hi\",\"views\":2}"), WRITTEN, ok("{\"price\":1.10}"));
        Documents<String, Post> posts = cluster.client.documents("posts", Post.class);

        assertThat(posts.patchAndGet("42", Patch.inc("/views", 1)).orElseThrow().value())
                .isEqualTo(new Post("Hi", 2));
        assertThat(posts.patchAndGet("42", Patch.remove("", "last"))).isEmpty();
        assertThat(cluster.client.documents("posts").get("43").orElseThrow().value())
                .hasToString("{\"price\":1.10}");
    }

    @Test
    void onlyADeleteWithoutAContextIsForced() {
        ScriptedCluster cluster = ScriptedCluster.blocking(WRITTEN, WRITTEN, WRITTEN);
        Documents<String, Post> posts = cluster.client.documents("posts", Post.class);

        posts.delete("1");
        posts.delete("2", new Context("seen"), WriteOptions.defaults());
        posts.patch("3", Patch.unset("/title"), new Context("seen"), WriteOptions.defaults());

        assertThat(cluster.requests())
                .containsExactly("DELETE /v1/kv/posts/1?force=true", "DELETE /v1/kv/posts/2", "PATCH /v1/kv/posts/3");
        assertThat(cluster.request(0).headers()).containsOnlyKeys("Idempotency-Key");
        assertThat(cluster.request(1).headers()).containsEntry("Gramme-Context", "seen");
        assertThat(cluster.request(2).headers()).containsEntry("Gramme-Context", "seen");
    }

    @Test
    void aSessionReadsItsOwnIncrements() {
        ScriptedCluster cluster =
                ScriptedCluster.blocking(ScriptedResult.response(1, 200, Map.of("gramme-context", "c1"), "1"), ok("1"));
        Counters<String> hits = cluster.client.counters("hits").in(cluster.client.session());
        hits.add("home", 1);
        hits.get("home");
        assertThat(cluster.request(1).headers()).containsEntry("Gramme-Read-After", "c1");
    }

    @Test
    void eachRejectionHasItsOwnException() {
        Map<ScriptedResult, Class<?>> expected = new LinkedHashMap<>();
        expected.put(problem(409, "wrong-type"), WrongTypeException.class);
        expected.put(problem(409, "counter-overflow"), CounterOverflowException.class);
        expected.put(problem(409, "document-too-large"), DocumentTooLargeException.class);
        expected.put(problem(409, "conflict"), ConflictException.class);
        expected.put(problem(409, "older-members"), InvalidRequestException.class);
        expected.put(problem(400, "invalid-patch"), InvalidRequestException.class);
        expected.forEach((response, type) -> assertThatThrownBy(() ->
                        ScriptedCluster.blocking(response).client.counters("b").add("k", 1))
                .isExactlyInstanceOf(type));
    }

    @Test
    void anOlderNodeIsReportedWithTheRemedy() {
        ScriptedCluster cluster = ScriptedCluster.blocking(problem(405, "method-not-allowed"));
        assertThatThrownBy(() -> cluster.client.counters("b").add("k", 1))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("need release 0.4.0");
    }

    @Test
    void collectionsCannotBeNested() {
        Counters<String> items = new ScriptedCluster().client.counters("b").items("k", Codec.utf8());
        assertThatThrownBy(() -> items.items("s", Codec.utf8())).isInstanceOf(IllegalStateException.class);
    }
}
