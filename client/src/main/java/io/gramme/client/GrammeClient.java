package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.tls.ClientTls;
import io.gramme.client.transport.NodeAddress;
import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.client.transport.SocketWire;
import io.gramme.client.transport.Wire;
import io.gramme.ring.text.FileFaults;
import io.gramme.ring.text.SavedText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A client of one cluster: one for a process, shared by all threads, closed at the end. Its own threads run no code of yours:
 * codecs, resolvers and changes of a synchronous call run on the thread that calls, all of an asynchronous one and what is
 * chained to it on the {@linkplain Builder#executor callback executor}.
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

    private final Requests requests;
    private final Calls calls;

    private GrammeClient(Requests requests, Executor users) {
        this.requests = requests;
        this.calls = new Calls(requests, users);
    }

    /** A client's settings, with defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * A client with the settings of the environment: {@code GRAMME_ENDPOINTS} and what else {@link Builder#environment} reads.
     *
     * @throws IllegalArgumentException when it names no node, or a setting is wrong; the message says which
     */
    public static GrammeClient fromEnvironment() {
        return builder().environment().build();
    }

    /** A bucket of typed keys and values; buckets need no creation. */
    public <K, V> Bucket<K, V> bucket(String name, Codec<K> keys, Codec<V> values) {
        requireNonNull(name, "the bucket's name is null");
        requireNonNull(keys, "the codec of the keys is null");
        requireNonNull(values, "the codec of the values is null");
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return new Bucket<>(new AsyncBucket<>(calls, bytes, keys, values, new AsyncBucket.Policy<>(null, null)));
    }

    /** A new, empty batch. */
    public Batch batch() {
        return new Batch(calls);
    }

    /** A new session: give it to {@link Bucket#in}. */
    public Session session() {
        return new Session();
    }

    /** The ring, asked for now; of another node where one does not answer, as for any request. */
    public RingView ring() {
        Call call = new Call("GET", Nodes.RING, "", requests.settings().commonHeaders(), new byte[0], null);
        CallerThread caller = new CallerThread(requests.wire());
        return caller.await(calls.on(caller).ask("ring", null, call, requests.nodes()::read));
    }

    /**
     * One HTTP exchange with one node, as it is: no routing, no retry, any status. For tools.
     *
     * @param node scheme, host and port of a data or admin listener
     */
    public CompletableFuture<RawAnswer> exchange(URI node, RawRequest request, Duration timeout) {
        return calls.told(requests.wire()
                .exchange(node, request, timeout)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(Problems.noAnswer(node, failure))));
    }

    /** Ends it; what is under way fails. Idempotent. */
    @Override
    public void close() {
        requests.close();
    }

    /** Settings with defaults; each setter says what. Not thread-safe. */
    public static final class Builder {
        private final List<String> endpoints = new ArrayList<>();
        private boolean isSecure;
        private Duration requestTimeout = Duration.ofSeconds(2);
        private Duration attemptTimeout = Duration.ofSeconds(1);
        private int maxAttempts = 8;
        private int maxInFlightPerNode = 256;
        private int maxPending = 4096;
        private boolean hedging = true;
        private Map<String, String> headers = Map.of();
        private final List<ClientListener> listeners = new ArrayList<>();
        private ClientTls tls = ClientTls.USUAL;
        private @Nullable ClientTracer tracer;
        private @Nullable Executor executor;

        private Builder() {}

        /**
         * Data address of a node: {@code https://10.0.0.1:7070}, {@code node1:7070}, {@code 10.0.0.1}, {@code [::1]:7070}. More
         * than one, by several calls or separated by commas, for when it is down. The nodes that these tell of are reached
         * in the same way. One without a scheme means {@code https} where {@link #trust} or {@link #certificate} is called,
         * else {@code http}; one that has no port either means port 7070.
         *
         * @throws IllegalArgumentException for what is no address; the message says what to write
         */
        public Builder endpoint(String address) {
            StringTokenizer several = new StringTokenizer(requireNonNull(address, "the endpoint is null"), ", \t\r\n");
            if (!several.hasMoreTokens()) {
                throw new IllegalArgumentException("an endpoint is empty: write http://127.0.0.1:7070");
            }
            while (several.hasMoreTokens()) {
                String one = several.nextToken();
                address(one);
                endpoints.add(one);
            }
            return this;
        }

        private URI address(String endpoint) {
            return NodeAddress.of(endpoint, isSecure ? "https" : "http", DATA_PORT);
        }

        /** These endpoints instead of all that were named before. */
        void endpoints(String addresses) {
            endpoints.clear();
            endpoint(addresses);
        }

        /**
         * Takes settings from a file of properties, in place of what was set before: {@code endpoints}, {@code token} or
         * {@code token-file}, {@code ca}, {@code cert}, {@code key}, {@code request-timeout}, {@code attempt-timeout}, {@code
         * max-attempts}, {@code max-in-flight-per-node}, {@code max-pending}, {@code hedging}. Times have a unit, as in {@code 500ms}.
         * Files that they name may lie beside this one.
         *
         * @throws UncheckedIOException when a file cannot be read; the message says why
         * @throws IllegalArgumentException for an unknown name or a wrong value; the message says which
         */
        public Builder load(Path properties) {
            SavedSettings.load(this, properties);
            return this;
        }

        /**
         * Takes the same settings from the environment, where they are called {@code GRAMME_ENDPOINTS}, {@code
         * GRAMME_TOKEN_FILE} and so on. What is not set there stays as it is.
         *
         * @throws IllegalArgumentException when no endpoint is known then, or a value is wrong; the message says which
         */
        public Builder environment() {
            return environment(System.getenv());
        }

        Builder environment(Map<String, String> variables) {
            SavedSettings.environment(this, variables);
            if (endpoints.isEmpty()) {
                throw new IllegalArgumentException(SavedSettings.noEndpoint(variables));
            }
            return this;
        }

        /** For a whole request, its retries and waits; 2 s. */
        public Builder requestTimeout(Duration timeout) {
            requestTimeout = timeout;
            return this;
        }

        /** How long one node has for itself before another one is asked beside it; 1 s. */
        public Builder attemptTimeout(Duration timeout) {
            attemptTimeout = timeout;
            return this;
        }

        /** Attempts of one request, 1..10; 8. They grow apart, and all requests share a budget of them. */
        public Builder maxAttempts(int attempts) {
            maxAttempts = attempts;
            return this;
        }

        /** Requests outstanding at one node; 256. When all nodes have that many, further ones wait for their turn. */
        public Builder maxInFlightPerNode(int requests) {
            maxInFlightPerNode = requests;
            return this;
        }

        /** Requests begun and not finished, waiting ones too; further ones fail at once with {@link OverloadedException}; 4096. */
        public Builder maxPending(int requests) {
            maxPending = requests;
            return this;
        }

        /** Whether a read slower than 95 % of them is asked a second time elsewhere, for at most 5 % of requests; yes. */
        public Builder hedging(boolean on) {
            hedging = on;
            return this;
        }

        /**
         * A bearer token, sent with everything; {@code null} or an empty one for none, as where a variable is not set. Space
         * around it, as at the end of a file, is left out.
         */
        public Builder token(@Nullable String secret) {
            String token = secret == null ? "" : secret.strip();
            if (token.isEmpty()) {
                headers = Map.of();
                return this;
            }
            if (!token.chars().allMatch(c -> c > ' ' && c <= '~')) {
                throw new IllegalArgumentException("a token is one word of visible ASCII characters; this is none");
            }
            headers = Map.of("Authorization", "Bearer " + token);
            return this;
        }

        /**
         * The token that a file holds.
         *
         * @param file read now
         * @throws UncheckedIOException when it cannot be read; the message says why
         */
        public Builder tokenFile(Path file) {
            try {
                return token(SavedText.of(Files.readAllBytes(file)));
            } catch (IOException unreadable) {
                throw new UncheckedIOException(
                        "no token: " + FileFaults.words(file.toString(), unreadable), unreadable);
            }
        }

        /**
         * The authorities whose certificates nodes may show, for {@code https} endpoints; those that Java knows, unless this is
         * called. A cluster made by {@code gramme init} has one of its own, in {@code ca.crt}.
         *
         * @param authorities a PEM file; read now
         * @throws UncheckedIOException when it holds no certificate; the message says why
         */
        public Builder trust(Path authorities) {
            try {
                tls = tls.trusting(authorities);
                isSecure = true;
                return this;
            } catch (IOException unusable) {
                throw new UncheckedIOException(unusable.getMessage(), unusable);
            }
        }

        /**
         * A certificate that this client shows to nodes that ask for one.
         *
         * @param certificate a PEM file; read now
         * @param key a PEM file with its private key, without a password; may be the same file
         * @throws UncheckedIOException when they do not hold them; the message says why
         */
        public Builder certificate(Path certificate, Path key) {
            try {
                tls = tls.showing(certificate, key);
                isSecure = true;
                return this;
            } catch (IOException unusable) {
                throw new UncheckedIOException(unusable.getMessage(), unusable);
            }
        }

        /**
         * Runs what is chained to futures, what watches tell, and the codecs and resolvers of asynchronous requests. Without
         * one the client has a pool of its own, where they may block. One that is full or shut down loses no answer: that
         * pool takes what it refuses. Synchronous calls need none.
         */
        public Builder executor(Executor callbacks) {
            executor = callbacks;
            return this;
        }

        /** Hears requests, attempts, retries and hedges. Each call adds a listener. */
        public Builder listener(ClientListener hearing) {
            listeners.add(requireNonNull(hearing, "the listener is null"));
            return this;
        }

        /** Makes spans of requests and their attempts, of which nodes are told. */
        public Builder tracer(ClientTracer following) {
            tracer = new GuardedTracer(requireNonNull(following, "the tracer is null"));
            return this;
        }

        /**
         * Makes the client, which begins to connect. Does not wait for that, nor fail when nobody answers: requests do.
         *
         * @throws IllegalArgumentException for a setting out of range, or no endpoint
         */
        public GrammeClient build() {
            ClientSettings settings = settings();
            Wire wire = new SocketWire(maxInFlightPerNode, tls);
            Requests requests = new Requests(settings, wire, QueuedListener.of(listeners), tracer);
            requests.prepare();
            return new GrammeClient(requests, new Callbacks(executor));
        }

        /** In a world of a test's own, where callbacks run when it makes them, unless they have an executor. */
        GrammeClient build(Wire wire) {
            Executor users = executor == null ? Runnable::run : new Callbacks(executor);
            return new GrammeClient(new Requests(settings(), wire, QueuedListener.of(listeners), tracer), users);
        }

        private ClientSettings settings() {
            List<URI> addresses = new ArrayList<>();
            for (String endpoint : endpoints) {
                addresses.add(address(endpoint));
            }
            return new ClientSettings(
                    addresses,
                    requestTimeout,
                    attemptTimeout,
                    maxAttempts,
                    maxInFlightPerNode,
                    maxPending,
                    hedging,
                    headers);
        }
    }
}
