package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.ConfigSources.TextFile;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.config.GrammeConfig.Sync;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import java.io.FileNotFoundException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ConfigLoaderTest {
    private static final String HASH = "sha256:" + "0123456789abcdef".repeat(4);

    @Test
    void everythingHasADefault() {
        GrammeConfig config = loadValid("", Map.of(), Map.of()).config();
        assertThat(config.replication())
                .isEqualTo(new GrammeConfig.Replication(
                        3, OptionalInt.empty(), OptionalInt.empty(), 0, 0, true, 256, 1000));
        assertThat(config.timeouts().request()).isEqualTo(Duration.ofSeconds(2));
        assertThat(config.timeouts().replica()).isEqualTo(Duration.ofMillis(1_500));
        assertThat(config.storage().segmentBytes()).isEqualTo(64L << 20);
        assertThat(config.storage().sync()).isEqualTo(Sync.GROUP);
        assertThat(config.hints().maxBytes()).isEqualTo(2L << 30);
        assertThat(config.repair().throttleBytesPerSecond()).isEqualTo(128L << 20);
        assertThat(config.listen().peer()).isEqualTo(new Address("127.0.0.1", 7072));
        assertThat(config.cluster().bootstrapExpect()).isEqualTo(1);
        assertThat(config.node().shards()).isEmpty();
    }

    @Test
    void tracesDefaultToTheStandardEndpointOfTheirExporter() {
        assertThat(loadValid("", Map.of(), Map.of()).config().traces().isOn()).isFalse();
        Map<String, String> defaultUrls = Map.of(
                "otlp", "http://localhost:4318/v1/traces",
                "zipkin", "http://localhost:9411/api/v2/spans");
        defaultUrls.forEach((exporter, url) ->
                assertThat(traces(Map.of("traces.exporter", exporter)).url()).hasToString(url));
        assertThat(traces(Map.of("traces.exporter", "OTLP", "traces.endpoint", "https://collector:4318/"))
                        .url())
                .hasToString("https://collector:4318/v1/traces");
        assertThat(traces(Map.of("traces.exporter", "zipkin", "traces.endpoint", "http://z/spans"))
                        .url())
                .hasToString("http://z/spans");
    }

    private static GrammeConfig.Traces traces(Map<String, String> flags) {
        return loadValid("", Map.of(), flags).config().traces();
    }

    @Test
    void refusesAnInvalidCollectorUrl() {
        for (String invalid :
                List.of("collector:4318", "localhost", "grpc://c:4317", "http://", "http://a b/", "/v1/traces")) {
            assertThat(problems("", Map.of("traces.endpoint", invalid)))
                    .as(invalid)
                    .singleElement()
                    .asString()
                    .contains("a URL such as http://collector:4318");
        }
        for (String urlWithSecret : List.of("http://user:secret@c/", "https://c/v1?Api-Key=secret")) {
            assertThat(problems("", Map.of("traces.endpoint", urlWithSecret)))
                    .singleElement()
                    .asString()
                    .contains("would be exposed");
        }
        assertThat(problems("", Map.of("traces.exporter", "jaeger")))
                .singleElement()
                .asString()
                .contains("one of none, otlp, zipkin");
        assertThat(loadValid("", Map.of(), Map.of("traces.ratio", "1")).warnings())
                .singleElement()
                .asString()
                .contains("nothing is traced");
    }

    @Test
    void readsACompleteConfigurationFile() {
        String text = """
                cluster: {name: demo, seeds: ["127.0.0.1:7072", "127.0.0.1:7172", "127.0.0.1:7272"], bootstrapExpect: 3, secretFile: ""}
                node:    {name: n1, zone: a, weight: 1.0, dataDir: ./data}
                listen:  {data: "127.0.0.1:7070", admin: "127.0.0.1:7071", peer: "127.0.0.1:7072", advertise: ""}
                replication: {n: 3, r: 2, w: 2, pr: 0, pw: 0, sloppy: true, partitions: 256}
                timeouts: {request: 2s, replica: 1500ms}
                storage: {sync: group, groupWindow: 2ms, segment: 64MiB, highWatermark: 90%}
                hints:   {maxAge: 3h, maxBytes: 2GiB}
                repair:  {interval: 10m, purgeAfter: 24h, cleanupAfter: 24h, throttle: 128MiB/s}
                auth:    {tokens: [{name: app, hash: "HASH", allow: [read, write], buckets: ["cart"]}]}
                """;
        GrammeConfig config =
                loadValid(text.replace("HASH", HASH), Map.of(), Map.of()).config();
        assertThat(config.cluster().seeds()).hasSize(3);
        assertThat(config.auth().tokens())
                .containsExactly(new GrammeConfig.Token(
                        "app", HASH.substring(7), List.of(Permission.READ, Permission.WRITE), List.of("cart")));
        GrammeConfig defaults =
                loadValid("", Map.of(), Map.of("cluster.name", "demo")).config();
        assertThat(config.storage()).isEqualTo(defaults.storage());
        assertThat(config.repair()).isEqualTo(defaults.repair());
    }

    @Test
    void readsTheLimitsOfATokenFromTheFile() {
        String text =
                "auth: {tokens: [{name: app, hash: \"" + HASH + "\", allow: [read], requests: 100/s, bytes: %s}]}";
        GrammeConfig.Token token = loadValid(text.formatted("10 MB/s"), Map.of(), Map.of())
                .config()
                .auth()
                .tokens()
                .get(0);
        assertThat(token.requestsPerSecond()).isEqualTo(100);
        assertThat(token.bytes()).isEqualTo(10L << 20);
        assertThat(problems(text.formatted("10/s"), Map.of())).containsExactly("must be a rate from 1KiB/s to 1TiB/s");
    }

    @Test
    void chargesATokenForWorkOnlyTogetherWithALimit() {
        String text = "auth: {tokens: [{name: app, hash: \"" + HASH + "\", allow: [read], chargeWork: %s}]}";
        assertThat(loadValid(text.formatted("true, requests: 100/s"), Map.of(), Map.of())
                        .config()
                        .auth()
                        .tokens())
                .allMatch(GrammeConfig.Token::chargesWork);
        assertThat(problems(text.formatted("true"), Map.of()))
                .containsExactly("must be combined with a limit to charge: requests or bytes");
        assertThat(problems(text.formatted("often"), Map.of())).containsExactly("must be true or false");
    }

    @Test
    void warnsOfATokensBucketThatLooksLikeAPattern() {
        String text = "auth: {tokens: [{name: app, hash: \"" + HASH + "\", allow: [read], buckets: [a, \"red.*\"]}]}";
        assertThat(loadValid(text, Map.of(), Map.of()).warnings())
                .singleElement()
                .asString()
                .contains("the token app", "exact name red.*");
    }

    @Test
    void acceptsSettingsWithoutEffectAndWarnsOnce() {
        Loaded loaded = loadValid(
                "storage: {groupWindow: 2ms}", Map.of("GRAMME_NODE_WARM_UP", "5m"), Map.of("node.warmUp", "0s"));
        assertThat(loaded.warnings())
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("node.warmUp no longer has any effect"),
                        second -> assertThat(second).startsWith("storage.groupWindow no longer has any effect"));
        assertThat(loaded.settings()).noneMatch(setting -> setting.key().equals("node.warmUp"));
    }

    @Test
    void flagsWinOverEnvironmentOverFileOverDefaults() {
        String file = "replication: {r: 1, w: 1, pr: 1}";
        Map<String, String> environment = Map.of("GRAMME_REPLICATION_W", "2", "GRAMME_REPLICATION_PR", "2");
        Loaded loaded = loadValid(file, environment, Map.of("replication.pr", "3"));
        assertThat(loaded.config().replication().n()).isEqualTo(3);
        assertThat(loaded.config().replication().r()).hasValue(1);
        assertThat(loaded.config().replication().w()).hasValue(2);
        assertThat(loaded.config().replication().pr()).isEqualTo(3);
        assertThat(loaded.settings())
                .contains(
                        new ConfigResult.EffectiveSetting("replication.n", "3", "default"),
                        new ConfigResult.EffectiveSetting("replication.r", "1", "gramme.yaml:1"),
                        new ConfigResult.EffectiveSetting("replication.w", "2", "environment GRAMME_REPLICATION_W"),
                        new ConfigResult.EffectiveSetting("replication.pr", "3", "flag --replication.pr"));
    }

    @Test
    void quorumsFollowNUnlessTheyAreConfigured() {
        GrammeConfig.Replication fiveReplicas =
                loadValid("", Map.of(), Map.of("replication.n", "5")).config().replication();
        assertThat(List.of(fiveReplicas.r(), fiveReplicas.w())).containsOnly(OptionalInt.empty());
        Loaded weakQuorum = loadValid("", Map.of(), Map.of("replication.r", "1"));
        assertThat(weakQuorum.warnings()).singleElement().asString().contains("may miss");
        assertThat(load("", Map.of(), Map.of("replication.pw", "4"))).isInstanceOf(Rejected.class);
    }

    @Test
    void reportsAllErrorsAtOnce() {
        String file = """
                cluster:
                  seeds: ["127.0.0.1:7072", "nowhere"]
                  bootstrapExpect: 9
                replication:
                  n: 3
                  r: 4
                  partitions: 100
                  sloppy: maybe
                  w: 2
                  w: 3
                timeouts: {request: 2, replica: 20m}
                storage: {segment: 64XB, sync: gruop, highWatermark: 99%}
                replicaton: {n: 5}
                node: {weigth: 2, shards: 3}
                """;
        Map<String, String> environment = Map.of(
                "GRAMME_HINTS_MAX_AGES", "1h",
                "GRAMME_CLUSTER_SECRET", "short",
                "GRAMME_NODE_SERVICE_HOST", "10.0.0.1",
                "GRAMME_HOME", "/opt/gramme");
        Map<String, String> flags = Map.of("replication.shards", "4", "listen.data", "0.0.0.0:7070");
        Rejected rejected = (Rejected) load(file, environment, flags);
        assertThat(ConfigError.formatAll(rejected.errors())).isEqualTo("""
                17 faults in the configuration:
                  replication.w (gramme.yaml:10): is specified twice
                  replicaton (gramme.yaml:13): unknown key; did you mean replication?
                  node.weigth (gramme.yaml:14): unknown key; did you mean node.weight?
                  GRAMME_HINTS_MAX_AGES (environment): unknown key; did you mean GRAMME_HINTS_MAX_AGE?
                  replication.shards (flag --replication.shards): unknown key; did you mean node.shards?
                  cluster.seeds = "127.0.0.1:7072,nowhere" (gramme.yaml:2): must be a list of at most 64 distinct entries, each host:port; "nowhere" is invalid: the port is missing
                  cluster.secret = *** (environment GRAMME_CLUSTER_SECRET): must be a secret of at least 16 characters, or empty; it has 5
                  node.shards = "3" (gramme.yaml:14): must be auto, or a power of two from 1 to 16; the nearest are 2 and 4
                  replication.sloppy = "maybe" (gramme.yaml:8): must be true or false
                  replication.partitions = "100" (gramme.yaml:7): must be a power of two from 1 to 4096; the nearest are 64 and 128
                  timeouts.request = "2" (gramme.yaml:11): must be a duration from 10ms to 10m (ms, s, m, h, d); the unit is missing
                  timeouts.replica = "20m" (gramme.yaml:11): must be a duration from 5ms to 10m (ms, s, m, h, d)
                  storage.sync = "gruop" (gramme.yaml:12): must be one of group, interval; did you mean group?
                  storage.segment = "64XB" (gramme.yaml:12): must be a size from 1MiB to 1GiB (B, KiB, MiB, GiB, TiB); unknown unit "XB"
                  storage.highWatermark = "99%" (gramme.yaml:12): must be a percentage from 50% to 98%
                  replication.r = "4" (gramme.yaml:6): must be at most replication.n, which is 3
                  listen.data = "0.0.0.0:7070" (flag --listen.data): can be reached from other machines, which requires TLS (tls.cert, tls.key) and auth.tokens; gramme init creates certificates and a token. Behind a mesh or proxy that encrypts, set tls: off. On a trusted network, --insecure waives this requirement""");
    }

    @Test
    void bindsBeyondLoopbackOnlyWithTheInsecureSetting() {
        Map<String, String> exposed = Map.of("listen.data", "10.1.2.3:7070");
        assertThat(((Rejected) load("", Map.of(), exposed)).errors())
                .singleElement()
                .asString()
                .contains("listen.data")
                .contains("--insecure");
        Loaded insecure = loadValid("", Map.of(), Map.of("listen.data", "10.1.2.3:7070", "listen.insecure", "true"));
        assertThat(insecure.warnings())
                .singleElement()
                .asString()
                .contains("listen.data can be reached from other machines");
        for (String loopback : List.of("127.0.0.1:1", "127.9.9.9:1", "localhost:1", "[::1]:1", "[0:0:0:0:0:0:0:1]:1")) {
            assertThat(load("", Map.of(), Map.of("listen.data", loopback))).isInstanceOf(Loaded.class);
        }
        for (String nonLoopback : List.of("0.0.0.0:1", "[::]:1", "[::2]:1", "kv1:1", "127.0.0.1.example.org:1")) {
            assertThat(load("", Map.of(), Map.of("listen.data", nonLoopback)))
                    .as(nonLoopback)
                    .isInstanceOf(Rejected.class);
        }
    }

    @Test
    void bindsBeyondLoopbackWithAuthentication() {
        Map<String, String> exposed = Map.of("listen.data", "10.1.2.3:7070", "listen.admin", "10.1.2.3:7071");
        String tokens = "auth: {tokens: [{name: app, hash: \"" + HASH + "\", allow: [read]}]}\n";
        assertThat(problems(tokens, exposed))
                .hasSize(2)
                .allMatch(text -> text.contains("requires TLS (tls.cert, tls.key);"));
        assertThat(problems("tls: off", exposed)).hasSize(2).allMatch(text -> text.contains("requires auth.tokens;"));
        assertThat(loadValid("tls: off\n" + tokens, Map.of(), exposed).warnings())
                .isEmpty();
        assertThat(problems("listen: {peer: 'kv1:7072'}", Map.of()))
                .singleElement()
                .asString()
                .contains("requires cluster.secret");
        assertThat(loadValid("cluster: {secret: 0123456789abcdef}\nlisten: {peer: 'kv1:7072'}", Map.of(), Map.of())
                        .warnings())
                .isEmpty();
    }

    private static List<String> problems(String file, Map<String, String> flags) {
        return ((Rejected) load(file, Map.of(), flags))
                .errors().stream().map(ConfigError::problem).toList();
    }

    @Test
    void aScalarValueSetsTheTlsMode() {
        for (String value : List.of("off", "OFF", "false", "no")) {
            assertThat(loadValid("tls: " + value, Map.of(), Map.of())
                            .config()
                            .tls()
                            .mode())
                    .as(value)
                    .isEqualTo(TlsMode.OFF);
        }
        assertThat(loadValid("tls:", Map.of("GRAMME_TLS", "optional"), Map.of())
                        .config()
                        .tls()
                        .mode())
                .isEqualTo(TlsMode.OPTIONAL);
        assertThat(loadValid("tls: {mode: off}", Map.of(), Map.of("tls", "on"))
                        .config()
                        .tls()
                        .mode())
                .isEqualTo(TlsMode.ON);
        assertThat(problems("tls: maybe", Map.of())).containsExactly("must be one of on, optional, off");
        assertThat(problems("tls: {key: k.pem}", Map.of()))
                .singleElement()
                .asString()
                .contains("without tls.cert");
    }

    @Test
    void aWildcardPeerBindNeedsAnAdvertisedHost() {
        Map<String, String> flags = Map.of("listen.peer", "0.0.0.0:7072", "listen.insecure", "true");
        assertThat(((Rejected) load("", Map.of(), flags)).errors())
                .singleElement()
                .asString()
                .contains("advertise");
        Map<String, String> advertised = Map.of("GRAMME_LISTEN_ADVERTISE", "kv1");
        assertThat(loadValid("", advertised, flags).warnings())
                .singleElement()
                .asString()
                .contains("cluster.secret");
    }

    @Test
    void bootstrapsAloneOnlyWithoutOtherSeeds() {
        Map<String, String> twoSeeds = Map.of("cluster.seeds", "a:7072,b:7072", "cluster.bootstrapExpect", "1");
        assertThat(((Rejected) load("", Map.of(), twoSeeds)).errors())
                .singleElement()
                .asString()
                .contains("no other seed");
        Map<String, String> oneSeed = Map.of("cluster.seeds", "a:7072", "cluster.bootstrapExpect", "1");
        assertThat(loadValid("", Map.of(), oneSeed).config().cluster().bootstrapExpect())
                .isEqualTo(1);
        Map<String, String> threeSeeds = Map.of("cluster.seeds", "a:7072,b:7072,c:7072");
        assertThat(loadValid("", Map.of(), threeSeeds).config().cluster().bootstrapExpect())
                .isEqualTo(3);
    }

    @Test
    void readsSecretsFromFilesAndNeverShowsThem() {
        Map<String, String> files = Map.of("/run/secret", "a secret from a file\n");
        Loaded fromFile = loadValid("cluster: {secretFile: /run/secret}", Map.of(), Map.of(), files);
        assertThat(fromFile.config().cluster().secret()).contains(new Secret("a secret from a file"));
        Loaded fromEnvironment = loadValid("", Map.of("GRAMME_CLUSTER_SECRET", "a secret in a variable"), Map.of());
        String printed = ConfigPrinter.print(fromEnvironment.settings(), true) + fromEnvironment.config();
        assertThat(printed).contains("***").doesNotContain("variable\"").doesNotContain("a secret in");
        Rejected missing = (Rejected) load("cluster: {secretFile: /none}", Map.of(), Map.of());
        assertThat(missing.errors()).singleElement().asString().contains("cannot be read");
        Rejected conflicting = (Rejected)
                load("cluster: {secretFile: /run/secret, secret: \"a secret in the file\"}", Map.of(), Map.of(), files);
        assertThat(conflicting.errors()).singleElement().asString().contains("set only one");
    }

    @Test
    void thePrintedConfigurationLoadsUnchanged() {
        Map<String, String> flags =
                Map.of("cluster.seeds", "[::1]:7072,b:7072", "replication.n", "5", "log.format", "json");
        Loaded first = loadValid("", Map.of(), flags);
        for (boolean withOrigin : new boolean[] {false, true}) {
            Loaded second = loadValid(ConfigPrinter.print(first.settings(), withOrigin), Map.of(), Map.of());
            assertThat(second.config()).isEqualTo(first.config());
        }
    }

    @Test
    void reportsAMalformedFileWithTheLine() {
        assertThat(((Rejected) load("replication:\n  n: [1", Map.of(), Map.of())).errors())
                .singleElement()
                .asString()
                .startsWith("gramme.yaml:2");
        for (String text : List.of("- a\n- b", "just text", "replication: 3", "? [a]\n: 1", "!!java.io.File {a: 1}")) {
            assertThat(load(text, Map.of(), Map.of())).as(text).isInstanceOf(Rejected.class);
        }
    }

    @Test
    void errorsInTokensNameTheEntry() {
        String text = """
                auth:
                  tokens:
                    - {name: app, hash: "sha256:12", allow: [read, wirte]}
                    - {name: app, hahs: x}
                """;
        assertThat(ConfigError.formatAll(((Rejected) load(text, Map.of(), Map.of())).errors()))
                .isEqualTo("""
                        6 faults in the configuration:
                          auth.tokens[0].hash = *** (gramme.yaml:3): must be sha256: and the 64 hex digits of the token's SHA-256
                          auth.tokens[0].allow = wirte (gramme.yaml:3): must be one of read, write, admin, backup
                          auth.tokens[1].hahs (gramme.yaml:4): unknown key; did you mean hash?
                          auth.tokens[1].hash (gramme.yaml:4): is missing
                          auth.tokens[1].allow (gramme.yaml:4): must be a list of read, write, admin, backup
                          auth.tokens = app (gramme.yaml:4): is the name of two tokens""");
    }

    @Test
    void aBackupTokenCannotBeRestrictedToBuckets() {
        String text = "auth: {tokens: [{name: agent, hash: 'sha256:" + "0".repeat(64) + "', allow: [backup]%s}]}";
        loadValid(text.formatted(""), Map.of(), Map.of());
        assertThat(((Rejected) load(text.formatted(", buckets: [cart]"), Map.of(), Map.of())).errors())
                .singleElement()
                .asString()
                .contains("auth.tokens[0].buckets", "backup applies to the whole cluster");
    }

    @Test
    void environmentNamesMayOmitUnderscores() {
        assertThat(loadValid("", Map.of("GRAMME_NODE_DATADIR", "/x"), Map.of())
                        .config()
                        .node()
                        .dataDir())
                .isEqualTo("/x");
        Map<String, String> bothSpellings = Map.of("GRAMME_NODE_DATADIR", "/x", "GRAMME_NODE_DATA_DIR", "/y");
        assertThat(load("", bothSpellings, Map.of())).isInstanceOf(Rejected.class);
    }

    @Test
    void acceptsAnEmptyFileOnlyForThePreviousSecret() {
        String file = "cluster: {secretFile: /run/secret, previousSecretFile: /run/previous}";
        Map<String, String> files = Map.of("/run/secret", "a secret from a file", "/run/previous", "\n");
        Loaded loaded = loadValid(file, Map.of(), Map.of(), files);
        assertThat(loaded.config().cluster().secret()).isPresent();
        assertThat(loaded.config().cluster().previousSecret()).isEmpty();
        ConfigResult emptySecret =
                load(file, Map.of(), Map.of(), Map.of("/run/secret", "", "/run/previous", "a secret from a file"));
        assertThat(emptySecret.toString()).contains("names an empty file");
    }

    private static Loaded loadValid(String file, Map<String, String> environment, Map<String, String> flags) {
        return loadValid(file, environment, flags, Map.of());
    }

    private static Loaded loadValid(
            String file, Map<String, String> environment, Map<String, String> flags, Map<String, String> files) {
        ConfigResult result = load(file, environment, flags, files);
        assertThat(result).isInstanceOf(Loaded.class);
        return (Loaded) result;
    }

    private static ConfigResult load(String file, Map<String, String> environment, Map<String, String> flags) {
        return load(file, environment, flags, Map.of());
    }

    private static ConfigResult load(
            String file, Map<String, String> environment, Map<String, String> flags, Map<String, String> files) {
        return ConfigLoader.load(
                new ConfigSources(Optional.of(new TextFile("gramme.yaml", file)), environment, flags, path -> {
                    if (!files.containsKey(path)) {
                        throw new FileNotFoundException(path);
                    }
                    return files.get(path);
                }));
    }
}
