package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the SDK's documents, counters and sets on real nodes. */
@WithGramme
class DocumentsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String BUCKET = "sdk documents/..";
    private static final WriteOptions DEFAULTS = WriteOptions.defaults();

    private final AtomicBoolean dropNextResponse = new AtomicBoolean();
    private final LossyWire wire = new LossyWire(
            request -> List.of("PATCH", "POST").contains(request.method()) && dropNextResponse.getAndSet(false));

    @AutoClose
    private final GrammeClient client;

    record Post(String title, long views, List<String> tags) {}

    DocumentsIT(RealCluster cluster) {
        cluster.enableDocuments(BUCKET);
        client = cluster.clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build(wire);
    }

    @Test
    void patchesWhoseResponsesAreLostCountOnce() {
        Counters<String> counters = client.counters(BUCKET);
        for (int i = 0; i < 4; i++) {
            dropNextResponse.set(true);
            counters.add("lost", 1);
            counters.add("lost", 10);

            Batch batch = client.batch();
            CompletableFuture<?> both =
                    CompletableFuture.allOf(batch.add(counters, "lost", 100), batch.add(counters, "lost", 100));
            dropNextResponse.set(true);
            batch.send().join();
            both.join();
        }
        assertThat(wire.lostResponses()).isEqualTo(8);
        assertThat(counters.get("lost", ReadOptions.defaults().withR(3))).isEqualTo(844);
    }

    @Test
    void aFullBatchAndConcurrentIncrementsOfOneKeyAllCount() {
        Counters<String> counters = client.counters(BUCKET);
        Batch batch = client.batch();
        List<CompletableFuture<?>> increments = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            increments.add(i < 200 ? counters.async().add("hot", 1) : batch.add(counters, "hot", 1));
        }
        batch.send();
        increments.forEach(CompletableFuture::join);
        assertThat(counters.get("hot")).isEqualTo(1000);
        counters.delete("hot");
        assertThat(counters.get("hot")).isZero();
    }

    @Test
    void setsKeepAnyTextAndDisappearWithTheirLastElement() {
        Sets<String, String> sets = client.sets(BUCKET).items("sets", Codec.utf8());
        List<String> unusualElements = List.of("", "a/b~", "\"\\\n\u0000", "🍏", "<b>%41");
        sets.addAll("s", List.of());
        sets.remove("s", "absent");
        assertThat(sets.get("s")).isEmpty();
        sets.addAll("s", unusualElements);
        assertThat(sets.get("s")).containsExactlyInAnyOrderElementsOf(unusualElements);
        sets.removeAll("s", unusualElements);
        assertThat(sets.get("s")).isEmpty();
    }

    @Test
    void aDocumentCanBeReplacedPatchedAndDeleted() {
        Documents<String, Post> posts = client.documents(BUCKET, Post.class).in(client.session());
        posts.put("post", new Post("Old", 7, List.of("x")));
        posts.put("post", new Post("Hi", 5, List.of("a")));

        Patch patch = Patch.inc("/views", 1).add("/tags", "b").inc(Patch.path("🍏/~"), 1);
        assertThat(posts.patchAndGet("post", patch).orElseThrow().value())
                .isEqualTo(new Post("Hi", 6, List.of("a", "b")));
        Batch batch = client.batch();
        CompletableFuture<Optional<Versioned<JsonNode>>> tree = batch.get(client.documents(BUCKET), "post");
        batch.send();
        assertThat(tree.join().orElseThrow().value().path("🍏/~").asInt()).isEqualTo(1);

        Context readContext = posts.get("post").orElseThrow().context();
        posts.patch("post", Patch.add("/tags", "c"));
        posts.delete("post", readContext, DEFAULTS);
        assertThat(posts.get("post").orElseThrow().value())
                .as("later changes survive")
                .isEqualTo(new Post(null, 0, List.of("c")));
        posts.delete("post");
        assertThat(posts.get("post")).isEmpty();
    }

    @Test
    void rejectedPatchesChangeNothingAndNameTheCause() {
        Documents<String, JsonNode> documents = client.documents(BUCKET);
        documents.patch("strict", Patch.set("/title", "Hi").inc("/n", 1));
        Context readContext = documents.get("strict").orElseThrow().context();
        documents.patch("strict", Patch.inc("/n", 1));

        assertThatThrownBy(() -> documents.patch("strict", Patch.inc("/n", 1).inc("/title", 1)))
                .isInstanceOf(WrongTypeException.class)
                .hasMessageContaining("/title");
        assertThatThrownBy(() -> documents.patch("strict", Patch.inc("/n", 1L << 59)))
                .isInstanceOf(CounterOverflowException.class);
        assertThatThrownBy(() -> documents.patch("strict", Patch.unset("/n"), readContext, DEFAULTS))
                .isInstanceOf(ConflictException.class);
        assertThatThrownBy(() -> client.counters("sdk-no-documents").add("k", 1))
                .isInstanceOf(WrongTypeException.class)
                .hasMessageContaining("merge");
        assertThat(documents.get("strict").orElseThrow().value()).hasToString("{\"n\":2,\"title\":\"Hi\"}");
    }

    @Test
    void aPathChangesOnlyItsOwnField() {
        Documents<String, Post> posts = client.documents(BUCKET, Post.class);
        posts.create("paths", new Post("a", 0, null));
        posts.patch("paths", Patch.add("/tags", "x").unset("/address/zip"));

        for (Patch patch : List.of(Patch.set("/tags/0", "Y"), Patch.unset("/tags/0"), Patch.unset("/title/en"))) {
            assertThatThrownBy(() -> posts.patch("paths", patch)).isInstanceOf(WrongTypeException.class);
        }
        assertThat(client.documents(BUCKET).get("paths").orElseThrow().value())
                .hasToString("{\"tags\":[\"x\"],\"title\":\"a\",\"views\":0}");

        posts.delete("paths");
        posts.patch("paths", Patch.unset("/title"));
        assertThatThrownBy(() -> posts.patch("paths", Patch.inc("/views", 1), DEFAULTS.ifExists()))
                .isInstanceOf(PreconditionFailedException.class);
        assertThat(posts.get("paths")).isEmpty();
    }

    @Test
    void anUpdateKeepsAConcurrentChangeAndAppliesOnceIfItsResponseIsLost() {
        Documents<String, Post> posts = client.documents(BUCKET, Post.class);
        posts.create("updated", new Post("old", 0, List.of("x")));
        AtomicBoolean isFirstTry = new AtomicBoolean(true);

        posts.updateIfExists(
                "updated",
                post -> {
                    if (isFirstTry.getAndSet(false)) {
                        posts.patch("updated", Patch.set("/title", "NEW"));
                    } else {
                        dropNextResponse.set(true);
                    }
                    return new Post(post.title, post.views + 1, null);
                },
                DEFAULTS.withTtl(Duration.ofHours(1)).renewingTtl());

        Versioned<Post> stored = posts.get("updated").orElseThrow();
        assertThat(stored.value()).isEqualTo(new Post("NEW", 1, null));
        assertThat(stored.expires()).isNotNull();
        assertThat(wire.lostResponses()).isEqualTo(1);
    }
}
