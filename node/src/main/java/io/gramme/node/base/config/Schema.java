package io.gramme.node.base.config;

import io.gramme.node.base.config.GrammeConfig.LogFormat;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import io.gramme.node.base.config.GrammeConfig.Objectives;
import io.gramme.node.base.config.GrammeConfig.Sync;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.node.base.config.GrammeConfig.TraceExporter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** All settings, in printing order. Each is a scalar or a list of scalars, except {@link #TOKENS}. */
final class Schema {
    /** A list of maps, which can be set only in the file. */
    static final String TOKENS = "auth.tokens";

    private static final List<Setting<?>> ALL_MUTABLE = new ArrayList<>();

    static final Setting<String> CLUSTER_NAME = add(
            "cluster.name",
            ValueTypes.name(64),
            "gramme",
            "Name of the cluster, the same on all nodes. A new node does not join a cluster with a"
                    + " different name.");
    static final Setting<List<Address>> SEEDS = add(
            "cluster.seeds",
            ValueTypes.list(ValueTypes.address(), 64),
            "",
            "Peer addresses used to find the cluster; the same list on all nodes. Only a node that is"
                    + " in its own list takes part in bootstrap.");
    static final Setting<OptionalInt> BOOTSTRAP_EXPECT = add(
            "cluster.bootstrapExpect",
            ValueTypes.keywordOr("all", ValueTypes.integer(1, 64)),
            "all",
            "Number of initial members that must be in contact before the cluster bootstraps; `all` is"
                    + " the number of seeds.");
    static final Setting<Optional<Secret>> SECRET = addSecret(
            "cluster.secret",
            "Shared secret that authenticates peers. Without one, only a loopback peer address is safe.");
    static final Setting<Optional<String>> SECRET_FILE = add(
            "cluster.secretFile",
            ValueTypes.optionalPath(),
            "",
            "File that contains the secret, as an alternative to `secret`.");
    static final Setting<Optional<Secret>> PREVIOUS_SECRET =
            addSecret("cluster.previousSecret", "A second secret that is still accepted during a secret rotation.");
    static final Setting<Optional<String>> PREVIOUS_SECRET_FILE = add(
            "cluster.previousSecretFile",
            ValueTypes.optionalPath(),
            "",
            "File that contains the previous secret, as an alternative to `previousSecret`. An empty"
                    + " file means none.");

    static final Setting<Boolean> BOOTSTRAP_AUTO = add(
            "bootstrap.auto",
            ValueTypes.bool(),
            "true",
            "Whether initial members that find no trace of an existing cluster bootstrap a new one. If `false`,"
                    + " they wait for `gramme cluster bootstrap`.");
    static final Setting<List<Address>> CONTACTS = add(
            "bootstrap.contacts",
            ValueTypes.list(ValueTypes.address(), 16),
            "",
            "Further peer addresses at which a node with an empty data directory looks for its cluster. Unlike"
                    + " seeds, they take no part in bootstrap and need not exist.");
    static final Setting<Optional<String>> MEMBER_FILE = add(
            "bootstrap.memberFile",
            ValueTypes.optionalPath(),
            "",
            "File in which the node records that it belongs to a cluster, so that it does not bootstrap another"
                    + " after losing its data. Keep it off the data disk. By default, `NAME.member` beside the"
                    + " configuration file.");

    static final Setting<String> NODE_NAME =
            add("node.name", ValueTypes.name(63), "n1", "Name of this node, unique in its cluster.");
    static final Setting<String> REGION = add(
            "node.region",
            ValueTypes.region(),
            "",
            "Region that this node bootstraps or joins. Each region has its own replicas of every key. May be empty"
                    + " in a cluster with one region. Region names ignore letter case.");
    static final Setting<String> ZONE = add(
            "node.zone",
            ValueTypes.name(63),
            "a",
            "Failure domain. A partition's owners are placed in different zones if there are enough.");
    static final Setting<Double> WEIGHT = add(
            "node.weight", ValueTypes.decimal("0.01", "100"), "1.0", "Share of partitions, relative to other nodes.");
    static final Setting<Optional<Duration>> REPLACE_AFTER = add(
            "node.replaceAfter",
            ValueTypes.durationOrOff("1s", "30d"),
            "off",
            "Makes a node that has not joined the ring a spare, which replaces a member that has been down for this"
                    + " long. `30m` is recommended; less than `10m` needs a loopback `listen.peer`. Writes that only"
                    + " the replaced member holds, as with `w=1`, are lost.");
    static final Setting<String> DATA_DIR = add(
            "node.dataDir",
            ValueTypes.path(),
            "./data",
            "Directory for all of this node's data. Only one node can use it at a time.");
    static final Setting<OptionalInt> SHARDS = add(
            "node.shards",
            ValueTypes.keywordOr("auto", ValueTypes.powerOfTwo(1, 16)),
            "auto",
            "Number of event loops that share the partitions; `auto` is the number of cores, rounded"
                    + " down to a power of two. May be changed at any restart.");

    static final Setting<Address> LISTEN_DATA = add(
            "listen.data",
            ValueTypes.address(),
            "127.0.0.1:7070",
            "Address of the data API (HTTP). Port 0 lets the system choose.");
    static final Setting<Address> LISTEN_ADMIN = add(
            "listen.admin",
            ValueTypes.address(),
            "127.0.0.1:7071",
            "Address of the admin API, health and metrics (HTTP).");
    static final Setting<Address> LISTEN_PEER = add(
            "listen.peer", ValueTypes.address(), "127.0.0.1:7072", "Address for traffic between nodes (TCP and UDP).");
    static final Setting<Optional<String>> ADVERTISE = add(
            "listen.advertise",
            ValueTypes.host(),
            "",
            "Host that this node advertises to peers and clients. Required if `peer` binds all addresses.");
    static final Setting<Boolean> INSECURE = add(
            "listen.insecure",
            ValueTypes.bool(),
            "false",
            "Allows binding non-loopback addresses without access tokens and TLS. The flag is `--insecure`.");
    static final Setting<List<String>> ALLOWED_ORIGINS = add(
            "listen.allowedOrigins",
            ValueTypes.list(Origins.origin(), 64),
            "",
            "Web origins whose scripts may use the data and admin ports from a browser (CORS); `*` allows all."
                    + " Without access tokens, a browser may also address the node by their host names.");

    static final Setting<TlsMode> TLS_MODE = add(
            "tls.mode",
            ValueTypes.tlsMode(),
            "on",
            "With `on`, both HTTP ports use TLS once `cert` is set. `optional` also accepts plain HTTP"
                    + " while clients migrate."
                    + " `off`, also written `tls: off`, is for nodes behind a mesh or proxy that encrypts.");
    static final Setting<Optional<String>> TLS_CERT = add(
            "tls.cert",
            ValueTypes.optionalPath(),
            "",
            "PEM file with this node's certificate, followed by its issuers. Reloaded when it changes.");
    static final Setting<Optional<String>> TLS_KEY = add(
            "tls.key",
            ValueTypes.optionalPath(),
            "",
            "PEM file with the certificate's private key. Not needed if `cert` contains the key.");
    static final Setting<Optional<String>> TLS_CLIENT_CA = add(
            "tls.clientCa",
            ValueTypes.optionalPath(),
            "",
            "PEM file with the certificate authorities (CAs) for client certificates. If it is set,"
                    + " every client needs a certificate.");

    static final Setting<Integer> N = add(
            "replication.n",
            ValueTypes.integer(1, 7),
            "3",
            "Number of replicas of each key in each region at bootstrap. Afterwards, a plan changes it.");
    static final Setting<OptionalInt> R = add(
            "replication.r",
            ValueTypes.keywordOr("majority", ValueTypes.integer(1, 7)),
            "majority",
            "Default number of responses that a read waits for, at most `n`; `majority` follows the size of the replica set.");
    static final Setting<OptionalInt> W = add(
            "replication.w",
            ValueTypes.keywordOr("majority", ValueTypes.integer(1, 7)),
            "majority",
            "Default number of durable acknowledgements that a write waits for, at most `n`.");
    static final Setting<Integer> PR = add(
            "replication.pr",
            ValueTypes.integer(0, 7),
            "0",
            "Number of a read's responses that must come from owners.");
    static final Setting<Integer> PW = add(
            "replication.pw",
            ValueTypes.integer(0, 7),
            "0",
            "Number of a write's acknowledgements that must come from owners.");
    static final Setting<Boolean> SLOPPY = add(
            "replication.sloppy",
            ValueTypes.bool(),
            "true",
            "Enables sloppy quorums: fallbacks take the place of unreachable owners and store hints for them.");
    static final Setting<Integer> HEDGE_READS_FROM = add(
            "replication.hedgeReadsFrom",
            ValueTypes.integer(0, 1_000_000),
            "1000",
            "Saves messages under load: at this many reads per second or more, a shard sends each read to only `r` owners"
                    + " instead of all. It queries the others if a response is late, fails or differs.");
    static final Setting<Integer> PARTITIONS = add(
            "replication.partitions",
            ValueTypes.powerOfTwo(1, 4_096),
            "256",
            "Number of partitions that the key space is divided into. Fixed at bootstrap.");

    static final Setting<Duration> REQUEST_TIMEOUT = add(
            "timeouts.request",
            ValueTypes.duration("10ms", "10m"),
            "2s",
            "Timeout of a request that does not specify one.");
    static final Setting<Duration> REPLICA_TIMEOUT = add(
            "timeouts.replica",
            ValueTypes.duration("5ms", "10m"),
            "1500ms",
            "Timeout for one replica's response. Must be shorter than `request`.");

    static final Setting<Sync> SYNC = add(
            "storage.sync",
            ValueTypes.choice(Sync.class, Sync::text),
            "group",
            "`group` acknowledges a write after an fsync that many writes share. `interval`"
                    + " acknowledges it immediately and fsyncs every `syncInterval`.");
    static final Setting<Duration> SYNC_INTERVAL = add(
            "storage.syncInterval",
            ValueTypes.duration("1ms", "10s"),
            "10ms",
            "Time between two fsyncs under `sync: interval`.");
    static final Setting<Long> SEGMENT_SIZE =
            add("storage.segment", ValueTypes.size("1MiB", "1GiB"), "64MiB", "Size of a log segment.");
    static final Setting<Integer> HIGH_WATERMARK = add(
            "storage.highWatermark",
            ValueTypes.percent(50, 98),
            "90%",
            "Disk usage above which writes are rejected. Reads, deletes and repair continue.");
    static final Setting<Optional<Long>> MAX_HEADROOM = add(
            "storage.maxHeadroom",
            ValueTypes.optionalSize("1GiB", "16TiB"),
            "",
            "While at least this much space is free, the node accepts writes even above `highWatermark`. Use it on a"
                    + " large disk that other files fill. `gramme local` sets 1GiB.");

    static final Setting<Boolean> COMPRESSION = add(
            "storage.compression",
            ValueTypes.bool(),
            "true",
            "Compresses log segments in the background, from feature level 6. If it is `false`, segments that are"
                    + " already packed stay readable.");

    static final Setting<Duration> HINTS_MAX_AGE = add(
            "hints.maxAge",
            ValueTypes.duration("1m", "30d"),
            "3h",
            "Age at which a hint may be dropped if enough owners are known to hold its record.");
    static final Setting<Long> HINTS_MAX_BYTES = add(
            "hints.maxBytes", ValueTypes.size("1MiB", "16TiB"), "2GiB", "Maximum disk space for hints on this node.");

    static final Setting<Duration> REPAIR_INTERVAL = add(
            "repair.interval",
            ValueTypes.duration("1s", "30d"),
            "10m",
            "Period in which anti-entropy compares each partition with each of its other owners.");
    static final Setting<Duration> SCRUB_INTERVAL = add(
            "repair.auditInterval",
            ValueTypes.duration("1s", "365d"),
            "7d",
            "Period of the scrub, which reads every record and compares every Merkle tree with the store.");
    static final Setting<Duration> PURGE_AFTER = add(
            "repair.purgeAfter", ValueTypes.duration("1m", "365d"), "24h", "Age at which a tombstone may be purged.");
    static final Setting<Duration> LEDGER_RETENTION = add(
            "repair.ledgerKeep",
            ValueTypes.duration("1m", "365d"),
            "24h",
            "How long each owner remembers purged keys, so that delayed copies cannot resurrect them.");
    static final Setting<Duration> CLEANUP_AFTER = add(
            "repair.cleanupAfter",
            ValueTypes.duration("1m", "365d"),
            "24h",
            "How long a former owner keeps the data of a partition that has moved away, unless its disk is tight.");
    static final Setting<Long> REPAIR_THROTTLE = add(
            "repair.throttle",
            ValueTypes.rate("64KiB/s", "10GiB/s"),
            "128MiB/s",
            "Maximum combined rate of all background work. Only one eighth of the bytes that compaction processes"
                    + " counts towards it. While the node serves requests, transfers and repair get half of it."
                    + " `gramme repair throttle` changes it on running nodes.");

    static final Setting<Duration> REGIONS_MAX_LAG = add(
            "regions.maxLag",
            ValueTypes.duration("1s", "30d"),
            "1m",
            "Replication lag between regions above which the cluster is reported as unhealthy.");
    static final Setting<Long> REGIONS_THROTTLE = add(
            "regions.throttle",
            ValueTypes.rate("64KiB/s", "10GiB/s"),
            "32MiB/s",
            "Maximum rate at which this node sends stored data to other regions, to fill a new region or to catch"
                    + " up after an outage. It does not limit the replication of new writes.");
    static final Setting<Optional<String>> REGIONS_EMULATION = add(
            "regions.emulation",
            ValueTypes.optionalPath(),
            "",
            "File through which `gramme local` delays and cuts the network between regions, relative to the data"
                    + " directory. Allowed only with a loopback peer address.");

    static final Setting<Duration> GOSSIP_INTERVAL =
            add("gossip.interval", ValueTypes.duration("20ms", "10s"), "200ms", "Time between two rounds of gossip.");
    static final Setting<Duration> PROBE_INTERVAL = add(
            "gossip.probeInterval", ValueTypes.duration("100ms", "1m"), "1s", "Time between two probes of a member.");
    static final Setting<Duration> PROBE_TIMEOUT = add(
            "gossip.probeTimeout",
            ValueTypes.duration("20ms", "30s"),
            "500ms",
            "Timeout of a direct probe, after which other members probe indirectly. Must be shorter"
                    + " than `probeInterval`.");
    static final Setting<Integer> SUSPICION_MULTIPLIER = add(
            "gossip.suspicionMultiplier",
            ValueTypes.integer(1, 20),
            "4",
            "Minimum duration of a suspicion, in probe intervals, for up to ten members. It grows with"
                    + " log10 of the cluster size.");

    static final Setting<Boolean> UPGRADE_AUTO = add(
            "upgrade.auto",
            ValueTypes.bool(),
            "true",
            "Raises the cluster's feature level once all members have run the new release for ten minutes;"
                    + " a downgrade is then no longer possible. If it is `false` on every node, the cluster waits for"
                    + " `gramme cluster upgrade`.");

    static final Setting<Long> MAX_VALUE =
            add("limits.maxValue", ValueTypes.size("1KiB", "8MiB"), "1MiB", "Largest value that a client may write.");
    static final Setting<Integer> MAX_CONNECTIONS = add(
            "limits.connections",
            ValueTypes.integer(16, 1_000_000),
            "10000",
            "Maximum number of open client connections. Reduced if the process has a low open-file limit.");
    static final Setting<Integer> MAX_INFLIGHT = add(
            "limits.inflight",
            ValueTypes.integer(16, 65_536),
            "512",
            "Maximum number of requests in flight on each shard. Further requests get 503 `overloaded`.");
    static final Setting<Integer> MAX_FEEDS = add(
            "limits.feeds",
            ValueTypes.integer(1, 4_096),
            "128",
            "Maximum number of change feeds that this node serves to one access token, including those of near caches. All tokens together can open a quarter more. Further feeds get 503 `overloaded`.");

    static final Setting<Integer> OBJECTIVE_AVAILABILITY = add(
            "objectives.availability",
            new ValueType<>(Objectives.AVAILABILITY_RANGE, Objectives::parseAvailability),
            "99.9%",
            "Availability target for a bucket's requests, unless the bucket has its own objective.");
    static final Setting<Duration> OBJECTIVE_LATENCY = add(
            "objectives.latency",
            new ValueType<>(Objectives.LATENCY_RANGE, Objectives::parseLatency),
            "100ms",
            "Latency target for 99% of the responses, unless the bucket has its own objective.");

    static final Setting<Optional<String>> TOKENS_FILE = add(
            "auth.tokensFile",
            ValueTypes.optionalPath(),
            "",
            "File that contains the list of access tokens, as an alternative to `tokens`.");

    static final Setting<LogLevel> LOG_LEVEL = add(
            "log.level",
            ValueTypes.choice(LogLevel.class, LogLevel::text),
            "info",
            "Least severe level that is written. `debug` adds the connections to other nodes.");
    static final Setting<LogFormat> LOG_FORMAT = add(
            "log.format",
            ValueTypes.choice(LogFormat.class, LogFormat::text),
            "text",
            "Format of the log: one line of text or JSON per event.");
    static final Setting<Optional<String>> LOG_FILE = add(
            "log.file",
            ValueTypes.optionalPath(),
            "",
            "File to log to instead of standard error. At 16 MiB, its content moves to `FILE.1`.");

    static final Setting<TraceExporter> TRACES_EXPORTER = add(
            "traces.exporter",
            ValueTypes.choice(TraceExporter.class, TraceExporter::text),
            "none",
            "Exporter for request traces: `otlp` (OpenTelemetry over HTTP), `zipkin` or `none`.");
    static final Setting<Optional<URI>> TRACES_ENDPOINT = add(
            "traces.endpoint",
            ValueTypes.url(),
            "",
            "URL of the collector. If empty, the exporter's default is used:"
                    + " `http://localhost:4318/v1/traces` or"
                    + " `http://localhost:9411/api/v2/spans`.");
    static final Setting<Map<String, Secret>> TRACES_HEADERS = addSecret(
            "traces.headers",
            TraceHeaders.type(),
            "HTTP headers for the collector, such as an API key. Values are percent-decoded, unless the file gives"
                    + " them as a mapping.");
    static final Setting<Double> TRACES_RATIO = add(
            "traces.ratio",
            ValueTypes.decimal("0", "1"),
            "0.01",
            "Fraction of requests that are traced. A client's `traceparent` header overrides it.");

    /** Obsolete settings, each with the reason it has no effect. A file that contains them still loads. */
    static final Map<String, String> OBSOLETE = Map.of(
            "node.warmUp", "nodes no longer run an internal cluster to warm up the JIT compiler",
            "storage.groupWindow", "an fsync starts as soon as the previous one has finished");

    /** Sections that accept a single value as shorthand, each mapped to the setting that receives the value. */
    static final Map<String, String> SHORTHANDS = Map.of("tls", TLS_MODE.key());

    /** Every setting but {@link #TOKENS}. */
    static final List<Setting<?>> ALL = List.copyOf(ALL_MUTABLE);

    private Schema() {}

    private static <T> Setting<T> add(String key, ValueType<T> type, String defaultText, String description) {
        Setting<T> setting = new Setting<>(key, type, defaultText, false, description);
        ALL_MUTABLE.add(setting);
        return setting;
    }

    private static Setting<Optional<Secret>> addSecret(String key, String description) {
        return addSecret(key, ValueTypes.secret(16), description);
    }

    private static <T> Setting<T> addSecret(String key, ValueType<T> type, String description) {
        Setting<T> setting = new Setting<>(key, type, "", true, description);
        ALL_MUTABLE.add(setting);
        return setting;
    }

    /** All keys, in order. */
    static List<String> keys() {
        List<String> keys = new ArrayList<>(ALL.stream().map(Setting::key).toList());
        keys.add(keys.indexOf(TOKENS_FILE.key()), TOKENS);
        return keys;
    }
}
