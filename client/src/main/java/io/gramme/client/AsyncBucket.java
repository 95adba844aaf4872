package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.ring.Key;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to one bucket. Immutable and thread-safe.
 *
 * <p>A future fails with a {@link GrammeException}, which what is chained to it finds as the cause of a {@link
 * java.util.concurrent.CompletionException}. Codecs encode on the calling thread; all else that is a user's (decoding,
 * resolvers, changes, listeners and what is chained to a future) runs on the {@linkplain GrammeClient.Builder#executor callback
 * executor}, where it may block. No argument may be {@code null}.
 *
 * @param <K> keys, 1..1024 bytes encoded
 * @param <V> values
 */
public final class AsyncBucket<K, V> {
    private static final int UPDATE_TRIES = 5;
    private static final String NO_OPTIONS = "options are null: use defaults()";

    private final Calls calls;
    private final byte[] name;
    private final Codec<K> keys;
    private final Codec<V> values;
    private final Policy<V> policy;

    /** How siblings become one, and what reads must not fall behind. */
    record Policy<V>(
            @Nullable Resolver<V> resolver, @Nullable Session session) {
        Context seen(Key key) {
            return session == null ? Context.none() : session.seen(key);
        }

        void onSeen(Key key, Context context) {
            if (session != null) {
                session.onSeen(key, context);
            }
        }
    }

    AsyncBucket(Calls calls, byte[] name, Codec<K> keys, Codec<V> values, Policy<V> policy) {
        this.calls = calls;
        this.name = name;
        this.keys = keys;
        this.values = values;
        this.policy = policy;
    }

    AsyncBucket<K, V> with(Policy<V> other) {
        return new AsyncBucket<>(calls, name, keys, values, other);
    }

    /** The same bucket, whose codecs, resolvers and callbacks run elsewhere. */
    AsyncBucket<K, V> on(Executor users) {
        return new AsyncBucket<>(calls.on(users), name, keys, values, policy);
    }

    /** This thread, for one synchronous call. */
    CallerThread caller() {
        return new CallerThread(calls.requests().wire());
    }

    Policy<V> policy() {
        return policy;
    }

    /** As {@link #get(Object, ReadOptions)} with the bucket's settings. */
    public CompletableFuture<Optional<Versioned<V>>> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /**
     * Reads one value; siblings are resolved, or fail with {@link SiblingsException} when the bucket has no resolver. Nothing
     * is written back: the next put with the context replaces what was resolved.
     */
    public CompletableFuture<Optional<Versioned<V>>> get(K key, ReadOptions options) {
        return read(key, options, this::resolved);
    }

    /** As {@link #getAll(Object, ReadOptions)} with the bucket's settings. */
    public CompletableFuture<Siblings<V>> getAll(K key) {
        return getAll(key, ReadOptions.defaults());
    }

    /** Reads every value, never resolved; empty when nothing is stored, with the context of a known deletion. */
    public CompletableFuture<Siblings<V>> getAll(K key, ReadOptions options) {
        return read(key, options, siblings -> siblings);
    }

    private <T> CompletableFuture<T> read(K key, ReadOptions options, Function<Siblings<V>, T> then) {
        Key full = full(key);
        Call call = call(full)
                .header("Accept", "*/*")
                .context("Gramme-Read-After", policy.seen(full))
                .options(requireNonNull(options, NO_OPTIONS))
                .get();
        return calls.ask("get", name, call, answered -> {
            Siblings<V> siblings = Values.siblings(answered, values);
            policy.onSeen(full, siblings.context());
            return then.apply(siblings);
        });
    }

    /** As {@link #put(Object, Object, Context, WriteOptions)} with the bucket's settings. */
    public CompletableFuture<WriteResult> put(K key, V value, Context context) {
        return put(key, value, context, WriteOptions.defaults());
    }

    /** Writes a value in place of exactly what the context covers; {@link Context#none()} stands beside everything. */
    public CompletableFuture<WriteResult> put(K key, V value, Context context, WriteOptions options) {
        Key full = full(key);
        requireNonNull(context, "the context is null: Context.none() is for keys that hold nothing to replace");
        KvCall call = call(full).context("Gramme-Context", context);
        return write("put", full, put(call, value, options));
    }

