package io.gramme.conformance;

import static io.gramme.conformance.JavaCodecs.BYTES;
import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Change;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.Count;
import io.gramme.client.Documents;
import io.gramme.client.Failure;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Index;
import io.gramme.client.Items;
import io.gramme.client.KeyQuery;
import io.gramme.client.KeySelection;
import io.gramme.client.Lease;
import io.gramme.client.Match;
import io.gramme.client.Patch;
import io.gramme.client.PatchBuilder;
import io.gramme.client.Range;
import io.gramme.client.Session;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import io.gramme.client.StrongValue;
import io.gramme.client.Versioned;
import io.gramme.client.WriteOptions;
import io.gramme.client.WriteResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Maps the operations of the drivers' protocol to the public API of one client. Thread-safe. */
final class JavaCalls {
    private static final List<String> TRANSPORT_TYPES = List.of("no-answer", "client-timeout", "bad-answer");

    private final GrammeClient client;
    private final Session session;
    private final Map<String, Lease> leases = new ConcurrentHashMap<>();
    private final Map<String, Callable<Object>> iterators = new ConcurrentHashMap<>();

    JavaCalls(GrammeClient client) {
        this.client = client;
        this.session = client.session();
    }

    void close() {
        client.close();
    }

    interface Operation {
        @Nullable
        Object run();
    }

    /** Returns the response to a call, without its id. */
    static ObjectNode respond(Operation operation) {
        try {
            return Messages.object().set("ok", Messages.JSON.valueToTree(operation.run()));
        } catch (RuntimeException e) {
            Throwable cause = e instanceof CompletionException && e.getCause() != null ? e.getCause() : e;
            return Messages.object().set("error", describe(cause));
        }
    }

    private static ObjectNode describe(Throwable thrown) {
        ObjectNode error = Messages.object().put("message", thrown.toString());
        if (thrown instanceof GrammeException exception) {
            Failure failure = exception.failure();
            return error.put("type", TRANSPORT_TYPES.contains(failure.type()) ? "transport" : failure.type())
                    .put("outcome", exception.outcome().name().toLowerCase(Locale.ROOT));
        }
        if (thrown instanceof CancellationException) {
            return error.put("type", "cancelled");
        }
        boolean isRejected = thrown instanceof IllegalArgumentException || thrown instanceof IllegalStateException;
        return error.put("type", isRejected ? "argument" : "unexpected");
    }

    @Nullable
    Object execute(JsonNode call, CompletableFuture<Boolean> cancellation) {
        String op = text(call, "op");
        return switch (op.split("\\.", 2)[0]) {
            case "get" ->
                await(bucket(call).async().get(text(call, "key")), cancellation)
                        .map(Versioned::value)
                        .orElse(null);
            case "item" -> item(op, call);
            case "json" -> json(op, call);
            case "doc" -> document(op, call);
            case "index" -> index(op, call);
            case "strong" -> strong(op, call);
            case "lock" -> lock(op, call, cancellation);
            default -> plain(op, call);
        };
    }

    private static <T> T await(CompletableFuture<T> result, CompletableFuture<Boolean> cancellation) {
        cancellation.thenRun(() -> result.cancel(true));
        return result.join();
    }

    private Bucket<String, String> bucket(JsonNode call) {
        Bucket<String, String> bucket = client.bucket(text(call, "bucket"), Codec.utf8(), BYTES);
        if (call.has("resolve")) {
            bucket = bucket.withResolver(values -> values.stream().sorted().collect(Collectors.joining("+")));
        }
        return call.has("session") ? bucket.in(session) : bucket;
    }

    private @Nullable Object plain(String op, JsonNode call) {
        Bucket<String, String> bucket = bucket(call);
        String key = text(call, "key");
        String prefix = text(call, "prefix");
        return switch (op) {
            case "siblings" -> describe(bucket.getAll(key));
            case "put" -> describe(bucket.put(key, text(call, "value"), context(call), writeOptions(call)));
            case "delete" -> nothing(bucket.delete(key, context(call)));
            case "update" -> bucket.update(key, () -> "", value -> value + text(call, "append"));
            case "keys" ->
                client.bucket(text(call, "bucket"), Codec.bytes(), BYTES)
                        .allKeys(KeyQuery.all().withPrefix(prefix).withLimit(pageSize(call)))
                        .map(JavaCodecs::name)
                        .toList();
            case "count" -> {
                Count count = bucket.count(selection(prefix));
                yield Map.of("keys", count.keys(), "items", count.items());
            }
            case "clear" -> bucket.clear(selection(prefix)).deleted();
            case "batch" -> batch(bucket, call.path("operations"), client.batch());
            case "watch" -> {
                BlockingQueue<Object> states = new LinkedBlockingQueue<>();
                bucket.watch(key, siblings -> states.add(values(siblings)));
                yield nothing(iterators.put(text(call, "handle"), states::take));
            }
            case "feed" -> nothing(iterators.put(text(call, "handle"), feed(bucket, call)));
            case "next" -> next(text(call, "handle"));
            default -> throw new UnsupportedOperationException(op);
        };
    }

