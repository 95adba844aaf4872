package io.gramme.bench.scale;

import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Index;
import io.gramme.client.IndexStatus;
import io.gramme.client.Items;
import io.gramme.client.Match;
import io.gramme.client.OverloadedException;
import io.gramme.client.Range;
import io.gramme.client.Siblings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/** An {@code lww} bucket with an index, and with the collections that an application would maintain without one. */
final class GrammeIndexedStore implements IndexedStore {
    private static final String INDEX_WORK = "gramme_background_bytes_total{task=\"index\"}";

    final MeasuredCluster cluster;

    private final String bucketName;
    private GrammeClient client;
    private Bucket<String, byte[]> bucket;

    GrammeIndexedStore(MeasuredCluster cluster, String bucketName) {
        this.cluster = cluster;
        this.bucketName = bucketName;
        cluster.createBucket(bucketName, "lww");
        this.client = cluster.longTimeoutClient();
        this.bucket = client.bucket(bucketName, Codec.utf8(), Codec.bytes());
    }

    @Override
    public CompletableFuture<?> load(List<Entry> entries) {
        return inBatch(
                entries,
                (batch, entry) ->
                        batch.put(bucket, entry.key(), entry.value(), Context.none(), cluster.toAllReplicas()));
    }

    /** Adds each key to the collection of its term. */
    CompletableFuture<?> loadCollections(List<Entry> entries) {
        return inBatch(
                entries,
                (batch, entry) -> batch.put(
                        collection(entry.term()), entry.key(), new byte[0], Context.none(), cluster.toAllReplicas()));
    }

    private Items<String, byte[]> collection(String term) {
        return client.bucket(MeasuredCluster.BUCKET, Codec.utf8(), Codec.bytes())
                .items(term, Codec.utf8());
    }

    private <T, R> CompletableFuture<List<R>> inBatch(List<T> inputs, BiFunction<Batch, T, CompletableFuture<R>> add) {
        Batch batch = client.batch();
        List<CompletableFuture<R>> results =
                inputs.stream().map(input -> add.apply(batch, input)).toList();
        return batch.send()
                .thenCompose(sent -> CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }

    @Override
    public CompletableFuture<?> put(Entry entry) {
        return bucket.async().put(entry.key(), entry.value(), Context.none());
    }

    CompletableFuture<byte[]> get(String key) {
        return bucket.async().getAll(key).thenApply(GrammeIndexedStore::valueOrEmpty);
    }

    private static byte[] valueOrEmpty(Siblings<byte[]> found) {
        return found.isEmpty() ? new byte[0] : found.all().get(0).value();
    }

    @Override
    public CompletableFuture<List<Map.Entry<String, byte[]>>> find(String term) {
        List<Map.Entry<String, byte[]>> rows = new ArrayList<>();
        return index().async()
                .forEach(Match.equalTo(term).withLimit(PAGE_ROWS), row -> rows.add(Map.entry(row.key(), row.value())))
                .thenApply(done -> rows);
    }

    /** Reads the keys in a term's collection, and then their values in one batch. */
    CompletableFuture<List<Map.Entry<String, byte[]>>> findInCollection(String term) {
        return collection(term)
                .async()
                .sortKeys(Range.all().withLimit(PAGE_ROWS))
                .thenCompose(page -> inBatch(
                        page.keys(),
                        (batch, key) ->
                                batch.get(bucket, key).thenApply(found -> Map.entry(key, valueOrEmpty(found)))));
    }

    private Index<String, byte[]> index() {
        return bucket.index("by-term");
    }

    @Override
    public void createIndex() {
        index().create("/term");
    }

    @Override
    public boolean isIndexBuilt() {
        try {
            IndexStatus status = index().status();
            return status.ready() && status.pendingNodes().isEmpty();
        } catch (OverloadedException e) {
            // The measured load has filled the client's queue, which its own failures report.
            return false;
        }
    }

    @Override
    public void dropIndex() throws InterruptedException {
        index().drop();
        long before;
        do {
            before = indexWorkBytes();
            TimeUnit.SECONDS.sleep(1);
        } while (indexWorkBytes() != before);
    }

    private long indexWorkBytes() {
        return cluster.nodes.nodes().stream()
                .mapToLong(node -> cluster.metric(node, INDEX_WORK))
                .sum();
    }

    @Override
    public void settle() throws InterruptedException {
        cluster.awaitIdle();
    }

    /** A client that stayed open would mark the nodes as down, and avoid them for a while afterwards. */
    @Override
    public void disconnect() {
        client.close();
    }

    @Override
    public void reconnect() {
        cluster.nodes.awaitReady();
        client = cluster.longTimeoutClient();
        bucket = client.bucket(bucketName, Codec.utf8(), Codec.bytes());
    }
}
