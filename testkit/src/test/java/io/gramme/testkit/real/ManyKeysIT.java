package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.KeyQuery;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.client.WriteResult;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The SDK's batches and listings, on real nodes. */
@WithGramme
class ManyKeysIT {
    private static final int KEYS = 150;

    private static Bucket<String, String> bucket(GrammeClient gramme, String name) {
        return gramme.bucket(name, Codec.utf8(), Codec.utf8());
    }

    @Test
    void aBatchLargerThanOneRequestIsWrittenAndRead(RealCluster cluster) {
        Duration timeout = Duration.ofMinutes(1);
        try (GrammeClient gramme = cluster.clientBuilder()
                .requestTimeout(timeout)
                .attemptTimeout(timeout)
                .build()) {
            Bucket<String, String> bucket = bucket(gramme, "large-batch");
            String value = "x".repeat(20_000);
            Batch writes = gramme.batch();
            Batch reads = gramme.batch();
            List<CompletableFuture<Siblings<String>>> results = new ArrayList<>();
            for (int i = 0; i < 1000; i++) {
                writes.put(bucket, "k" + i, value, Context.none());
                results.add(reads.get(bucket, "k" + i));
            }
            writes.send().join();
            reads.send().join();
            results.forEach(future ->
                    assertThat(future.join().all()).extracting(Sibling::value).containsExactly(value));
        }
    }

    @Test
    void batchReadsAndPagedListingsReturnBatchedWrites(GrammeClient gramme) {
        Bucket<String, String> bucket = bucket(gramme, "batched");
        Set<String> expected = new TreeSet<>();
        Batch writes = gramme.batch();
        List<CompletableFuture<WriteResult>> written = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            String key = (i % 3 == 0 ? "a/" : "b/") + i;
            written.add(writes.put(bucket, key, "v" + i, Context.none()));
            expected.add(key);
        }
        writes.send().join();
        written.forEach(future -> assertThat(future.join().durable()).isGreaterThanOrEqualTo(2));

        Batch reads = gramme.batch();
        CompletableFuture<Siblings<String>> first = reads.get(bucket, "a/0");
        CompletableFuture<Siblings<String>> absent = reads.get(bucket, "c");
        CompletableFuture<WriteResult> deleted =
                reads.delete(bucket, "b/1", written.get(1).join().context());
        reads.send().join();
        assertThat(first.join().all()).extracting(Sibling::value).containsExactly("v0");
        assertThat(absent.join().isEmpty()).isTrue();
        assertThat(deleted.join().durable()).isGreaterThanOrEqualTo(2);

        expected.remove("b/1");
        assertThat(bucket.allKeys(KeyQuery.all().withLimit(40))).containsExactlyInAnyOrderElementsOf(expected);
        expected.removeIf(key -> !key.startsWith("a/"));
        assertThat(bucket.allKeys(KeyQuery.all().withPrefix("a/"))).containsExactlyInAnyOrderElementsOf(expected);
    }
}
