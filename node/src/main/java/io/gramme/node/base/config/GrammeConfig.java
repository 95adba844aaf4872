package io.gramme.node.base.config;

import io.gramme.common.text.Units;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** A validated configuration. {@link Schema} and the generated reference describe each setting and its range. */
public record GrammeConfig(
        Cluster cluster,
        Bootstrap bootstrap,
        Node node,
        Listen listen,
        Tls tls,
        Replication replication,
        Timeouts timeouts,
        Storage storage,
        Hints hints,
        Repair repair,
        Regions regions,
        Gossip gossip,
        Upgrade upgrade,
        Limits limits,
        Objectives objectives,
        Auth auth,
        Log log,
        Traces traces) {

    /**
     * The settings that all nodes of a cluster share.
     *
     * @param seeds distinct peer addresses; empty for a node that bootstraps alone
     * @param bootstrapExpect how many initial members must be in contact to bootstrap; at most the number of seeds
     * @param secret authenticates peers; without it, keys are derived from the cluster id
     * @param previousSecret a second secret that is still accepted during a rotation
     */
    public record Cluster(
            String name,
            List<Address> seeds,
            int bootstrapExpect,
            Optional<Secret> secret,
            Optional<Secret> previousSecret) {}

    /**
     * The settings that keep a node with an empty data directory from creating a second cluster.
     *
     * @param auto whether an initial member that finds no trace of a cluster bootstraps one without a command
     * @param contacts further peer addresses at which to look for the cluster
     * @param memberFile where the node records its membership; empty for the directory of the configuration file
     */
    public record Bootstrap(boolean auto, List<Address> contacts, Optional<String> memberFile) {}

    /**
     * The settings of this node.
     *
     * @param region the region that the node bootstraps or joins; empty for the cluster's only region
     * @param shards the number of event loops, a power of two; empty to derive it from the number of cores
     * @param replaceAfter how long a member must be down before this node, as a spare, replaces it; empty for never
     */
    public record Node(
            String name,
            String region,
            String zone,
            double weight,
            String dataDir,
            OptionalInt shards,
            Optional<Duration> replaceAfter) {}

    /**
     * The node's listeners.
     *
     * @param advertise the host to advertise in place of the bound address
     * @param insecure whether non-loopback addresses may be bound without access tokens and TLS
     * @param allowedOrigins the web origins that may use both HTTP ports, or {@code *}; empty for none
     */
    public record Listen(
            Address data,
            Address admin,
            Address peer,
            Optional<String> advertise,
            boolean insecure,
            List<String> allowedOrigins) {
        /** The host that is advertised to clients; empty if it is unknown. */
        public Optional<String> clientHost() {
            return advertise.or(() -> data.isWildcard() ? Optional.empty() : Optional.of(data.host()));
        }
    }

    /**
     * The TLS settings of both HTTP ports. The files are in PEM format and are read at startup and whenever they
     * change.
     *
     * @param cert the node's certificate chain; empty for no TLS
     * @param key the certificate's private key; empty if {@code cert} contains it
     * @param clientCa the CAs that may issue client certificates; empty if clients need none
     */
    public record Tls(TlsMode mode, Optional<String> cert, Optional<String> key, Optional<String> clientCa) {
        /** Whether the ports use TLS. */
        public boolean isOn() {
            return mode != TlsMode.OFF && cert.isPresent();
        }
    }

    /** The protocols that the HTTP ports accept once a certificate is configured. */
    public enum TlsMode {
        /** TLS only. */
        ON("on"),
        /** TLS and plain HTTP. */
        OPTIONAL("optional"),
        /** Plain HTTP only. */
        OFF("off");

        private final String text;

        TlsMode(String text) {
            this.text = text;
        }

        /** The name in the configuration. Must not change. */
        public String text() {
            return text;
        }
    }

    /**
     * The default service level objectives, for buckets that have none of their own.
     *
     * @param availability the availability target, in requests per 100,000
     * @param latency the target for the 99th percentile
     */
    public record Objectives(int availability, Duration latency) {
        /** Describes the values that {@link #parseAvailability(String)} accepts. */
        public static final String AVAILABILITY_RANGE = "a percentage from 95% to 99.999%";

        /** Describes the values that {@link #parseLatency(String)} accepts. */
        public static final String LATENCY_RANGE = "a duration from 1ms to 1m (ms, s, m)";

        /** @throws IllegalArgumentException if the text does not match {@link #AVAILABILITY_RANGE} */
        public static int parseAvailability(String text) {
            int availability = Units.parsePercentThousandths(text);
            if (availability < 95_000 || availability > 99_999) {
                throw new IllegalArgumentException("");
            }
            return availability;
        }

        /** @throws IllegalArgumentException if the text does not match {@link #LATENCY_RANGE} */
        public static Duration parseLatency(String text) {
            long millis = Units.parseMillis(text);
            if (millis < 1 || millis > 60_000) {
                throw new IllegalArgumentException("");
            }
            return Duration.ofMillis(millis);
        }
    }

    /**
     * Replication and quorums. Q and the hash function are fixed at bootstrap.
     *
     * @param n the replication factor of a new cluster; an existing cluster has it in its ring
     * @param r empty for a majority of the replica set
     * @param w empty for a majority of the replica set
     */
    public record Replication(
            int n, OptionalInt r, OptionalInt w, int pr, int pw, boolean sloppy, int partitions, int hedgeReadsFrom) {}

    /** The timeouts for a whole request and for one replica's response. */
    public record Timeouts(Duration request, Duration replica) {}

    /**
     * The storage engine's settings.
     *
     * @param segmentBytes the size of a log segment
     * @param highWatermarkPercent the disk usage above which writes are rejected
     * @param maxHeadroomBytes the free space with which they are accepted nevertheless
     * @param compression whether sealed segments are packed
     */
    public record Storage(
            Sync sync,
            Duration syncInterval,
            long segmentBytes,
            int highWatermarkPercent,
            Optional<Long> maxHeadroomBytes,
            boolean compression) {
        /** The fraction of a volume that must be free for new values. */
        public double freeFraction(long volumeBytes) {
            return Math.min(
                    1 - highWatermarkPercent / 100.0,
                    maxHeadroomBytes.map(bytes -> (double) bytes / volumeBytes).orElse(1.0));
        }
    }

    /** When a write counts as stored. */
    public enum Sync {
        /** After an fsync that many writes share. */
        GROUP("group"),
        /** Immediately, with an fsync within the interval. A crash may lose writes that this node acknowledged. */
        INTERVAL("interval");

        private final String text;

        Sync(String text) {
            this.text = text;
        }

        /** The name in the configuration. Must not change. */
        public String text() {
            return text;
        }
    }

    /** The limits on hints stored for unreachable owners. */
    public record Hints(Duration maxAge, long maxBytes) {}

    /**
     * The settings for anti-entropy, purge and cleanup.
     *
     * @param scrubInterval the period of one complete scrub
     * @param throttleBytesPerSecond the limit of the background budget
     */
    public record Repair(
            Duration interval,
            Duration scrubInterval,
            Duration purgeAfter,
            Duration ledgerRetention,
            Duration cleanupAfter,
            long throttleBytesPerSecond) {}

    /**
     * Replication between regions.
     *
     * @param maxLag the replication lag above which the cluster is reported as unhealthy
     * @param throttleBytesPerSecond this node's maximum rate for catching up and filling other regions
     * @param emulation the file that describes an emulated network between regions, relative to the data directory
     */
    public record Regions(Duration maxLag, long throttleBytesPerSecond, Optional<String> emulation) {}

    /** Failure detection. */
    public record Gossip(Duration interval, Duration probeInterval, Duration probeTimeout, int suspicionMultiplier) {}

    /** @param auto whether the cluster's feature level rises automatically */
    public record Upgrade(boolean auto) {}

    /** The limits on value size, connections, requests in flight and change feeds. */
    public record Limits(long maxValueBytes, int connections, int inflight, int feeds) {}

    /** Access control. Without access tokens, every client has full access. */
    public record Auth(List<Token> tokens) {}

    /**
     * An access token.
     *
     * @param sha256 the token's hash, as 64 lower-case hex digits
     * @param permissions the permissions; sorted and not empty
     * @param buckets the permitted buckets; empty for all
     * @param requestsPerSecond the maximum requests per second on each node, or 0 for no limit
     * @param bytes the maximum bytes per second on each node, or 0 for no limit
     * @param chargesWork whether the limits also count the work of batches, clears, counts and patches
     */
    public record Token(
            String name,
            String sha256,
            List<Permission> permissions,
            List<String> buckets,
            long requestsPerSecond,
            long bytes,
            boolean chargesWork) {
        /** Creates a token without rate limits. */
        public Token(String name, String sha256, List<Permission> permissions, List<String> buckets) {
            this(name, sha256, permissions, buckets, 0, 0, false);
        }

        /** Returns a warning for each of a token's buckets whose name looks like a pattern. Such names are valid. */
        public static List<String> patternWarnings(String name, List<String> buckets) {
            return buckets.stream()
                    .filter(bucket -> bucket.contains("*"))
                    .map(bucket -> "the token " + name + " permits only a bucket with the exact name " + bucket
                            + ", because * is not a wildcard; to permit several buckets, list their names")
                    .toList();
        }
    }

    /** A permission that an access token grants. */
    public enum Permission {
        READ("read"),
        WRITE("write"),
        ADMIN("admin"),
        BACKUP("backup");

        private final String text;

        Permission(String text) {
            this.text = text;
        }

        /** The name in the configuration. Must not change. */
        public String text() {
            return text;
        }
    }

    /** @param file empty for standard error */
    public record Log(LogLevel level, LogFormat format, Optional<String> file) {
        public Log(LogLevel level, LogFormat format) {
            this(level, format, Optional.empty());
        }
    }

    /**
     * The settings for request tracing.
     *
     * @param endpoint the collector's URL; empty for the exporter's default on localhost
     * @param headers the HTTP headers for the collector, by lower-case name
     * @param ratio the sampling ratio for requests without a {@code traceparent} header, 0 to 1
     */
    public record Traces(TraceExporter exporter, Optional<URI> endpoint, Map<String, Secret> headers, double ratio) {
        /** Whether tracing is enabled. */
        public boolean isOn() {
            return exporter != TraceExporter.NONE;
        }

        /** The URL to which spans are sent. An endpoint without a path gets the exporter's default path. */
        public URI url() {
            URI defaultUrl = URI.create(exporter.defaultUrl);
            URI configured = endpoint.orElse(defaultUrl);
            String path = configured.getRawPath();
            return path == null || path.isEmpty() || path.equals("/")
                    ? configured.resolve(defaultUrl.getRawPath())
                    : configured;
        }
    }

    /** The protocol in which spans are sent to the collector. */
    public enum TraceExporter {
        NONE("none", "http://localhost/"),
        /** OpenTelemetry's protocol, over HTTP. */
        OTLP("otlp", "http://localhost:4318/v1/traces"),
        /** Zipkin's JSON. */
        ZIPKIN("zipkin", "http://localhost:9411/api/v2/spans");

        private final String text;
        private final String defaultUrl;

        TraceExporter(String text, String defaultUrl) {
            this.text = text;
            this.defaultUrl = defaultUrl;
        }

        /** The name in the configuration. Must not change. */
        public String text() {
            return text;
        }
    }

    /** The least severe level that is written. */
    public enum LogLevel {
        ERROR("error"),
        WARN("warn"),
        INFO("info"),
        DEBUG("debug"),
        TRACE("trace");

        private final String text;

        LogLevel(String text) {
            this.text = text;
        }

        /** The name in the configuration. Must not change. */
        public String text() {
            return text;
        }
    }

    /** The format of log lines. Both formats use one line per event. */
    public enum LogFormat {
        TEXT("text"),
        JSON("json");

        private final String text;

        LogFormat(String text) {
            this.text = text;
        }

        /** The name in the configuration. Must not change. */
        public String text() {
            return text;
        }
    }
}