    private static KeySelection selection(String prefix) {
        return prefix.isEmpty() ? KeySelection.all() : KeySelection.prefix(prefix);
    }

    private Object next(String handle) {
        try {
            return requireNonNull(iterators.get(handle)).call();
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    private static Callable<Object> feed(Bucket<String, String> bucket, JsonNode call) {
        From start = text(call, "from").equals("start") ? From.start() : From.now();
        ChangeOptions options = ChangeOptions.defaults().withHeartbeat(millis(call, "heartbeatMillis"));
        AtomicReference<Iterator<ChangePage<String, String>>> pages = new AtomicReference<>();
        return () -> {
            if (pages.get() == null) {
                pages.set(bucket.changes(
                                call.has("cursor") ? From.cursor(text(call, "cursor")) : start,
                                call.has("prefix") ? options.withPrefix(text(call, "prefix")) : options)
                        .iterator());
            }
            ChangePage<String, String> page = requireNonNull(pages.get()).next();
            List<ObjectNode> changes =
                    page.changes().stream().map(JavaCalls::describe).toList();
            return Map.of("changes", changes, "cursor", page.cursor(), "synced", page.synced());
        };
    }

    private static List<ObjectNode> batch(Bucket<String, String> bucket, JsonNode operations, Batch batch) {
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (JsonNode operation : operations) {
            String key = text(operation, "key");
            results.add(
                    switch (text(operation, "op")) {
                        case "siblings" -> batch.get(bucket, key).thenApply(JavaCalls::describe);
                        case "put" ->
                            batch.put(bucket, key, text(operation, "value"), context(operation))
                                    .thenApply(JavaCalls::describe);
                        default -> batch.delete(bucket, key, context(operation)).thenApply(JavaCalls::nothing);
                    });
        }
        batch.send();
        return results.stream().map(result -> respond(result::join)).toList();
    }

    private @Nullable Object item(String op, JsonNode call) {
        Items<String, String> items = bucket(call).items(text(call, "key"), Codec.utf8());
        String sort = text(call, "sort");
        Range range = Range.all().withLimit(pageSize(call));
        range = call.has("from") ? range.from(text(call, "from")) : range;
        range = call.has("to") ? range.to(text(call, "to")) : range;
        return switch (op) {
            case "item.siblings" -> describe(items.getAll(sort));
            case "item.put" -> describe(items.put(sort, text(call, "value"), context(call)));
            case "item.delete" -> nothing(items.delete(sort, context(call)));
            case "item.range" ->
                bucket(call).items(text(call, "key"), Codec.bytes()).stream(
                                call.has("reverse") ? range.reversed() : range)
                        .map(item -> Map.of("sort", JavaCodecs.name(item.sort()), "values", values(item.siblings())))
                        .toList();
            default -> throw new UnsupportedOperationException(op);
        };
    }

    private Bucket<String, JsonNode> jsonBucket(JsonNode call) {
        return client.bucket(text(call, "bucket"), Codec.utf8(), Codec.json(JsonNode.class));
    }

    private @Nullable Object json(String op, JsonNode call) {
        Bucket<String, JsonNode> bucket = jsonBucket(call);
        String key = text(call, "key");
        return switch (op) {
            case "json.get" -> bucket.get(key).map(Versioned::value).orElse(null);
            case "json.update" -> nothing(bucket.update(key, Messages::object, value -> withFields(value, call)));
            default -> throw new UnsupportedOperationException(op);
        };
    }

    private static JsonNode withFields(JsonNode value, JsonNode call) {
        return ((ObjectNode) value).deepCopy().setAll((ObjectNode) call.path("fields"));
    }

    private @Nullable Object document(String op, JsonNode call) {
        Documents<String, JsonNode> documents = client.documents(text(call, "bucket"));
        String key = text(call, "key");
        return switch (op) {
            case "doc.get" -> documents.get(key).map(Versioned::value).orElse(null);
            case "doc.put" -> nothing(documents.put(key, call.path("value")));
            case "doc.patch" -> nothing(documents.patch(key, patch(call)));
            case "doc.update" -> nothing(documents.update(key, Messages::object, value -> withFields(value, call)));
            case "doc.delete" -> nothing(documents.delete(key));
            default -> throw new UnsupportedOperationException(op);
        };
    }

    private static Patch patch(JsonNode call) {
        PatchBuilder patch = Patch.builder();
        call.path("inc").forEachEntry((path, amount) -> patch.inc(path, amount.asLong()));
        call.path("set").forEachEntry(patch::set);
        call.path("add").forEachEntry((path, elements) -> patch.addAll(path, list(elements)));
        call.path("remove").forEachEntry((path, elements) -> patch.removeAll(path, list(elements)));
        call.path("unset").forEach(path -> patch.unset(path.asText()));
        return patch;
    }

    private @Nullable Object index(String op, JsonNode call) {
        Index<String, JsonNode> index = jsonBucket(call).index(text(call, "index"));
        return switch (op) {
            case "index.create" -> {
                index.create(
                        call.path("fields").valueStream().map(JsonNode::asText).toArray(String[]::new));
                yield nothing(index.awaitReady(Duration.ofMinutes(1)));
            }
            case "index.find" -> {
                Match match = Match.equalTo(list(call.path("equal")).toArray()).withLimit(pageSize(call));
                match = call.has("from") ? match.from(scalar(call.path("from"))) : match;
                match = call.has("to") ? match.to(scalar(call.path("to"))) : match;
                yield index.stream(match)
                        .map(row -> Map.of("key", row.key(), "term", row.term(), "value", row.value()))
                        .toList();
            }
            case "index.drop" -> nothing(index.drop());
            default -> throw new UnsupportedOperationException(op);
        };
    }

    private @Nullable Object strong(String op, JsonNode call) {
        StrongBucket<String, String> bucket = client.strongBucket(text(call, "bucket"), Codec.utf8(), BYTES);
        String key = text(call, "key");
        String value = text(call, "value");
        StrongOptions options = StrongOptions.defaults();
        options = call.has("fence") ? options.withFence(call.path("fence").asLong()) : options;
        options = call.has("ifMatch") ? options.ifMatch(text(call, "ifMatch")) : options;
        return switch (op) {
            case "strong.get" -> bucket.get(key).map(JavaCalls::describe).orElse(null);
            case "strong.put" -> describe(bucket.put(key, value, options));
            case "strong.create" -> describe(bucket.create(key, value));
            case "strong.add" -> bucket.add(key, call.path("amount").asLong());
            case "strong.update" -> bucket.update(key, () -> "", old -> old + text(call, "append"));
            case "strong.delete" -> {
                bucket.delete(key);
                yield null;
            }
            default -> throw new UnsupportedOperationException(op);
        };
    }

    private @Nullable Object lock(String op, JsonNode call, CompletableFuture<Boolean> cancellation) {
        String handle = text(call, "handle");
        if (op.equals("lock.acquire")) {
            Lease lease = await(
                    client.locks(text(call, "bucket"))
                            .async()
                            .acquire(text(call, "key"), millis(call, "ttlMillis"), millis(call, "waitMillis")),
                    cancellation);
            leases.put(handle, lease);
            return Map.of("token", lease.token());
        }
        Lease lease = requireNonNull(leases.get(handle));
        return switch (op) {
            case "lock.valid" -> lease.isValid();
            case "lock.lost" -> {
                CompletableFuture<Boolean> lost = new CompletableFuture<>();
                lease.onLost(() -> lost.complete(true));
                yield nothing(lost.join());
            }
            case "lock.release" -> nothing(await(lease.release(), cancellation));
            default -> throw new UnsupportedOperationException(op);
        };
    }

    private static Object describe(Siblings<String> siblings) {
        return Map.of("values", values(siblings), "context", siblings.context().token());
    }

    private static Object describe(WriteResult result) {
        return Map.of("context", result.context().token());
    }

    private static Object describe(StrongValue<String> value) {
        return Map.of("value", value.value(), "version", value.version(), "etag", value.etag());
    }

    private static ObjectNode describe(Change<String, String> change) {
        return Messages.object()
                .put("key", change.key())
                .put("sort", change.sort(Codec.utf8()).orElse(null))
                .putPOJO("values", change.isDeleted() ? List.of() : values(change.siblings()));
    }

    private static List<String> values(Siblings<String> siblings) {
        return siblings.all().stream().map(Sibling::value).toList();
    }

    private static @Nullable Object nothing(@Nullable Object ignored) {
        return null;
    }

    private static Context context(JsonNode call) {
        return call.has("context") ? new Context(text(call, "context")) : Context.none();
    }

    private static WriteOptions writeOptions(JsonNode call) {
        WriteOptions defaults = WriteOptions.defaults();
        return call.has("ttlMillis") ? defaults.withTtl(millis(call, "ttlMillis")) : defaults;
    }

    private static List<Object> list(JsonNode array) {
        return array.valueStream().map(JavaCalls::scalar).toList();
    }

    private static Object scalar(JsonNode value) {
        return Messages.JSON.convertValue(value, Object.class);
    }

    private static int pageSize(JsonNode call) {
        return call.path("pageSize").asInt(100);
    }

    private static Duration millis(JsonNode call, String name) {
        return Duration.ofMillis(call.path(name).asLong());
    }

    private static String text(JsonNode call, String name) {
        return call.path(name).asText();
    }
}
