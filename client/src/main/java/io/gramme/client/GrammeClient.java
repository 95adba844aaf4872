package io.gramme.client;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.tls.ClientTls;
import io.gramme.client.transport.NodeAddress;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.SocketWire;
import io.gramme.client.transport.Wire;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.Redaction;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A client for one Gramme cluster. It is thread-safe: create one per process, share it, and close it on shutdown.
 *
 * <p>Codecs, resolvers and callbacks never run on the client's I/O threads. For a synchronous call, they run on the
 * calling thread. For an asynchronous call, decoding, resolvers, update functions and dependent stages run on the
 * {@linkplain Builder#executor callback executor}.
 *
 * <pre>{@code
 * try (GrammeClient gramme = GrammeClient.builder().endpoint("http://127.0.0.1:7070").build()) {
 *     Bucket<String, Cart> carts = gramme.bucket("cart", Codec.utf8(), Codec.json(Cart.class))
 *             .withResolver(Resolver.merging(Cart::merge));
 *     carts.update("alice", Cart::empty, cart -> cart.add("book"));
 * }
 * }</pre>
 */
public final class GrammeClient implements AutoCloseable {
    private static final int DATA_PORT = 7070;

    private final RequestDispatcher requests;
    private final CallExecutor calls;

    /** Runs the renewals of leases, which must not wait for the application's callbacks. */
    private final Executor background;

    private GrammeClient(RequestDispatcher requests, Executor userExecutor, Executor background) {
        this.background = background;
        this.requests = requests;
        this.calls = new CallExecutor(requests, userExecutor, new NearCaches(requests.wire(), background));
        if (requests.regions().mayFailOver()) {
            requests.regions()
                    .addChangeListener((from, to) ->
                            userExecutor.execute(() -> requests.listener().onRegionChanged(from, to)));
        }
    }

    /** Returns a builder with the default settings. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Creates a client from {@code GRAMME_ENDPOINTS} and the other environment variables that
     * {@link Builder#environment} reads.
     *
     * @throws IllegalArgumentException if no endpoint is set or a setting is invalid
     */
    public static GrammeClient fromEnvironment() {
        return builder().environment().build();
    }

    /** Returns typed access to a bucket. A bucket does not have to be created first. */
    public <K, V> Bucket<K, V> bucket(String name, Codec<K> keys, Codec<V> values) {
        byte[] bytes = bucketBytes(name);
        requireNonNull(keys, "the codec of the keys is null");
        requireNonNull(values, "the codec of the values is null");
        return new Bucket<>(new AsyncBucket<>(
                calls, new AsyncBucket.Scope(bytes, null), keys, values, new AsyncBucket.Policy<>(null, null)));
    }

    /** Returns the counters of a bucket, which must have the setting {@code siblings: merge}. */
    public Counters<String> counters(String bucket) {
        return counters(bucket, Codec.utf8());
    }

    /** Like {@link #counters(String)}, for keys of any type. */
    public <K> Counters<K> counters(String bucket, Codec<K> keys) {
        return new Counters<>(
                new AsyncCounters<>(documents(bucket, keys, Codec.bytes()).async()));
    }

    /** Returns the sets of strings in a bucket, which must have the setting {@code siblings: merge}. */
    public Sets<String, String> sets(String bucket) {
        return sets(bucket, Codec.utf8(), String.class);
    }

    /**
     * Like {@link #sets(String)}, for keys and elements of other types.
     *
     * @param elementType a class whose JSON is a string, a number or a boolean, such as {@code Long}, {@code UUID} or
     *     an enum
     */
    public <K, E> Sets<K, E> sets(String bucket, Codec<K> keys, Class<E> elementType) {
        Codec<E> codec = Codec.json(requireNonNull(elementType, "the class of the elements is null"));
        return new Sets<>(new AsyncSets<>(documents(bucket, keys, Codec.bytes()).async(), codec));
    }

    /** Like {@link #documents(String, Class)}, with documents as Jackson trees. Decimal numbers keep their digits. */
    public Documents<String, JsonNode> documents(String bucket) {
        return documents(bucket, Codec.utf8(), JsonCodec.treeCodec());
    }

    /**
     * Returns the documents of a bucket, which must have the setting {@code siblings: merge}. They are mapped to the
     * class by {@link Codec#json(Class)}.
     */
    public <V> Documents<String, V> documents(String bucket, Class<V> type) {
        return documents(bucket, Codec.utf8(), Codec.json(requireNonNull(type, "the class of the documents is null")));
    }

    /**
     * Like {@link #documents(String, Class)}, for keys of any type, generic types and the application's own mapper.
     *
     * @param documents a codec that reads and writes JSON; {@link Codec#utf8()} passes the text through
     */
    public <K, V> Documents<K, V> documents(String bucket, Codec<K> keys, Codec<V> documents) {
        return new Documents<>(
                new AsyncDocuments<>(bucket(bucket, keys, documents).async()));
    }

    /**
     * Returns typed access to the strong keys of a bucket, which are linearizable and independent of its plain keys.
     * Needs a cluster on which {@code gramme cluster enable strong} has been run.
     */
    public <K, V> StrongBucket<K, V> strongBucket(String name, Codec<K> keys, Codec<V> values) {
        requireNonNull(keys, "the codec of the keys is null");
        requireNonNull(values, "the codec of the values is null");
        return new StrongBucket<>(new AsyncStrongBucket<>(calls, bucketBytes(name), keys, values));
    }

    /** Returns access to the locks of a bucket. Locks are strong keys, so they need the same cluster setting. */
    public Locks locks(String bucket) {
        return new Locks(new AsyncLocks(calls, background, bucketBytes(bucket), ""));
    }

    private static byte[] bucketBytes(String name) {
        return Paths.nameBytes(requireNonNull(name, "the bucket's name is null"));
    }

    /** Creates an empty batch. */
    public Batch batch() {
        return new Batch(calls);
    }

    /** Creates a session, for use with {@link Bucket#in}. */
    public Session session() {
        return new Session();
    }

    /** Fetches the current ring. Like any request, this is retried on another node if one does not respond. */
    public RingView ring() {
        Call call =
                new Call("GET", RegionNodes.RING_PATH, "", requests.settings().commonHeaders(), new byte[0], null);
        CallerThread caller = new CallerThread(requests.wire());
        return caller.await(calls.on(caller).send("ring", null, call, requests.regions()::parseAndAdopt));
    }

    /** Returns the region that receives the requests; empty if none is configured and no node has responded yet. */
    public Optional<String> region() {
        return Optional.ofNullable(requests.regions().region());
    }

    /**
     * Sends one raw HTTP request to one node, without routing or retries, and returns the response regardless of its
     * status. Intended for tools.
     *
     * @param node the scheme, host and port of a data or admin listener
     */
    public CompletableFuture<RawAnswer> exchange(URI node, RawRequest request, Duration timeout) {
        return calls.onUserExecutor(requests.wire()
                .exchange(node, request, timeout)
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(ErrorMapper.noResponse(node, failure))));
    }

    /** Closes the client and fails all requests in flight. Leases that are still open are lost. Idempotent. */
    @Override
    public void close() {
        requests.close();
    }

    /** Configures and creates a {@link GrammeClient}. Each method documents its default. Not thread-safe. */
    public static final class Builder {
        private final List<String> endpoints = new ArrayList<>();
        private @Nullable String region;
        private List<String> failover = List.of();
        private String clusterId = "";
        private String zone = "";
        private boolean isSecure;
        private Duration requestTimeout = Duration.ofSeconds(2);
        private Duration attemptTimeout = Duration.ofSeconds(1);
        private @Nullable Integer maxAttempts;
        private int maxInFlightPerNode = 256;
        private int maxPending = 4096;
        private boolean hedging = true;
        private Map<String, String> headers = Map.of();
        private @Nullable Path tokenFile;
        private final List<ClientListener> listeners = new ArrayList<>();
        private ClientTls tls = ClientTls.USUAL;
        private @Nullable ClientTracer tracer;
        private @Nullable Executor executor;

        private Builder() {}

        /**
         * Adds the data address of a node, such as {@code https://10.0.0.1:7070}, {@code node1:7070}, {@code 10.0.0.1}
         * or {@code [::1]:7070}. Add several, with repeated calls or separated by commas, in case one is down. The
         * client discovers the other nodes through these endpoints and connects to them in the same way.
         *
         * <p>An address without a scheme uses {@code https} if {@link #trust} or {@link #certificate} is called, and
         * {@code http} otherwise. An address with neither scheme nor port uses port 7070.
         *
         * @throws IllegalArgumentException if an address is invalid
         */
        public Builder endpoint(String address) {
            StringTokenizer addresses =
                    new StringTokenizer(requireNonNull(address, "the endpoint is null"), ", \t\r\n");
            if (!addresses.hasMoreTokens()) {
                throw new IllegalArgumentException(
                        "an endpoint is empty: use an address such as http://127.0.0.1:7070");
            }
            while (addresses.hasMoreTokens()) {
                String entry = addresses.nextToken();
                parseAddress(entry);
                endpoints.add(entry);
            }
            return this;
        }

        private URI parseAddress(String endpoint) {
            return NodeAddress.of(endpoint, isSecure ? "https" : "http", DATA_PORT);
        }

        /** Replaces all previously added endpoints. */
        void replaceEndpoints(String addresses) {
            endpoints.clear();
            endpoint(addresses);
        }

        /**
         * Confines the client to a region. Its endpoints may then be in any region. By default the client uses the
         * region of its endpoints, and fails requests with {@link InvalidRequestException} if they are in several.
         */
        public Builder region(String name) {
            region = RegionPreference.normalizeName(name);
            return this;
        }

        /**
         * Sets the regions to use, in order of preference, once the client's own {@link #region} has had no node or no
         * quorum for three seconds. By default there are none. The client returns when its region has recovered and
         * caught up. Writes that had not been replicated are not visible in the other region until then.
         */
        public Builder failover(String... regions) {
            failover =
                    Arrays.stream(regions).map(RegionPreference::normalizeName).toList();
            return this;
        }

        /**
         * Sets the id of the cluster, as {@code gramme cluster status} shows it, so that nodes of other clusters refuse
         * all requests. By default the client uses the id of the first cluster that responds.
         */
        public Builder clusterId(String id) {
            clusterId = requireNonNull(id, "the cluster id is null").strip().toLowerCase(Locale.ROOT);
            return this;
        }

        /** Sets the application's zone. Gets and unconditional writes then prefer the key's owners in it. */
        public Builder zone(String name) {
            zone = requireNonNull(name, "the zone is null").strip();
            return this;
        }

        /**
         * Loads settings from a properties file, overriding earlier values. The properties are {@code endpoints},
         * {@code region}, {@code failover}, {@code cluster-id}, {@code zone}, {@code token} or {@code token-file},
         * {@code ca}, {@code cert}, {@code key}, {@code request-timeout}, {@code attempt-timeout},
         * {@code max-attempts}, {@code max-in-flight-per-node}, {@code max-pending} and {@code hedging}.
         *
         * <p>The property {@code ca} corresponds to {@link #trust}, and {@code cert} and {@code key} to
         * {@link #certificate}. Durations need a unit, as in {@code 500ms}. Relative paths are resolved against the
         * file's directory.
         *
         * @throws UncheckedIOException if a file cannot be read
         * @throws IllegalArgumentException if a property is unknown or its value is invalid
         */
        public Builder load(Path properties) {
            SavedSettings.load(this, properties);
            return this;
        }

        /**
         * Loads the settings of {@link #load} from environment variables, named {@code GRAMME_ENDPOINTS},
         * {@code GRAMME_TOKEN_FILE} and so on. A setting without a variable keeps its value.
         *
         * @throws IllegalArgumentException if a value is invalid, or if no endpoint is configured afterwards
         */
        public Builder environment() {
            return environment(System.getenv());
        }

        Builder environment(Map<String, String> variables) {
            SavedSettings.applyEnvironment(this, variables);
            if (endpoints.isEmpty()) {
                throw new IllegalArgumentException(SavedSettings.noEndpointMessage(variables));
            }
            return this;
        }

        /**
         * Sets the timeout of a whole request, including retries and backoff. The default is 2 seconds. A {@link Patch}
         * ends after at most 50 seconds, even if the timeout is longer.
         */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = timeout;
            return this;
        }

        /**
         * Sets how long to wait for a node before starting another attempt on another node. The default is 1 second.
         */
        public Builder attemptTimeout(Duration timeout) {
            attemptTimeout = timeout;
            return this;
        }

        /**
         * Sets the maximum number of attempts per request, from 1 to 10. The default is 8, not counting those that
         * a node refuses as overloaded. Retries use exponential backoff and a retry budget that all requests share.
         */
        public Builder maxAttempts(int attempts) {
            maxAttempts = attempts;
            return this;
        }

        /**
         * Sets the maximum number of requests in flight to one node. The default is 256, and the client lowers it
         * while a node is overloaded. If every node is at the limit, further requests are queued.
         */
        public Builder maxInFlightPerNode(int requests) {
            maxInFlightPerNode = requests;
            return this;
        }

        /**
         * Sets the maximum number of unfinished requests, including queued ones. The default is 4096. Further requests
         * fail immediately with {@link OverloadedException}.
         */
        public Builder maxPending(int requests) {
            maxPending = requests;
            return this;
        }

        /**
         * Sets whether requests are hedged. A read or an unconditional write that takes much longer than similar
         * requests is then also sent to another node, and a stalled node is avoided before the attempt timeout expires.
         * At most 5% of requests are hedged. Enabled by default.
         */
        public Builder hedging(boolean enabled) {
            hedging = enabled;
            return this;
        }

        /**
         * Sets the access token, which is sent as a bearer token with every request. Surrounding whitespace, such as a
         * file's trailing newline, and a byte-order mark are removed.
         *
         * @param secret the token; {@code null} or an empty string means no token, so an unset variable can be passed
         *     directly
         */
        public Builder token(@Nullable String secret) {
            headers = TokenFile.headersOf(secret);
            tokenFile = null;
            return this;
        }

        /**
         * Reads the access token from a file. The client follows a change of the file within a second, and keeps the
         * last token while the file is missing or empty.
         *
         * @param file the file, which is read immediately
         * @throws UncheckedIOException if the file cannot be read
         */
        public Builder tokenFile(Path file) {
            try {
                headers = TokenFile.read(file);
                tokenFile = file;
                return this;
            } catch (IOException e) {
                IOException redacted = FileErrors.ofSecretFile(file.toString(), e);
                throw new UncheckedIOException(
                        "cannot read the access token: " + redacted.getMessage(),
                        Redaction.mayBeSecret(file.toString()) ? redacted : e);
            }
        }

        /**
         * Sets the certificate authorities (CAs) to trust for {@code https} endpoints. The default is the JVM's trust
         * store. A cluster created by {@code gramme init} has its own CA, in {@code ca.crt}.
         *
         * @param authorities a PEM file, which is read immediately
         * @throws UncheckedIOException if the file cannot be read or contains no certificate
         */
        public Builder trust(Path authorities) {
            try {
                tls = tls.trusting(authorities);
                isSecure = true;
                return this;
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }

        /**
         * Sets the client certificate to present to nodes that request one (mutual TLS).
         *
         * @param certificate a PEM file, which is read immediately
         * @param key a PEM file with the unencrypted private key; may be the same file
         * @throws UncheckedIOException if the certificate or the key cannot be loaded
         */
        public Builder certificate(Path certificate, Path key) {
            try {
                tls = tls.showing(certificate, key);
                isSecure = true;
                return this;
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
        }

        /**
         * Sets the callback executor, which runs dependent stages of futures, watch listeners, and the decoding and
         * resolvers of asynchronous requests. Synchronous calls do not use it.
         *
         * <p>By default the client uses its own pool, in which callbacks may block. That pool also runs any task that
         * the given executor rejects, so a full or shut-down executor loses no response.
         */
        public Builder executor(Executor callbacks) {
            executor = callbacks;
            return this;
        }

        /** Adds a listener for requests, attempts, retries and hedges. May be called more than once. */
        public Builder listener(ClientListener listener) {
            listeners.add(requireNonNull(listener, "the listener is null"));
            return this;
        }

        /** Sets the tracer that creates spans for requests and attempts and propagates them to the nodes. */
        public Builder tracer(ClientTracer delegate) {
            tracer = new GuardedTracer(requireNonNull(delegate, "the tracer is null"));
            return this;
        }

        /**
         * Creates the client, which starts connecting in the background. This method neither blocks nor fails if the
         * cluster is unreachable; requests fail instead.
         *
         * @throws IllegalArgumentException if a setting is out of range or no endpoint is configured
         */
        public GrammeClient build() {
            ClientSettings settings = settings();
            Wire wire = new SocketWire(maxInFlightPerNode, tls);
            RequestDispatcher requests = dispatcher(settings, wire);
            requests.preconnect();
            return new GrammeClient(requests, new CallbackExecutor(executor), new CallbackExecutor(null));
        }

        /** Creates a client on a test's network and clock. Without an executor, callbacks run inline. */
        GrammeClient build(Wire wire) {
            Executor userExecutor = executor == null ? Runnable::run : new CallbackExecutor(executor);
            return new GrammeClient(dispatcher(settings(), wire), userExecutor, Runnable::run);
        }

        private RequestDispatcher dispatcher(ClientSettings settings, Wire wire) {
            ClientSettings effective =
                    tokenFile == null ? settings : settings.with(new TokenFile(tokenFile, headers, wire::nanos));
            return new RequestDispatcher(effective, wire, QueuedListener.of(listeners), tracer);
        }

        private ClientSettings settings() {
            Map<String, String> fixedHeaders = headers;
            List<URI> addresses = endpoints.stream().map(this::parseAddress).toList();
            return new ClientSettings(
                    addresses,
                    requestTimeout,
                    attemptTimeout,
                    maxAttempts,
                    maxInFlightPerNode,
                    maxPending,
                    hedging,
                    () -> fixedHeaders,
                    RegionPreference.of(region, failover),
                    clusterId,
                    zone);
        }
    }
}
