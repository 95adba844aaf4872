package io.gramme.examples.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.Bucket;
import io.gramme.client.ChangeOptions;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.TransportException;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the search index of the guide to change feeds against real nodes. */
@WithGramme
@Timeout(300)
class IndexerIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @AutoClose
    private final GrammeClient client;

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path directory;

    IndexerIT(RealCluster cluster) {
        client = connect(cluster);
    }

    private static GrammeClient connect(RealCluster cluster) {
        return cluster.clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
    }

    private static Bucket<String, Article> articles(GrammeClient client, String bucket) {
        return client.bucket(bucket, Codec.utf8(), Codec.json(Article.class));
    }

    private static List<String> search(ArticleIndex index, String query) {
        try {
            return index.search(query, 100).stream()
                    .map(key -> new String(key, UTF_8))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Opens the index, catches up, and searches it, like one run of a program. */
    private List<String> catchUpAndSearch(Bucket<String, Article> articles, String query) throws IOException {
        try (ArticleIndex index = new ArticleIndex(directory)) {
            new Indexer(articles, index).run(ChangeOptions.defaults().withFollow(false));
            return search(index, query);
        }
    }

    @Test
    void aRestartedIndexerContinuesFromItsLastCommit() throws IOException {
        Bucket<String, Article> articles = articles(client, "articles");
        Bucket<String, String> raw = client.bucket("articles", Codec.utf8(), Codec.utf8());
        Context deleted = articles.put("deleted", new Article("green tea"), Context.none())
                .context();
        Context edited =
                articles.put("edited", new Article("black tea"), Context.none()).context();
        Context broken =
                articles.put("broken", new Article("white tea"), Context.none()).context();
        articles.put("kept", new Article("Mint Tea"), Context.none());
        assertThat(catchUpAndSearch(articles, "tea")).containsExactlyInAnyOrder("deleted", "edited", "broken", "kept");

        articles.delete("deleted", deleted);
        articles.put("edited", new Article("black coffee"), edited);
        raw.put("broken", "not JSON", broken);
        articles.put("siblings", new Article("iced tea"), Context.none());
        articles.put("siblings", new Article("iced coffee"), Context.none());
        articles.items("kept", Codec.utf8()).put("comment", new Article("coffee"), Context.none());

        assertThat(catchUpAndSearch(articles, "tea")).containsExactlyInAnyOrder("kept", "siblings");
        assertThat(catchUpAndSearch(articles, "coffee")).containsExactlyInAnyOrder("edited", "siblings");
    }

    @Test
    void aCursorThatIsTooOldCausesACopyThatDiscardsMissingKeys() throws IOException {
        // A cursor of another cluster gets the same response as one from before a restore.
        try (RealCluster other =
                        RealCluster.builder().nodes(1).withoutStrongKeys().start();
                GrammeClient otherClient = connect(other)) {
            Bucket<String, Article> before = articles(otherClient, "restored");
            before.put("gone", new Article("tea"), Context.none());
            before.put("both", new Article("tea"), Context.none());
            assertThat(catchUpAndSearch(before, "tea")).containsExactlyInAnyOrder("gone", "both");
        }
        Bucket<String, Article> after = articles(client, "restored");
        after.put("both", new Article("tea"), Context.none());
        after.put("new", new Article("tea"), Context.none());

        assertThat(catchUpAndSearch(after, "tea")).containsExactlyInAnyOrder("both", "new");
    }

    @Test
    void twoPartsFollowTheBucketAndShareItsKeys() throws IOException {
        Bucket<String, Article> articles = articles(client, "parts");
        try (ArticleIndex first = new ArticleIndex(directory.resolve("1"));
                ArticleIndex second = new ArticleIndex(directory.resolve("2"))) {
            List<Future<?>> running = List.of(start(articles, first, 1), start(articles, second, 2));
            List<String> keys = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                keys.add("article-" + i);
                articles.put("article-" + i, new Article("tea"), Context.none());
            }
            Await.until("the indexes are incomplete", TIMEOUT, () -> {
                int found = search(first, "tea").size() + search(second, "tea").size();
                return found >= keys.size() ? "" : found + " articles";
            });
            client.close();
            for (Future<?> indexer : running) {
                assertThatThrownBy(indexer::get).hasCauseInstanceOf(TransportException.class);
            }

            assertThat(keys.removeAll(search(first, "tea"))).isTrue();
            assertThat(search(second, "tea")).isNotEmpty().containsExactlyInAnyOrderElementsOf(keys);
        }
    }

    private Future<?> start(Bucket<String, Article> articles, ArticleIndex index, int part) {
        return threads.submit(() -> {
            new Indexer(articles, index).runPart(part, 2);
            return null;
        });
    }
}
