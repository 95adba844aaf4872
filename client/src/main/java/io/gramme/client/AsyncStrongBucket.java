package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.transport.RawAnswer;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Asynchronous, typed access to the strong keys of one bucket. Immutable and thread-safe.
 *
 * <p>Every operation on one key is linearizable, and needs a majority of the key's owners. The client retries a change
 * so that it is applied at most once. If a change fails, {@link GrammeException#outcome()} is {@link Outcome#NONE} if
 * it was not and will never be applied, and {@link Outcome#UNKNOWN} otherwise. To resolve an unknown outcome,
 * {@linkplain #settle settle} the key, or repeat the call with the same {@linkplain StrongOptions#withRequestId request
 * id}. A repeat is safe only if the first call had that id too; the id in the exception is for tracing and is no
 * substitute.
 *
 * <p>Failures, codecs and callbacks behave as in {@link AsyncBucket}. No argument may be {@code null}.
 *
 * @param <K> the key type; an encoded key must be 1 to 1024 bytes long
 * @param <V> the value type
 */
public final class AsyncStrongBucket<K, V> {

    private final CallExecutor calls;
    private final byte[] bucket;
    private final Codec<K> keyCodec;
    private final Codec<V> values;

    AsyncStrongBucket(CallExecutor calls, byte[] bucket, Codec<K> keyCodec, Codec<V> values) {
        this.calls = calls;
        this.bucket = bucket;
        this.keyCodec = keyCodec;
        this.values = values;
    }

    /** Returns a view of this bucket that runs codecs and callbacks on the given executor. */
    AsyncStrongBucket<K, V> on(Executor executor) {
        return new AsyncStrongBucket<>(calls.on(executor), bucket, keyCodec, values);
    }

    CallerThread newCallerThread() {
        return new CallerThread(calls.requests().wire());
    }

    /** Reads the current value of a key; the result is empty if it has none. */
    public CompletableFuture<Optional<StrongValue<V>>> get(K key) {
        return read(fullKey(key), this::parseValue);
    }

    private <T> CompletableFuture<T> read(Key key, Function<FinalResponse, T> decoder) {
        return calls.send(
                "strong-get", bucket, call(key).header("Accept", "*/*").build(Paths.STRONG, "GET"), decoder);
    }

    /**
     * Reads a key and rewrites it unchanged, after which no write that a proposer had already sent to the owners can
     * take effect. After an ordinary read, such a write may still appear. A request that is still on its way to a
     * proposer is not stopped; only repeating it with its request id resolves that too. Needs write permission.
     */
    public CompletableFuture<Optional<StrongValue<V>>> settle(K key) {
        KvCall call = call(fullKey(key)).header("Accept", "*/*").parameter("settle", true);
        return calls.send("strong-settle", bucket, call.build(Paths.STRONG, "GET"), this::parseValue);
    }

    private Optional<StrongValue<V>> parseValue(FinalResponse response) {
        RawAnswer raw = response.raw();
        if (raw.status() != 200) {
            if (response.isNotFound()) {
                return Optional.empty();
            }
            throw response.exception();
        }
        long version = response.version();
        calls.requests().sinceVersions().onSeen(version);
        V value = values.decode(raw.body(), ValueDecoder.header(raw, "content-type"));
        Extras extras = ValueDecoder.expiryExtras(ValueDecoder.header(raw, "gramme-expires"));
        return Optional.of(new StrongValue<>(value, version, ValueDecoder.header(raw, "etag"), extras));
    }

    /** Calls {@link #put(Object, Object, StrongOptions)} with the default options. */
    public CompletableFuture<StrongValue<V>> put(K key, V value) {
        return put(key, value, StrongOptions.defaults());
    }

    /** Writes a value, replacing the current one, and returns it with its version. */
    public CompletableFuture<StrongValue<V>> put(K key, V value, StrongOptions options) {
        return write(
                "strong-put", call(fullKey(key)), value, encodeValue(value), StrongOptions.requireOptions(options));
    }

    /** Calls {@link #create(Object, Object, StrongOptions)} with the default options. */
    public CompletableFuture<StrongValue<V>> create(K key, V value) {
        return create(key, value, StrongOptions.defaults());
    }

    /**
     * Writes a value only if the key has none; otherwise the future fails with {@link PreconditionFailedException}. At
     * most one of several concurrent creates succeeds, whatever fails in the cluster.
     */
    public CompletableFuture<StrongValue<V>> create(K key, V value, StrongOptions options) {
        KvCall call = call(fullKey(key)).header("If-None-Match", "*");
        return write(
                "strong-create",
                call,
                value,
                encodeValue(value),
                StrongOptions.requireOptions(options).requireUnconditional("create"));
    }

    /** Calls {@link #compareAndSet(Object, StrongValue, Object, StrongOptions)} with the default options. */
    public CompletableFuture<StrongValue<V>> compareAndSet(K key, StrongValue<V> read, V value) {
        return compareAndSet(key, read, value, StrongOptions.defaults());
    }

    /**
     * Writes a value only if the key still has the given version; otherwise the future fails with {@link
     * PreconditionFailedException}. Versions are compared, not values, so a change that was undone counts as a change.
     *
     * @param read the result of an earlier read or write of this key
     */
    public CompletableFuture<StrongValue<V>> compareAndSet(K key, StrongValue<V> read, V value, StrongOptions options) {
        return write(
                "strong-compare-and-set", call(fullKey(key)), value, encodeValue(value), withIfMatch(read, options));
    }

    static StrongOptions withIfMatch(StrongValue<?> read, StrongOptions options) {
        requireNonNull(read, "the value that was read is null: use create if the key has no value");
        return StrongOptions.requireOptions(options)
                .requireUnconditional("compareAndSet")
                .ifMatch(read.etag());
    }

    private CompletableFuture<StrongValue<V>> write(
            String operation, KvCall call, V value, byte[] body, StrongOptions options) {
        call.conditions(options).ttl(options.ttl()).header("Content-Type", values.contentType());
        return sendChange(
                operation,
                call.build(Paths.STRONG, "PUT", body),
                options,
                response -> new StrongValue<>(value, response.version(), ValueDecoder.header(response.raw(), "etag")));
    }

    /** Calls {@link #delete(Object, StrongOptions)} with the default options. */
    public CompletableFuture<Void> delete(K key) {
        return delete(key, StrongOptions.defaults());
    }

    /** Deletes a key, which need not exist. With {@link StrongOptions#ifMatch}, deletes only that version. */
    public CompletableFuture<Void> delete(K key, StrongOptions options) {
        Call call = call(fullKey(key))
                .conditions(StrongOptions.requireOptions(options))
                .build(Paths.STRONG, "DELETE");
        return sendChange("strong-delete", call, options, response -> null);
    }

    /** Calls {@link #add(Object, long, StrongOptions)} with the default options. */
    public CompletableFuture<Long> add(K key, long amount) {
        return add(key, amount, StrongOptions.defaults());
    }

    /**
     * Atomically adds to a number and returns the sum. A key without a value counts as 0. The number is stored as
     * {@linkplain Codec#decimal() decimal text}, whatever this bucket's codec. Concurrent adds do not conflict, so this
     * is much faster than {@link #update} on a busy key. If the value is not a 64-bit integer or the sum overflows, the
     * future fails with an {@link InvalidRequestException} of the type {@code not-a-number}.
     *
     * @param amount may be negative
     */
    public CompletableFuture<Long> add(K key, long amount, StrongOptions options) {
        KvCall call = call(fullKey(key))
                .conditions(StrongOptions.requireOptions(options))
                .parameter("add", amount)
                .ttl(options.ttl());
        return sendChange(
                "strong-add",
                call.build(Paths.STRONG, "POST"),
                options,
                response -> Codec.decimal().decode(response.raw().body(), ""));
    }

    private <T> CompletableFuture<T> sendChange(
            String operation, Call call, StrongOptions options, Function<FinalResponse, T> onSuccess) {
        StrongChange change = new StrongChange(calls.requests(), requireNonNull(call.key()), options.requestId());
        return calls.send(
                operation,
                bucket,
                new StrongSender(calls, call, change),
                response -> onSuccess.apply(response.requireSuccess()));
    }

    /** Calls {@link #update(Object, Supplier, UnaryOperator, StrongOptions)} with the default options. */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change) {
        return update(key, initial, change, StrongOptions.defaults());
    }

    /**
     * Performs an atomic read-modify-write: reads the key, applies {@code change}, and writes the result if the key has
     * not changed since. If it has, the update starts again after a random pause of up to 200 ms. After 100 tries, the
     * future fails with {@link PreconditionFailedException}. Any other failure ends the update, so at most one result
     * of {@code change} is ever stored. The request timeout applies separately to each read and each write.
     *
     * <p>Like {@link AsyncBucket#update}, it keeps the value's metadata, its expiry time, and the JSON fields that the
     * codec's class lacks.
     *
     * @param initial supplies the value to change if the key has none
     * @param change computes the new value; may be called more than once, and may throw to abandon the update
     * @param options may have a TTL and a fencing token, but no condition or request id
     * @return the value that was written
     */
    public CompletableFuture<V> update(K key, Supplier<V> initial, UnaryOperator<V> change, StrongOptions options) {
        if (StrongOptions.requireOptions(options).requireUnconditional("update").requestId() != null) {
            throw new IllegalArgumentException(
                    "an update takes no request id, because each try is a different change: use compareAndSet");
        }
        requireNonNull(initial, "initial is null");
        requireNonNull(change, "change is null");
        Update update = new Update(fullKey(key), initial, change, options);
        return UpdateLoop.run(
                calls,
                update.key,
                update,
                failure -> Bucket.cause(failure) instanceof PreconditionFailedException refusal
                        && refusal.outcome() == Outcome.NONE);
    }

    /** The value of a key at the start of a try, and what its replacement inherits. */
    private record Read<V>(Optional<StrongValue<V>> current, ReplacedVersions replaced) {}

    /** The tries of one update. */
    private final class Update implements UpdateLoop.Try<V> {
        private final RequestDispatcher requests = calls.requests();
        private final Key key;
        private final Supplier<V> initial;
        private final UnaryOperator<V> change;
        private final StrongOptions options;

        Update(Key key, Supplier<V> initial, UnaryOperator<V> change, StrongOptions options) {
            this.key = key;
            this.initial = initial;
            this.change = change;
            this.options = options;
        }

        @Override
        public CompletableFuture<CompletableFuture<V>> start() {
            return read(
                            key,
                            response -> new Read<>(
                                    parseValue(response),
                                    ReplacedVersions.of(
                                            response, requests.wire().nanos())))
                    .thenApply(read -> replace(read).thenApply(StrongValue::value));
        }

        private CompletableFuture<StrongValue<V>> replace(Read<V> read) {
            V newValue = requireNonNull(
                    change.apply(read.current.map(StrongValue::value).orElseGet(initial)),
                    "the change function returned null: to remove the value, delete the key");
            byte[] body = read.replaced.encode(values, newValue);
            KvCall call = call(key);
            read.replaced.metadataHeaders().forEach(call::header);
            Duration remainingTtl = read.replaced.ttlAt(requests.wire().nanos());
            StrongOptions withExpiry =
                    remainingTtl == null || options.ttl() != null ? options : options.withTtl(remainingTtl);
            return read.current.isEmpty()
                    ? write("strong-create", call.header("If-None-Match", "*"), newValue, body, withExpiry)
                    : write(
                            "strong-compare-and-set",
                            call,
                            newValue,
                            body,
                            withIfMatch(read.current.get(), withExpiry));
        }
    }

    /**
     * Lists one page of strong keys, including the names of locks. An empty page is not necessarily the last: check
     * {@link KeyPage#next()}. A list is not linearizable: it may miss a recent change or show one that never takes
     * effect.
     */
    public CompletableFuture<KeyPage<K>> keys(KeyQuery query) {
        String queryString = requireNonNull(query, AsyncBucket.NULL_QUERY).queryString();
        Call call = calls.jsonCall("GET", Paths.STRONG + Paths.encodeBytes(bucket), queryString, null);
        return calls.send(
                "strong-keys",
                bucket,
                call,
                response -> ValueDecoder.keys(response, entry -> keyCodec.decode(ValueDecoder.key(entry), "")));
    }

    /** Calls {@link #watch(Object, Consumer, Consumer)} without a failure listener. */
    public Watch watch(K key, Consumer<Optional<StrongValue<V>>> listener) {
        return watch(key, listener, failure -> {});
    }

    /**
     * Watches a key. The listener receives the current value, which is empty if the key has none, and is then called
     * after each change; see {@link AsyncBucket#watch(Object, Consumer, Consumer)}.
     */
    public Watch watch(
            K key, Consumer<Optional<StrongValue<V>>> listener, Consumer<? super RuntimeException> onFailure) {
        requireNonNull(listener, "the listener is null");
        requireNonNull(onFailure, "onFailure is null");
        Key fullKey = fullKey(key);
        return new Watch(
                        calls,
                        fullKey,
                        Paths.of(Paths.STRONG, fullKey),
                        response -> listener.accept(parseValue(response)),
                        onFailure)
                .start();
    }

    private KvCall call(Key key) {
        return new KvCall(calls.requests().settings().commonHeaders(), key);
    }

    Codec<V> values() {
        return values;
    }

    byte[] encodeValue(V value) {
        return values.encode(requireNonNull(value, "the value is null: to remove the stored value, delete the key"));
    }

    /** Returns the plain key with the same name, which has the same owners. */
    Key fullKey(K key) {
        return Key.of(bucket, AsyncBucket.encodeKey(requireNonNull(key, "the key is null"), keyCodec));
    }
}
