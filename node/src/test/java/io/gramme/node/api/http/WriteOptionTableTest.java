package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.WriteProbe.Column;
import io.gramme.node.api.http.WriteProbe.Kind;
import io.gramme.node.api.http.WriteProbe.Operation;
import io.gramme.node.app.RegionFixture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every write option against every kind of key. In a cell, {@code E} means that the option's effect was observed,
 * {@code R} that the write was refused and changed nothing, and {@code -} that the write succeeded without the effect.
 * The manual documents each {@code -}:
 *
 * <ul>
 *   <li>A write without a value has no use for a TTL, metadata, a content type or a size limit, and a document is
 *       always JSON. A lock has its own TTL.
 *   <li>In an lww bucket, the later write wins whatever its context.
 *   <li>{@code requireContext} guards the puts of plain keys and items, and deletes always need a context or force.
 * </ul>
 */
@Tag("full")
class WriteOptionTableTest {
    /**
     * The columns are put, delete, patch (~) and add (+), and for a lock acquire, renew (n) and release. An {@code
     * mitem} is an item in a merge bucket.
     */
    private static final String SINGLE_REQUESTS = """
                            plain  lww    item   mitem  doc    strong lock
                            p d    p d    p d    p d ~  p d ~  p d +  a n r
            w               E E    E E    E E    E E E  E E E  R R R  R R R
            pw              E E    E E    E E    E E E  E E E  R R R  R R R
            regions         E E    E E    E E    E E E  E E E  R R R  R R R
            ttl             E R    E R    E R    E R E  E R E  E R E  E E R
            returnbody      E R    E R    E R    E R E  E R E  R R R  R R R
            siblings        E R    E R    E R    E R E  E R E  R R R  R R R
            force           R E    R E    R E    R E R  R E R  R R R  R R R
            context         E E    - -    E E    E E E  E E E  R R R  R R R
            ifMatch         E E    E E    E E    E E E  E E E  E E E  R R R
            ifNoneMatch     E E    E E    E E    E E E  E E E  E E E  R R R
            idempotencyKey  E E    E E    E E    E E E  E E E  E E E  E E E
            sequence        R R    R R    R R    R R E  R R E  R R R  R R R
            repeat          E E    E E    E E    E E E  E E E  E E E  E E E
            since           R R    R R    R R    R R R  R R R  E E E  E E E
            fence           R R    R R    R R    R R R  R R R  E E E  R R R
            metadata        E -    E -    E -    R - R  R - R  E - R  R - -
            contentType     E -    E -    E -    - - R  - - R  E - -  - - -
            requireContext  E -    E -    E -    E - -  E - -  - - -  - - -
            bucketTtl       E -    E -    E -    E - E  E - E  E - E  - - -
            maxValueBytes   E -    E -    E -    E - E  E - E  E - -  - - -
            """;

    private static final String BATCHES = """
                            plain  lww    item   mitem  doc    strong
                            p d    p d    p d    p d ~  p d ~  p d +
            w               E E    E E    E E    E E E  E E E  R R R
            pw              E E    E E    E E    E E E  E E E  R R R
            regions         E E    E E    E E    E E E  E E E  R R R
            ttl             E -    E -    E -    E - E  E - E  E - E
            returnbody      R R    R R    R R    R R R  R R R  R R R
            siblings        E E    E E    E E    E E E  E E E  R R R
            force           R E    R E    R E    R E R  R E R  R R R
            context         E E    - -    E E    E E E  E E E  R R R
            ifMatch         E E    E E    E E    E E E  E E E  E E E
            ifNoneMatch     E E    E E    E E    E E E  E E E  E E E
            idempotencyKey  E E    E E    E E    E E E  E E E  E E E
            sequence        R R    R R    R R    R R E  R R E  R R R
            repeat          E E    E E    E E    E E E  E E E  E E E
            since           R R    R R    R R    R R R  R R R  E E E
            fence           R R    R R    R R    R R R  R R R  E E E
            metadata        E -    E -    E -    R - R  R - R  E - R
            contentType     E -    E -    E -    - - R  - - R  E - -
            requireContext  E -    E -    E -    E - -  E - -  - - -
            bucketTtl       E -    E -    E -    E - E  E - E  E - E
            maxValueBytes   E -    E -    E -    E - E  E - E  E - -
            """;

    /** The rows that are bucket settings. Each has buckets of its own, whose names start with the row's. */
    private static final Map<String, String> SETTINGS = Map.of(
            "requireContext", ",'requireContext':true",
            "bucketTtl", ",'ttl':'2s'",
            "maxValueBytes", ",'maxValueBytes':30",
            "default", "");

    private static final String FUTURE_VERSION = Long.toString(Long.MAX_VALUE);

    private SimHttpCluster healthy;
    private SimHttpCluster degraded;
    private int keyCount;

