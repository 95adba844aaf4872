import com.fasterxml.jackson.core.type.TypeReference;
import io.gramme.client.Bucket;
import io.gramme.client.ClientListener;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.Versioned;
import io.gramme.client.WriteOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A program of the time of release 0.2.0, with what that release brought to the SDK. It ends or throws. */
public final class Program {
    private static final WriteOptions HOUR = WriteOptions.defaults().withTtl(Duration.ofHours(1));

    private Program() {}

    public static void main(String[] endpoints) throws Exception {
        Path settings = Files.createTempFile("gramme", ".properties");
        Files.writeString(
                settings,
                "endpoints = " + String.join(", ", endpoints) + "\nrequest-timeout = 30s\nattempt-timeout=10s\n"
                        + "gramme.max-attempts=5\nmax-in-flight-per-node=64\nmax-pending=1000\nhedging=false\n");
        Set<String> ended = ConcurrentHashMap.newKeySet();
        ExecutorService threads = Executors.newSingleThreadExecutor(work -> new Thread(work, "a program's own"));
        try (GrammeClient gramme = GrammeClient.builder()
                .load(settings)
                .executor(threads)
                .listener(new ClientListener() {
                    @Override
                    public void onRequest(String operation, String result, Duration elapsed) {
                        ended.add(operation + " " + result);
                    }
                })
                .build()) {
            values(gramme.bucket("later-program", Codec.utf8(), Codec.json(new TypeReference<>() {})));
            // A callback on a completed future runs on the caller's thread, so the executor waits until it is attached.
            CompletableFuture<Void> attached = new CompletableFuture<>();
            threads.execute(attached::join);
            CompletableFuture<String> callback = gramme.bucket("later-program", Codec.utf8(), Codec.utf8())
                    .async()
                    .getAll("nothing")
                    .thenApply(nothing -> Thread.currentThread().getName());
            attached.complete(null);
            String thread = callback.get();
            check(thread.equals("a program's own"), "a callback on " + thread);
        } finally {
            threads.shutdown();
            Files.delete(settings);
        }
        check(
                ended.containsAll(Set.of("create ok", "create precondition-failed", "get ok", "put ok")),
                ended.toString());
    }

    private static void values(Bucket<String, List<Integer>> bucket) {
        bucket.create("a", List.of(1, 2), HOUR);
        try {
            bucket.create("a", List.of(), HOUR);
            check(false, "a second creation");
        } catch (PreconditionFailedException expected) {
            // As it should be.
        }
        Versioned<List<Integer>> read = bucket.get("a").orElseThrow();
        Instant expires = read.expires();
        check(read.value().equals(List.of(1, 2)) && expires != null && expires.isAfter(Instant.now()), read.toString());
        check(bucket.update("a", List::of, value -> List.of(value.size()), HOUR).equals(List.of(2)), "an update");
        bucket.put("b", List.of(3), Context.none());
        check(bucket.get("b").orElseThrow().expires() == null, "a value that stays");
    }

    private static void check(boolean good, String what) {
        if (!good) {
            throw new IllegalStateException("unlike at the release: " + what);
        }
    }
}
