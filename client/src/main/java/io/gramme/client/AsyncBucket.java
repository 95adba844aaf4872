package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.json.Json;
import io.gramme.ring.Key;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous, typed access to one bucket. Immutable and thread-safe.
 *
 * <p>A failed request completes its future with a {@link GrammeException}, which dependent stages receive as the cause
 * of a {@link java.util.concurrent.CompletionException}. Codecs encode on the calling thread. All other application
 * code (decoding, resolvers, update functions, listeners and dependent stages) runs on the
 * {@linkplain GrammeClient.Builder#executor callback executor}, where it may block. No argument may be {@code null}.
 *
 * @param <K> the key type; an encoded key must be 1 to 1024 bytes long
 * @param <V> the value type
 */
public final class AsyncBucket<K, V> {
    static final String NULL_OPTIONS = "options are null: use defaults()";
    static final String NULL_QUERY = "the query is null: use KeyQuery.all() to select every key";

    private final CallExecutor calls;
    private final Scope scope;
    private final Codec<K> keyCodec;
    private final Codec<V> values;
    private final Policy<V> policy;

    /**
     * The namespace of the keys. {@link AsyncItems} delegates to an instance whose keys are the sort keys of one
     * collection, so items and plain keys share all code for requests on a single value.
     *
     * @param collection {@code null} for the plain keys of the bucket
     */
    record Scope(byte[] bucket, @Nullable Key collection) {}

    /** The resolver for siblings and the session that reads must be consistent with; both are optional. */
    record Policy<V>(
            @Nullable Resolver<V> resolver, @Nullable Session session) {
        List<Context> requiredContexts(Key key) {
            return session == null ? List.of() : session.requiredContexts(key);
        }

        void onRead(Key key, List<Context> required, Context returned) {
            if (session != null) {
                session.onResponse(key, required, returned);
            }
        }

        /** @param sentToken the context that the write replaced, if any */
        void onWritten(Key key, @Nullable String sentToken, Context returned) {
            if (session != null && !returned.isNone()) {
                session.onResponse(key, sentToken == null ? List.of() : List.of(new Context(sentToken)), returned);
            }
        }
    }

    AsyncBucket(CallExecutor calls, Scope scope, Codec<K> keyCodec, Codec<V> values, Policy<V> policy) {
        this.calls = calls;
        this.scope = scope;
        this.keyCodec = keyCodec;
        this.values = values;
        this.policy = policy;
    }

    AsyncBucket<K, V> with(Policy<V> other) {
        return new AsyncBucket<>(calls, scope, keyCodec, values, other);
    }

    /** Returns a view of this bucket that runs codecs, resolvers and callbacks on the given executor. */
    AsyncBucket<K, V> on(Executor executor) {
        return new AsyncBucket<>(calls.on(executor), scope, keyCodec, values, policy);
    }

    /** Returns an executor that runs the callbacks of one synchronous call on the current thread. */
    CallerThread newCallerThread() {
        return new CallerThread(calls.requests().wire());
    }

    Policy<V> policy() {
        return policy;
    }

    CallExecutor callExecutor() {
        return calls;
    }

    /** Returns the collection with the given key; see {@link Bucket#items}. */
    public <S> AsyncItems<S, V> items(K key, Codec<S> sortCodec) {
        requireNonNull(sortCodec, "the codec of the sort keys is null");
        Key collection = Key.of(scope.bucket, fullKey(key).name().clone());
        Scope itemScope = new Scope(scope.bucket, collection);
        return new AsyncItems<>(new AsyncBucket<>(calls, itemScope, sortCodec, values, policy), collection, sortCodec);
    }

    /** Returns the secondary index with the given name; see {@link Bucket#index}. */
    public AsyncIndex<K, V> index(String name) {
        return new AsyncIndex<>(requireWholeBucket(), name);
    }

    /** Lists the secondary indexes of this bucket. */
    public CompletableFuture<List<IndexStatus>> indexes() {
        return AsyncIndex.list(requireWholeBucket());
    }

    private AsyncBucket<K, V> requireWholeBucket() {
        if (scope.collection != null) {
            throw new IllegalStateException("an index covers a whole bucket, not one collection; omit items(...)");
        }
        return this;
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public CompletableFuture<Optional<Versioned<V>>> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /**
     * Reads the value of a key. If the key has siblings, the bucket's resolver merges them; without a resolver, the
     * future fails with {@link SiblingsException}. The resolved value is not written back: the next put with the
     * returned context replaces the siblings.
     *
     * @return the value and its causal context, or empty if the key has no value
     */
    public CompletableFuture<Optional<Versioned<V>>> get(K key, ReadOptions options) {
        return read(key, options, (siblings, response) -> resolve(siblings));
    }

    /** Calls {@link #getAll(Object, ReadOptions)} with the bucket's default settings. */
    public CompletableFuture<Siblings<V>> getAll(K key) {
        return getAll(key, ReadOptions.defaults());
    }

    /**
     * Reads all siblings of a key without resolving them. If the key has no value, the result is empty and carries the
     * context of the tombstone, if there is one.
     */
    public CompletableFuture<Siblings<V>> getAll(K key, ReadOptions options) {
        return read(key, options, (siblings, response) -> siblings);
    }

    <T> CompletableFuture<T> read(K key, ReadOptions options, BiFunction<Siblings<V>, FinalResponse, T> mapper) {
        Key fullKey = fullKey(key);
        List<Context> required = policy.requiredContexts(fullKey);
        Function<List<Context>, CompletableFuture<T>> send = contexts -> {
            Call call = call(fullKey)
                    .header("Accept", "*/*")
                    .header("Gramme-Read-After", contexts.isEmpty() ? null : Session.headerOf(contexts))
                    .options(requireNonNull(options, NULL_OPTIONS))
                    .get();
            return calls.send("get", scope.bucket, call, response -> {
                Siblings<V> siblings = ValueDecoder.siblings(response, values);
                policy.onRead(fullKey, required, siblings.context());
                return mapper.apply(siblings, response);
            });
        };
        if (required.size() <= 1) {
            return send.apply(required);
        }
        // A node of release 0.4.0 or older accepts only one context.
        return send.apply(required)
                .exceptionallyCompose(failure -> Bucket.cause(failure) instanceof InvalidRequestException invalid
                                && invalid.failure().type().equals("invalid-context")
                        ? send.apply(required.subList(required.size() - 1, required.size()))
                        : CompletableFuture.failedFuture(Bucket.cause(failure)));
    }

    /** Calls {@link #put(Object, Object, Context, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> put(K key, V value, Context context) {
        return put(key, value, context, WriteOptions.defaults());
    }

    /**
     * Writes a value, replacing exactly the versions that the context covers. A write with {@link Context#none()}
     * replaces nothing and becomes a sibling of any existing value.
     *
     * @param context the causal context from an earlier read or write of this key
     */
    public CompletableFuture<WriteResult> put(K key, V value, Context context, WriteOptions options) {
        Key fullKey = fullKey(key);
        requireNonNull(context, "the context is null: use Context.none() if the key has no value to replace");
        KvCall call = call(fullKey).context("Gramme-Context", context);
        return write("put", fullKey, put(call, value, options));
    }

    /** Calls {@link #create(Object, Object, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> create(K key, V value) {
        return create(key, value, WriteOptions.defaults());
    }

    /**
     * Writes a value only if the key has none; otherwise the future fails with {@link PreconditionFailedException}.
     *
     * <p>The first available owner of the key checks all creates one at a time, so exactly one of several concurrent
     * creates succeeds while the nodes agree on that owner. Several may succeed, leaving their values as siblings, if:
     *
     * <ul>
     *   <li>the network is partitioned, or the nodes disagree about whether that owner is available;
     *   <li>that owner fails, is overloaded, has a full disk, or takes more than half of the request timeout;
     *   <li>the key's partition is moving to other owners;
     *   <li>the read quorum misses an earlier create, because R + W does not exceed N or a fallback stored it; or
     *   <li>a node runs release 0.3.0 or older.
     * </ul>
     *
     * <p>Do not use it as a lock, or where two winners would do harm: use {@link Locks} or a {@link StrongBucket}.
     */
    public CompletableFuture<WriteResult> create(K key, V value, WriteOptions options) {
        Key fullKey = fullKey(key);
        return write("create", fullKey, put(call(fullKey).header("If-None-Match", "*"), value, options));
    }

    private Call put(KvCall call, V value, WriteOptions options) {
        byte[] body = encodeValue(value);
        return call.options(requireNonNull(options, NULL_OPTIONS), newRequestId())
                .put(body, values.contentType(), options);
    }

    /** Calls {@link #delete(Object, Context, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> delete(K key, Context context) {
        return delete(key, context, WriteOptions.defaults());
    }

    /**
     * Deletes exactly the versions that the context covers. A concurrently written value survives.
     *
     * @throws IllegalArgumentException if the context is {@link Context#none()}, which covers no version
     */
    public CompletableFuture<WriteResult> delete(K key, Context context, WriteOptions options) {
        Key fullKey = fullKey(key);
        KvCall call = call(fullKey).context("Gramme-Context", requireDeleteContext(context));
        return write(
                "delete",
                fullKey,
                call.options(requireNonNull(options, NULL_OPTIONS), newRequestId())
                        .delete());
    }

    /**
     * Deletes whatever the key holds, and succeeds if that is nothing. No concurrent write that needs the key to exist
     * brings it back, so use this for a logout.
     */
    public CompletableFuture<WriteResult> delete(K key) {
        return deleteAll(key, WriteOptions.defaults());
    }

    CompletableFuture<WriteResult> deleteAll(K key, WriteOptions options) {
        Key fullKey = fullKey(key);
        KvCall call = call(fullKey).options(requireNonNull(options, NULL_OPTIONS), newRequestId());
        return write("delete", fullKey, call.parameter("force", true).delete());
    }

    /** Checks that the context of a delete covers at least one version, and returns it. */
    static Context requireDeleteContext(Context context) {
        if (requireNonNull(context, "the context is null: pass the context returned by a read of the key")
                .isNone()) {
            throw new IllegalArgumentException("a delete needs the context returned by a read of the key");
        }
        return context;
    }

    CompletableFuture<WriteResult> write(String operation, Key key, Call call) {
        return calls.send(operation, scope.bucket, call, response -> {
            WriteResult written = ValueDecoder.writeResult(response);
            policy.onWritten(key, call.headers().get("Gramme-Context"), written.context());
            return written;
        });
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, WriteOptions.defaults());
    }

    /**
     * Performs a read-modify-write: reads the key, resolves its siblings, applies {@code change} and writes the result
     * if the key is unchanged. Otherwise it starts again after a random pause, so that a concurrent update is not
     * overwritten. After 100 tries or 30 seconds, it fails with the outcome {@code NONE}. The request timeout applies
     * separately to each read and each write. One client's updates of a key take turns, because all but one of those
     * that run together would have to start again.
     *
     * <p>During a failure, concurrent updates may become siblings. An update also becomes a sibling if it cannot start
     * again, because an attempt of its write got no response. In a last-writer-wins bucket, such an update fails with
     * {@link PreconditionFailedException} instead. For a counter that stays exact through failures, use
     * {@link Counters}.
     *
     * <p>The update keeps the parts of the stored value that {@code change} cannot see: its metadata, the JSON fields
     * that the class of a {@linkplain Codec#json(Class) JSON codec} lacks, and its expiry time, unless the options set
     * a TTL. A bucket's default TTL restarts, as with every write. The content type is that of the codec.
     *
     * <p>In a merge bucket, the update works like {@link Documents#update(Object, Supplier, UnaryOperator,
     * WriteOptions)}: it writes only the changed fields, and starts again if the document has changed. Below feature
     * level 5, it may write the whole document.
     *
     * @param initial supplies the value to change if the key has none
     * @param change computes the new value; may be called more than once and must not return {@code null}
     * @param options the options of the writes; must not have a request id or a condition, because the tries differ
     * @return the value that was written
     */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        return new BucketUpdate<>(this, key, initial, change, options).start();
    }

    /** Lists one page of plain keys. An empty page is not necessarily the last: check {@link KeyPage#next()}. */
    public CompletableFuture<KeyPage<K>> keys(KeyQuery query) {
        return fetchPage(query, page -> page);
    }

    private CompletableFuture<KeyPage<K>> fetchPage(KeyQuery query, UnaryOperator<KeyPage<K>> mapper) {
        return list(query, "", response -> mapper.apply(ValueDecoder.keys(response, this::decodeKey)));
    }

    /** Like {@link #keys}, but also lists the items of each collection whose key matches. Needs release 0.4.0. */
    public CompletableFuture<KeyPage<ListedKey<K>>> keysAndItems(KeyQuery query) {
        Function<Json, ListedKey<K>> entryDecoder =
                entry -> new ListedKey<>(decodeKey(entry), ValueDecoder.sortKey(entry));
        return list(query, "&items=true", response -> ValueDecoder.keys(response, entryDecoder));
    }

    private K decodeKey(Json entry) {
        return keyCodec.decode(ValueDecoder.key(entry), "");
    }

    private <T> CompletableFuture<T> list(KeyQuery query, String parameters, Function<FinalResponse, T> decoder) {
        String queryString = requireNonNull(query, NULL_QUERY).queryString() + parameters;
        Call call = calls.jsonCall("GET", "/v1/kv/" + Paths.encodeBytes(scope.bucket), queryString, null);
        return calls.send("keys", scope.bucket, call, decoder);
    }

    /**
     * Passes every key that matches the query to an action. The next page is requested once the action has processed
     * all keys of the current page.
     *
     * @param action called on the callback executor, one key at a time; if it throws, the listing fails
     * @return a future that completes after the last key, or fails with {@link UnavailableException} if a page would
     *     omit keys
     */
    public CompletableFuture<Void> forEachKey(KeyQuery query, Consumer<? super K> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        forEachKey(query, action, done);
        return done;
    }

    private void forEachKey(KeyQuery query, Consumer<? super K> action, CompletableFuture<Void> done) {
        UnaryOperator<KeyPage<K>> deliver = page -> {
            page.keys().forEach(action);
            return page;
        };
        fetchPage(query, deliver).whenComplete((page, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (page.next().isPresent()) {
                forEachKey(query.from(page.next().get()), action, done);
            } else {
                done.complete(null);
            }
        });
    }

    /** Calls {@link #clear(KeySelection, Consumer)} without progress reports. */
    public CompletableFuture<Cleared> clear(KeySelection selection) {
        return clear(selection, progress -> {});
    }

    /**
     * Deletes the selected plain keys, and the items of all collections whose key is selected. The bucket's settings
     * stay. Needs read and write permission.
     *
     * <p>Clearing is not atomic. It proceeds in steps, each with its own request timeout, and deletes only the versions
     * that a step has read, so a concurrent write may survive. A step that fails with a retryable error is tried three
     * times. After a failure, whatever its {@link Outcome}, the earlier steps remain in effect: call this method again,
     * with the same selection and, optionally, {@linkplain KeySelection#withCursor with} the last reported cursor.
     * Cancelling the future stops the clear after the current step.
     *
     * @param onProgress called on the callback executor after each step; if it throws, the clear stops and fails
     */
    public CompletableFuture<Cleared> clear(KeySelection selection, Consumer<? super Cleared> onProgress) {
        return stepRunner(selection).clear(onProgress);
    }

    /** Calls {@link #count(KeySelection, Consumer)} without progress reports. */
    public CompletableFuture<Count> count(KeySelection selection) {
        return count(selection, progress -> {});
    }

    /**
     * Counts the selected plain keys, and the items of all collections whose key is selected.
     * The count is read at quorum, in steps like a {@linkplain #clear(KeySelection, Consumer) clear}. It is not a
     * snapshot, and takes time in proportion to the result.
     *
     * @param onProgress called on the callback executor after each step, with the totals so far
     */
    public CompletableFuture<Count> count(KeySelection selection, Consumer<? super Count> onProgress) {
        return stepRunner(selection).count(onProgress);
    }

    private StepRunner stepRunner(KeySelection selection) {
        requireNonNull(selection, "the selection is null: use KeySelection.all() to select every key");
        return new StepRunner(calls, scope.bucket, null, selection.queryString(), selection.cursor());
    }

    /**
     * Watches a key. The listener receives the current siblings, which are empty if the key has no value, and is then
     * called after each change. Rapid changes may be coalesced, but the latest state is always delivered. Siblings are
     * not resolved.
     *
     * <p>A watch that fails, for example because its access token has expired, logs a warning and keeps trying. Use
     * {@link #watch(Object, Consumer, Consumer)} or {@link Watch#failure()} to react to that.
     *
     * @param listener called on the callback executor; the next change is not delivered until it returns
     * @return a handle that stops the watch when closed; closing the client also stops it
     */
    public Watch watch(K key, Consumer<Siblings<V>> listener) {
        return watch(key, listener, failure -> {});
    }

    /**
     * Like {@link #watch(Object, Consumer)}, but also reports when the listener may be missing changes.
     *
     * @param onFailure called on the callback executor: with a {@link GrammeException} when a node rejects the watch or
     *     no node has served it for the request timeout, once until the watch recovers or the cause changes; and with
     *     the exception of a codec or listener that throws
     */
    public Watch watch(K key, Consumer<Siblings<V>> listener, Consumer<? super RuntimeException> onFailure) {
        requireNonNull(listener, "the listener is null");
        requireNonNull(onFailure, "onFailure is null");
        Key fullKey = fullKey(key);
        return new Watch(
                        calls,
                        fullKey,
                        Paths.ofValue(fullKey),
                        response -> listener.accept(ValueDecoder.siblings(response, values)),
                        onFailure)
                .start();
    }

    /** Calls {@link #changes(From, ChangeOptions)} with the default options. */
    public Flow.Publisher<ChangePage<K, V>> changes(From from) {
        return changes(from, ChangeOptions.defaults());
    }

    /**
     * Returns a publisher that opens a {@linkplain Changes change feed} for each subscriber, which it calls on the
     * callback executor. The first page marks the start of the feed. {@code onError} receives the exceptions that
     * {@link Bucket#changes(From, ChangeOptions)} and {@link Changes} throw. A subscriber that throws is cancelled.
     */
    public Flow.Publisher<ChangePage<K, V>> changes(From from, ChangeOptions options) {
        return FeedSubscription.publisher(this, from, options);
    }

    Optional<Versioned<V>> resolve(Siblings<V> siblings) {
        return ValueDecoder.resolve(siblings, policy.resolver());
    }

    KvCall call(Key key) {
        return new KvCall(calls.requests().settings().commonHeaders(), key);
    }

    long nowNanos() {
        return calls.requests().wire().nanos();
    }

    String newRequestId() {
        return calls.requests().wire().newId();
    }

    byte[] name() {
        return scope.bucket;
    }

    Codec<K> keys() {
        return keyCodec;
    }

    Codec<V> values() {
        return values;
    }

    byte[] encodeValue(V value) {
        return values.encode(requireNonNull(value, "the value is null: to remove the stored value, delete the key"));
    }

    Key fullKey(K key) {
        Key collection = scope.collection;
        return collection == null
                ? Key.of(scope.bucket, encodeKey(requireNonNull(key, "the key is null"), keyCodec))
                : AsyncItems.itemKey(collection, encodeKey(requireNonNull(key, "the sort key is null"), keyCodec));
    }

    static <T> byte[] encodeKey(T key, Codec<T> codec) {
        return codec instanceof StructuredCodec<T> structured ? structured.encodeKey(key) : codec.encode(key);
    }
}