    /** As {@link #create(Object, Object, WriteOptions)} with the bucket's settings. */
    public CompletableFuture<WriteResult> create(K key, V value) {
        return create(key, value, WriteOptions.defaults());
    }

    /** Writes the first value; fails with {@link PreconditionFailedException} where one is. Not atomic across partitions. */
    public CompletableFuture<WriteResult> create(K key, V value, WriteOptions options) {
        Key full = full(key);
        return write("create", full, put(call(full).header("If-None-Match", "*"), value, options));
    }

    private Call put(KvCall call, V value, WriteOptions options) {
        byte[] body = encoded(value);
        return call.options(requireNonNull(options, NO_OPTIONS), newId()).put(body, values.contentType(), options);
    }

    /** As {@link #delete(Object, Context, WriteOptions)} with the bucket's settings. */
    public CompletableFuture<WriteResult> delete(K key, Context context) {
        return delete(key, context, WriteOptions.defaults());
    }

    /**
     * Deletes exactly what the context covers; a value written meanwhile stays.
     *
     * @throws IllegalArgumentException for {@link Context#none()}: nothing read, nothing to delete
     */
    public CompletableFuture<WriteResult> delete(K key, Context context, WriteOptions options) {
        Key full = full(key);
        KvCall call = call(full).context("Gramme-Context", ofDeleted(context));
        return write(
                "delete",
                full,
                call.options(requireNonNull(options, NO_OPTIONS), newId()).delete());
    }

    /** The context of something to delete. */
    static Context ofDeleted(Context context) {
        if (requireNonNull(context, "the context is null: give that of what was read")
                .isNone()) {
            throw new IllegalArgumentException("a delete needs the context of what it deletes");
        }
        return context;
    }

    private CompletableFuture<WriteResult> write(String operation, Key key, Call call) {
        return calls.ask(operation, name, call, answered -> {
            WriteResult written = Values.written(answered);
            policy.onSeen(key, written.context());
            return written;
        });
    }