    /** Writes with the option, and returns whether it had its effect. */
    private Predicate<WriteProbe> effectOf(String option) {
        return switch (option) {
            case "w", "pw" -> key -> needsMissingNodes(key, option, "3", "2");
            case "regions" -> key -> needsMissingNodes(key, option, "each", "local");
            case "ttl" -> key -> expires(key, "ttl", "2s");
            case "returnbody" ->
                key -> key.prepareUnlessCreating()
                        .write(option, "true")
                        .body()
                        .equals(key.read().text());
            case "siblings" -> WriteOptionTableTest::rejectsOnlyAStaleContext;
            case "force" ->
                key -> key.prepare().write(option, "true").isApplied()
                        && key.prepare().write(option, "false").failedWith(428);
            case "context" -> WriteOptionTableTest::keepsOnlyTheConcurrentChange;
            case "ifMatch" ->
                key -> key.prepare().write(option, "\"0\"").failedWith(412)
                        && key.write(option, key.etag()).isApplied();
            case "ifNoneMatch" -> key -> key.prepare().write(option, "*").failedWith(412);
            case "idempotencyKey" -> key -> appliesOnce(key, option, "id-1");
            case "sequence" -> key -> appliesOnce(key, option, "sender:1");
            case "repeat" -> WriteOptionTableTest::reportsThatARepeatMayHaveBeenApplied;
            case "since" ->
                key -> key.prepare()
                        .write("idempotencyKey", "id-1", option, FUTURE_VERSION)
                        .failedWith(409);
            case "fence" ->
                key -> key.prepare().write(option, "5").isApplied()
                        && key.prepare().write(option, "4").failedWith(412);
            case "metadata" -> key -> isReturned(key, option, "a note", "Gramme-Meta-Note");
            case "contentType" -> key -> isReturned(key, option, "text/x-note", "Content-Type");
            case "requireContext" ->
                key -> key.prepare().write().failedWith(428)
                        && key.write("context", key.context()).isApplied();
            case "bucketTtl" -> this::expires;
            case "maxValueBytes" -> WriteOptionTableTest::rejectsOnlyALargeValue;
            default -> throw new AssertionError(option);
        };
    }

    private static boolean needsMissingNodes(WriteProbe key, String option, String tooMany, String available) {
        return key.prepare().write(option, available).isApplied()
                && key.prepare().write(option, tooMany).status() >= 503;
    }

    private boolean expires(WriteProbe key, String... options) {
        boolean existed = key.prepareUnlessCreating().write(options).isApplied()
                && key.read().status() == 200;
        if (existed) {
            // Longer than the TTL with a lock's grace period, and shorter than a lock's default TTL.
            healthy.run(Duration.ofSeconds(7));
        }
        return existed && key.read().status() == 404;
    }

    private static boolean rejectsOnlyAStaleContext(WriteProbe key) {
        String stale = key.prepare().context();
        key.writeConcurrently();
        if (!key.hasVersions()) {
            return key.write("siblings", "reject").failedWith(409);
        }
        return key.write("siblings", "reject", "context", stale).failedWith(409)
                && key.write("siblings", "reject", "context", key.context()).isApplied();
    }

    private static boolean keepsOnlyTheConcurrentChange(WriteProbe key) {
        String context = key.prepare().context();
        key.writeConcurrently();
        key.write("context", context);
        Response read = key.read();
        return read.status() != 404
                && read.text().contains("\"other\"")
                && !read.text().contains("\"old\"");
    }

    private static boolean appliesOnce(WriteProbe key, String option, String id) {
        WriteProbe.Result first = key.prepare().write(option, id);
        WriteProbe.Result second = key.prepare().again().write(option, id);
        return first.isApplied() && second.status() < 300 && !second.changed();
    }

    /** A key refuses a late repeat that it does not know, and a strong key reports an unknown outcome. */
    private static boolean reportsThatARepeatMayHaveBeenApplied(WriteProbe key) {
        key.prepare();
        if (key.hasVersions()) {
            return key.write("idempotencyKey", "id-1", "repeat", "late").failedWith(409);
        }
        WriteProbe.Result first = key.write("idempotencyKey", "id-1", "since", FUTURE_VERSION);
        WriteProbe.Result repeat = key.write("idempotencyKey", "id-2", "since", FUTURE_VERSION, "repeat", "true");
        return first.body().contains(json("'outcome':'none'")) && repeat.body().contains(json("'outcome':'unknown'"));
    }

    private static boolean isReturned(WriteProbe key, String option, String value, String header) {
        return key.prepareUnlessCreating().write(option, value).isApplied()
                && value.equals(key.read().header(header));
    }

