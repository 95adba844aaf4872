package io.gramme.examples.sdk;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.KeyQuery;
import io.gramme.client.Outcome;
import io.gramme.client.Resolver;
import io.gramme.client.Siblings;
import io.gramme.client.Versioned;
import io.gramme.client.Watch;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The source of the snippets in the Java SDK guide. Each snippet is a verbatim excerpt of one method. */
public final class SdkTour {
    private final GrammeClient gramme;
    private final Bucket<String, String> notes;

    public SdkTour(GrammeClient gramme) {
        this.gramme = gramme;
        this.notes = notes(gramme);
    }

    /** Creates a client for a three-machine cluster. */
    public static GrammeClient connect(String token) {
        GrammeClient gramme = GrammeClient.builder()
                .endpoint("https://10.0.0.1:7070")
                .endpoint("https://10.0.0.2:7070")
                .trust(Path.of("ca.crt"))
                .requestTimeout(Duration.ofSeconds(2))
                .token(token)
                .build();
        return gramme;
    }

    /** A complete example: connects, writes a value and returns the value that it reads back. */
    public static String whole(String address) {
        String read;
        try (GrammeClient gramme = GrammeClient.builder().endpoint(address).build()) {
            Bucket<String, String> greetings = gramme.bucket("greetings", Codec.utf8(), Codec.utf8());
            greetings.put("en", "hello", Context.none());
            read = greetings.getAll("en").all().get(0).value();
        }
        return read;
    }

    /** Creates a client from a properties file. Environment variables override the file. */
    public static GrammeClient saved(Path folder) {
        GrammeClient gramme = GrammeClient.builder()
                .load(folder.resolve("gramme.properties"))
                .environment()
                .build();
        return gramme;
    }

    private static Bucket<String, String> notes(GrammeClient gramme) {
        Bucket<String, String> notes = gramme.bucket("notes", Codec.utf8(), Codec.utf8());
        return notes;
    }

    /** Writes a value, reads it, and replaces it using the context of the read. */
    public void readAndWrite() {
        notes.put("alice", "milk", Context.none());
        Versioned<String> read = notes.get("alice").orElseThrow();
        notes.put("alice", read.value() + ", bread", read.context());
    }

    /** Records a score if it is the best so far, merging any siblings first, and returns the best. */
    public long update(long score) {
        Bucket<String, Long> scores =
                gramme.bucket("scores", Codec.utf8(), Codec.decimal()).withResolver(Resolver.merging(Math::max));
        long best = scores.update("alice", () -> 0L, old -> Math.max(old, score));
        return best;
    }

    /** Writes a value with a TTL and returns whether the stored value has an expiry time. */
    public boolean login(String user) {
        notes.put(
                "session-" + user,
                "logged in",
                Context.none(),
                WriteOptions.defaults().withTtl(Duration.ofMinutes(30)));
        Instant end = notes.get("session-" + user).orElseThrow().expires();
        return end != null;
    }

    /** Reads two keys concurrently without blocking a thread. */
    public CompletableFuture<Integer> lengths() {
        AsyncBucket<String, String> async = notes.async();
        CompletableFuture<Integer> both = async.getAll("alice")
                .thenCombine(
                        async.getAll("bob"), (a, b) -> a.all().size() + b.all().size());
        return both;
    }

    /** Passes each key with the prefix "a" to the consumer as it is listed. */
    public CompletableFuture<Void> keys(Consumer<String> show) {
        CompletableFuture<Void> all = notes.async().forEachKey(KeyQuery.all().withPrefix("a"), show);
        return all;
    }

    /** Uses a session to read its own write. */
    public String inSession() {
        Bucket<String, String> mine = notes.in(gramme.session());
        mine.put("bob", "eggs", Context.none());
        String eggs = mine.get("bob").orElseThrow().value();
        return eggs;
    }

    /** Sends two operations in one batch and returns the number of durable copies of the write. */
    public int batch() {
        Batch batch = gramme.batch();
        CompletableFuture<Siblings<String>> alice = batch.get(notes, "alice");
        CompletableFuture<WriteResult> carol = batch.put(notes, "carol", "rice", Context.none());
        batch.send().join();
        return alice.join().isEmpty() ? 0 : carol.join().durable();
    }

    /** Watches a key until the watch is closed. */
    public Watch watch(Consumer<Siblings<String>> show, Consumer<RuntimeException> alert) {
        Watch watch = notes.watch("alice", now -> show.accept(now), failure -> alert.accept(failure));
        return watch;
    }

    /** Uses a request id so that the write is applied once, even if the first attempt's outcome is unknown. */
    public void order(String number, String text) {
        WriteOptions once = WriteOptions.defaults().withRequestId("order-" + number);
        try {
            notes.put(number, text, Context.none(), once);
        } catch (GrammeException failed) {
            if (failed.outcome() == Outcome.NONE && !failed.retryable()) {
                throw failed;
            }
            notes.put(number, text, Context.none(), once);
        }
    }
}