    /** As {@link #update(Object, Supplier, UnaryOperator, WriteOptions)} with the bucket's settings. */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, WriteOptions.defaults());
    }

    /**
     * Reads, resolves, changes, and writes with the context. Another writer at the same time leaves siblings, which the next
     * reader resolves: nothing is lost that the resolver keeps. When the server refuses for too many siblings or a
     * conflict, it reads again, five times at most. Each read and each write has the client's whole request timeout.
     *
     * @param initial the value to change when nothing is stored
     * @param options of the writes; without a request id, since each of them may write something else
     * @return the value written
     */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change, WriteOptions options) {
        if (requireNonNull(options, NO_OPTIONS).requestId() != null) {
            throw new IllegalArgumentException("an update takes no request id: it may write more than once");
        }
        requireNonNull(initial, "initial is null");
        requireNonNull(change, "change is null");
        return update(key, siblings -> changed(siblings, initial, change), options, UPDATE_TRIES);
    }

    private CompletableFuture<V> update(
            K key, Function<Siblings<V>, Changed<V>> change, WriteOptions options, int tries) {
        return read(key, ReadOptions.defaults(), change)
                .thenCompose(changed -> put(key, changed.value, changed.context, options)
                        .handle((written, failure) -> {
                            if (failure == null) {
                                return CompletableFuture.completedFuture(changed.value);
                            }
                            boolean again = Bucket.cause(failure) instanceof ConflictException && tries > 1;
                            return again
                                    ? update(key, change, options, tries - 1)
                                    : CompletableFuture.<V>failedFuture(Bucket.cause(failure));
                        })
                        .thenCompose(next -> next));
    }

    /** A value to write, and what it replaces. */
    private record Changed<V>(V value, Context context) {}

    private Changed<V> changed(Siblings<V> siblings, Supplier<V> initial, UnaryOperator<V> change) {
        V before = resolved(siblings).map(Versioned::value).orElseGet(initial);
        V after =
                requireNonNull(change.apply(before), "the change made null of the value: to remove it, delete the key");
        return new Changed<>(after, siblings.context());
    }

    /** Lists keys, a page at a time. A page without keys is none without successor. */
    public CompletableFuture<KeyPage<K>> keys(KeyQuery query) {
        return page(query, page -> page);
    }

    private CompletableFuture<KeyPage<K>> page(KeyQuery query, UnaryOperator<KeyPage<K>> then) {
        Map<String, String> headers = new HashMap<>(common());
        headers.put("Accept", "application/json");
        String text = requireNonNull(query, "the query is null: KeyQuery.all() asks for every key")
                .text();
        Call call = new Call("GET", "/v1/kv/" + Paths.segment(name), text, headers, new byte[0], null);
        return calls.ask("keys", name, call, answered -> then.apply(Values.keys(answered, keys)));
    }

    /**
     * Tells every key that the query asks for, page after page. The next page is asked for when all keys of one are told.
     *
     * @param action hears a key; on the callback executor, one call at a time. What it throws ends the listing
     * @return done after the last key; fails with {@link UnavailableException} when keys are missing from a page
     */
    public CompletableFuture<Void> forEachKey(KeyQuery query, Consumer<? super K> action) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        forEachKey(query, action, done);
        return done;
    }

    private void forEachKey(KeyQuery query, Consumer<? super K> action, CompletableFuture<Void> done) {
        UnaryOperator<KeyPage<K>> tell = page -> {
            page.whole().keys().forEach(action);
            return page;
        };
        page(query, tell).whenComplete((page, failure) -> {
            if (failure != null) {
                done.completeExceptionally(failure);
            } else if (page.next().isPresent()) {
                forEachKey(query.from(page.next().get()), action, done);
            } else {
                done.complete(null);
            }
        });
    }

    /**
     * Follows a key: hears what is stored now, empty for nothing, and then each change. Quick changes may come as one, the
     * last one always comes. Siblings are shown, not resolved.
     *
     * @param listener called on the callback executor, one call at a time; the next change waits for it
     * @return ends the watching when closed; so does the client
     */
    public Watch watch(K key, Consumer<Siblings<V>> listener) {
        requireNonNull(listener, "the listener is null");
        return new Watch(calls, full(key), answered -> listener.accept(Values.siblings(answered, values))).start();
    }

    private Optional<Versioned<V>> resolved(Siblings<V> siblings) {
        if (siblings.isEmpty()) {
            return Optional.empty();
        }
        Resolver<V> resolver = policy.resolver();
        if (siblings.isConflict() && resolver == null) {
            throw new SiblingsException(siblings);
        }
        V value = siblings.isConflict() && resolver != null
                ? resolver.resolve(siblings.all().stream().map(Sibling::value).toList())
                : siblings.all().get(0).value();
        Instant newest = Instant.EPOCH;
        Instant expires = Instant.MAX;
        for (Sibling<V> sibling : siblings.all()) {
            newest = sibling.lastModified().isAfter(newest) ? sibling.lastModified() : newest;
            Instant end = sibling.expires();
            expires = end != null && end.isBefore(expires) ? end : expires;
        }
        Extras extras = Extras.NONE.with(Sibling.EXPIRES, expires.equals(Instant.MAX) ? null : expires);
        return Optional.of(new Versioned<>(value, siblings.context(), siblings.etag(), newest, extras));
    }

    private Map<String, String> common() {
        return calls.requests().settings().commonHeaders();
    }

    private KvCall call(Key key) {
        return new KvCall(common(), key);
    }

    private String newId() {
        return calls.requests().wire().newId();
    }

    Codec<V> values() {
        return values;
    }

    byte[] encoded(V value) {
        return values.encode(requireNonNull(value, "the value is null: to remove what is stored, delete the key"));
    }

    Key full(K key) {
        return Key.of(name, keys.encode(requireNonNull(key, "the key is null")));
    }
}
