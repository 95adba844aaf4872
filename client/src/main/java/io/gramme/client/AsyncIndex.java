package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Asynchronous access to one secondary index; see {@link Index}. Futures complete and application code runs as for an
 * {@link AsyncBucket}. Immutable and thread-safe.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class AsyncIndex<K, V> {
    /** How often a wait accepts that the index is unknown, because a new definition may not have reached every node. */
    static final int MAX_UNKNOWN_POLLS = 10;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String NO_SUCH_INDEX = "no-such-index";

    private final AsyncBucket<K, V> bucket;
    private final String name;

    AsyncIndex(AsyncBucket<K, V> bucket, String name) {
        if (requireNonNull(name, "the index name is null").isEmpty()) {
            throw new IllegalArgumentException("the index name is empty");
        }
        this.bucket = bucket;
        this.name = name;
    }

    AsyncIndex<K, V> on(Executor executor) {
        return new AsyncIndex<>(bucket.on(executor), name);
    }

    AsyncBucket<K, V> bucket() {
        return bucket;
    }

    /** See {@link Index#find}. */
    public CompletableFuture<RowPage<K, V>> find(Match match) {
        return fetchPage(match, page -> page);
    }

    private <T> CompletableFuture<T> fetchPage(Match match, Function<RowPage<K, V>, T> mapper) {
        return send(
                "find",
                call("GET", Paths.FIND, requireMatch(match).queryString()),
                response -> mapper.apply(PageDecoder.rows(response, bucket, match.hasValues())));
    }

    /**
     * Passes all matching rows to an action. The next page is requested once the action has processed the current one.
     *
     * @param action called on the callback executor, one row at a time; if it throws, the future fails
     * @return a future that completes after the last row; cancel it to stop early
     */
    public CompletableFuture<Void> forEach(Match match, Consumer<? super Row<K, V>> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        forEach(match, requireNonNull(action, "the action is null"), done);
        return done;
    }

    private void forEach(Match match, Consumer<? super Row<K, V>> action, CompletableFuture<Void> done) {
        fetchPage(match, page -> {
                    page.rows().stream().takeWhile(row -> !done.isDone()).forEach(action);
                    return page.next();
                })
                .whenComplete((next, failure) -> {
                    if (failure != null) {
                        done.completeExceptionally(failure);
                    } else if (next.isPresent() && !done.isDone()) {
                        forEach(match.withCursor(next.get()), action, done);
                    } else {
                        done.complete(null);
                    }
                });
    }

    /** See {@link Index#count}. Cancel the future to stop early. */
    public CompletableFuture<Long> count(Match match) {
        CompletableFuture<Long> total = new CompletableFuture<>();
        count(requireMatch(match).forCounting(), 0, total);
        return total;
    }

    private void count(Match match, long earlierRows, CompletableFuture<Long> total) {
        send("find", call("GET", Paths.FIND, match.queryString()), AsyncIndex::document)
                .whenComplete((page, failure) -> {
                    if (failure != null) {
                        total.completeExceptionally(failure);
                        return;
                    }
                    long rows = earlierRows + page.at("rows").items().size();
                    String next = page.at("next").text("");
                    if (next.isEmpty()) {
                        total.complete(rows);
                    } else if (!total.isDone()) {
                        count(match.withCursor(next), rows, total);
                    }
                });
    }

    /** See {@link Index#create}. */
    public CompletableFuture<IndexStatus> create(String... fields) {
        return define(fields, "");
    }

    /** See {@link Index#createIgnoringCase}. */
    public CompletableFuture<IndexStatus> createIgnoringCase(String... fields) {
        return define(fields, ",\"ignoreCase\":true");
    }

    private CompletableFuture<IndexStatus> define(String[] fields, String furtherMembers) {
        String body = Arrays.stream(fields)
                .map(JsonObject::literalOf)
                .collect(Collectors.joining(",", "{\"fields\":[", "]" + furtherMembers + "}"));
        Call put = call("PUT", Paths.INDEXES, "");
        Map<String, String> headers = new HashMap<>(put.headers());
        headers.put("Content-Type", "application/json");
        return send(
                "index-create",
                new Call("PUT", put.path(), "", headers, body.getBytes(StandardCharsets.UTF_8), null),
                response -> IndexStatus.of(document(response)));
    }

    /** See {@link Index#status}. */
    public CompletableFuture<IndexStatus> status() {
        return send("index-status", call("GET", Paths.INDEXES, ""), response -> IndexStatus.of(document(response)));
    }

    /** See {@link Index#awaitReady}. Cancel the future to stop waiting. */
    public CompletableFuture<IndexStatus> awaitReady(Duration timeout) {
        return awaitReady(timeout, () -> false);
    }

    CompletableFuture<IndexStatus> awaitReady(Duration timeout, BooleanSupplier stop) {
        CompletableFuture<IndexStatus> ready = new CompletableFuture<>();
        poll(ready, stop, bucket.nowNanos() + TimeUnit.NANOSECONDS.convert(timeout), MAX_UNKNOWN_POLLS);
        return ready;
    }

    private void poll(
            CompletableFuture<IndexStatus> ready, BooleanSupplier stop, long deadlineNanos, int unknownPollsLeft) {
        if (ready.isDone()) {
            return;
        }
        status().whenComplete((status, failure) -> {
            if (failure == null && status.ready()) {
                ready.complete(status);
                return;
            }
            Throwable cause = failure == null ? stillBuilding(status) : Bucket.cause(failure);
            boolean isUnknown =
                    cause instanceof GrammeException e && e.failure().type().equals(NO_SUCH_INDEX);
            boolean mayRecover = isUnknown ? unknownPollsLeft > 0 : cause instanceof GrammeException e && e.retryable();
            if (stop.getAsBoolean()) {
                ready.cancel(false);
            } else if (mayRecover && deadlineNanos - bucket.nowNanos() > 0) {
                CallExecutor calls = bucket.callExecutor();
                calls.onUserExecutor(calls.requests().completeAfter(POLL_INTERVAL))
                        .thenRun(() -> poll(ready, stop, deadlineNanos, unknownPollsLeft - (isUnknown ? 1 : 0)));
            } else {
                ready.completeExceptionally(cause);
            }
        });
    }

    private UnavailableException stillBuilding(IndexStatus status) {
        String detail = "the index " + name + " is ready in " + status.readyPartitions() + " of " + status.partitions()
                + " partitions and waits for the nodes " + status.pendingNodes() + "; the build continues";
        return new UnavailableException(Failure.local("index-building", detail, Outcome.NONE, true));
    }

    /** See {@link Index#drop}. */
    public CompletableFuture<Boolean> drop() {
        return send("index-drop", call("DELETE", Paths.INDEXES, ""), response -> {
            if (ErrorMapper.problemType(response.raw()).equals(NO_SUCH_INDEX)) {
                // An earlier attempt whose response was lost may have dropped the index.
                return response.earlierOutcome() != Outcome.NONE;
            }
            response.requireSuccess();
            return true;
        });
    }

    static CompletableFuture<List<IndexStatus>> list(AsyncBucket<?, ?> bucket) {
        CallExecutor calls = bucket.callExecutor();
        Call call = calls.jsonCall("GET", Paths.INDEXES + Paths.encodeBytes(bucket.name()), "", null);
        return calls.send(
                "index-list",
                bucket.name(),
                call,
                response -> document(response).at("indexes").items().stream()
                        .map(IndexStatus::of)
                        .toList());
    }

    /** The call has no key to route by, so the client spreads such calls over all nodes. */
    private Call call(String method, String route, String query) {
        String path = route + Paths.encodeBytes(bucket.name()) + "/" + Paths.encodeText(name);
        return bucket.callExecutor().jsonCall(method, path, query, null);
    }

    private <T> CompletableFuture<T> send(String operation, Call call, Function<FinalResponse, T> decoder) {
        return bucket.callExecutor().send(operation, bucket.name(), call, decoder);
    }

    private static Json document(FinalResponse response) {
        return ValueDecoder.json(response.requireSuccess());
    }

    static Match requireMatch(Match match) {
        return requireNonNull(match, "the match is null: use Match.all() to select every row");
    }
}