    private static boolean rejectsOnlyALargeValue(WriteProbe key) {
        key.prepare().padding = 30;
        WriteProbe.Result large = key.write();
        key.padding = 0;
        return (large.failedWith(413) || large.failedWith(409)) && key.write().isApplied();
    }

    @Test
    void eachOptionOfASingleRequestHasItsEffectOrIsRefused() {
        assertThat(observe(SINGLE_REQUESTS, false)).isEqualTo(SINGLE_REQUESTS);
    }

    @Test
    void eachOptionInABatchHasItsEffectOrIsRefused() {
        assertThat(observe(BATCHES, true)).isEqualTo(BATCHES);
    }

    @Test
    void refusesTheOperationsThatTheTablesOmit() {
        SimHttpClient http =
                new SimHttpClient(withBuckets(SimHttpCluster.start(3)).data(0));
        for (String key : List.of("kv/defaultkeep/k", "kv/defaultlww/k", "items/defaultkeep/k/s")) {
            new DocumentClient(http).expectRejected(409, "wrong-type", "/v1/" + key, "{'inc':{'':1}}");
            http.expect(405, "POST /v1/" + key + "?add=1");
            http.expect(404, "GET /v1/" + key);
        }
        http.expect(405, "POST /v1/kv/defaultmerge/k?add=1");
        http.expect(405, "PATCH /v1/strong/defaultkeep/k {}");
        http.expect(405, "PATCH /v1/locks/defaultkeep/k {}");
    }

    @Test
    void aBatchRefusesTheHeadersOfASingleWrite() {
        SimHttpClient http = new SimHttpClient(SimHttpCluster.start(3).data(0));
        String batch = json("POST /v1/batch [{'op':'put','bucket':'b','key':'k','text':'x'}]");
        for (String header : List.of(
                "If-Match", "If-None-Match", "Gramme-Context", "Gramme-Sequence", "Gramme-Fence", "Gramme-Since")) {
            http.expectRejected(400, "unsupported-header", batch, header, "1");
        }
        http.expect(404, "GET /v1/kv/b/k");
    }

    private static SimHttpCluster withBuckets(SimHttpCluster cluster) {
        SimHttpClient http = new SimHttpClient(cluster.withStrongKeys().data(0));
        SETTINGS.forEach((prefix, setting) -> List.of("keep", "lww", "merge")
                .forEach(mode -> http.expect(
                        201,
                        json("PUT /v1/buckets/" + prefix + mode + " {'siblings':'" + mode + "'" + setting + "}"))));
        return cluster;
    }

    /** Returns the table with the same headings and rows, and the cells that the cluster produces. */
    private String observe(String table, boolean inBatch) {
        healthy = withBuckets(SimHttpCluster.start(3));
        degraded = withBuckets(RegionFixture.bootstrap("eu:3,us:3", Duration.ofMillis(2)).http);
        List.of(2, 4, 5).forEach(degraded.nodes()::stop);
        degraded.run(Duration.ofSeconds(20));
        List<String> lines = table.lines().toList();
        List<String> observed = new ArrayList<>(lines.subList(0, 2));
        for (String line : lines.subList(2, lines.size())) {
            String option = line.substring(0, line.indexOf(' '));
            StringBuilder row = new StringBuilder(String.format("%-16s", option));
            for (Kind kind : Kind.values()) {
                List<String> cells = operationsOf(kind, inBatch).stream()
                        .map(operation -> cell(option, new Column(kind, operation, inBatch)))
                        .toList();
                row.append(String.format("%-7s", String.join(" ", cells)));
            }
            observed.add(row.toString().stripTrailing());
        }
        return String.join("\n", observed) + "\n";
    }

    private static List<Operation> operationsOf(Kind kind, boolean inBatch) {
        return switch (kind) {
            case PLAIN, LWW, ITEM -> List.of(Operation.PUT, Operation.DELETE);
            case MERGE_ITEM, DOCUMENT -> List.of(Operation.PUT, Operation.DELETE, Operation.PATCH);
            case STRONG -> List.of(Operation.PUT, Operation.DELETE, Operation.ADD);
            case LOCK -> inBatch ? List.of() : List.of(Operation.ACQUIRE, Operation.RENEW, Operation.RELEASE);
        };
    }

    private String cell(String option, Column column) {
        boolean needsFaults =
                List.of("w", "pw", "regions").contains(option) && column.kind().compareTo(Kind.STRONG) < 0;
        SimHttpClient http = new SimHttpClient((needsFaults ? degraded : healthy).data(0));
        WriteProbe key =
                new WriteProbe(http, column, SETTINGS.containsKey(option) ? option : "default", "k" + keyCount++);
        try {
            return effectOf(option).test(key) ? "E" : key.wasApplied ? "-" : "?";
        } catch (WriteProbe.RefusedException refused) {
            return "R";
        }
    }
}
