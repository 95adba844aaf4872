package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConcurrentQueries;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.NodeUsage;
import io.gramme.cli.api.OversizedKeys;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.RetryPolicy;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.BatchNodes;
import io.gramme.cli.data.GetCommand;
import io.gramme.cli.data.IndexDefinition;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.data.Pager;
import io.gramme.cli.output.Json;
import io.gramme.cli.output.ProgressBar;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The cluster into which a backup is restored, or with which it is compared. Its reads need a majority of owners. */
final class LiveCluster {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration COVERAGE_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(5);
    private static final int PAGE_SIZE = 500;

    /** The size of a record that a node can store, whatever its heap is. */
    static final long COMMON_RECORD_BYTES = 17 << 20;

    private final CliContext cli;
    private final NodeHttp http;
    private final AdminClient admin;
    private final JsonNode ring;
    private final BatchNodes batchNodes;
    private volatile long clockOffsetMillis;
    private volatile long maxRecordBytes = 32 << 20;
    private @Nullable RecordLimit recordLimit;

    LiveCluster(CliContext cli) {
        this.cli = cli;
        this.http = cli.http(REQUEST_TIMEOUT);
        this.admin = AdminClient.of(cli);
        this.ring =
                http.send(cli.baseUris(), CliRequest.get("/v1/ring")).orFail().json();
        this.batchNodes = new BatchNodes(cli, ring, REQUEST_TIMEOUT);
    }

    /** The key as it is written in a command. */
    static String describe(KeyName name) {
        return PrintableName.escapeControls(name.toString());
    }

    /** The key that a batch's operation names. */
    static KeyName keyOf(JsonNode operation) {
        return JsonNames.keyOf(operation, String.valueOf(JsonNames.get(operation, "bucket")), operation.has("strong"));
    }

    BatchNodes batchNodes() {
        return batchNodes;
    }

    private String requestTimeout() {
        return CliContext.formatDuration(Collections.min(List.of(cli.timeoutOr(REQUEST_TIMEOUT), REQUEST_TIMEOUT)));
    }

    String id() {
        return ring.path("cluster").asText();
    }

    boolean hasStrongKeys() {
        return ring.path(StrongSupport.ENABLED_FIELD).asBoolean();
    }

    /** The highest N of any region. */
    int replicas() {
        return ring.path("regions").findValues("n").stream()
                .mapToInt(JsonNode::asInt)
                .reduce(ring.path("n").asInt(), Math::max);
    }

    /** A majority of the largest replica set, unless another set is smaller than that while N changes. */
    int majority() {
        IntSummaryStatistics sizes = Json.list(ring.path("rows"), JsonNode::size).stream()
                .mapToInt(size -> size)
                .summaryStatistics();
        return Math.min(sizes.getMax() / 2 + 1, sizes.getMin());
    }

    /** The cluster's time and the state of its backups. Fails below the feature level that restores need. */
    JsonNode source() {
        JsonNode source = BackupRoutes.fetch(admin, BackupRoutes.SOURCE);
        maxRecordBytes = source.path("maxRecordBytes").asLong(maxRecordBytes);
        return source;
    }

    /** The size of the largest record on the contacted node, as of the last {@link #source}. */
    long maxRecordBytes() {
        return maxRecordBytes;
    }

    /**
     * The size of the largest record that every responding member can store.
     *
     * @param silentMembers the names of the other members, which may store only {@link #COMMON_RECORD_BYTES}
     */
    record RecordLimit(long bytes, List<String> silentMembers) {}

    /** The first call queries the members. */
    synchronized RecordLimit recordLimit() {
        if (recordLimit == null) {
            List<Member> members = Json.list(ring.path("members"), Member::of);
            List<RecordLimit> limits = ConcurrentQueries.queryAll(members, MEMBER_TIMEOUT, this::limitOf, this::silent);
            recordLimit = new RecordLimit(
                    limits.stream().map(RecordLimit::bytes).reduce(maxRecordBytes, Math::min),
                    limits.stream()
                            .flatMap(limit -> limit.silentMembers().stream())
                            .toList());
        }
        return recordLimit;
    }

    private RecordLimit limitOf(Member member) {
        if (!member.isAlive()) {
            return silent(member);
        }
        try {
            JsonNode source = admin.connectTo(member).fetch(BackupRoutes.SOURCE);
            return new RecordLimit(source.path("maxRecordBytes").asLong(COMMON_RECORD_BYTES), List.of());
        } catch (CommandFailure unreachable) {
            return silent(member);
        }
    }

    private RecordLimit silent(Member member) {
        return new RecordLimit(Long.MAX_VALUE, List.of(member.name()));
    }

    long timeMillis() {
        long millis = source().path("time").asLong();
        clockOffsetMillis = millis - System.nanoTime() / 1_000_000;
        return millis;
    }

    /** The result of the last {@link #timeMillis}, plus the time since then. May be called by several threads. */
    long estimateMillis() {
        return clockOffsetMillis + System.nanoTime() / 1_000_000 + 1;
    }

    long timeOrEstimateMillis() {
        try {
            return timeMillis();
        } catch (CommandFailure unavailable) {
            return estimateMillis();
        }
    }

    /** The highest lag towards the home region or the contacted one; {@link Long#MAX_VALUE} if one is not known. */
    long regionLagMillis() {
        long towardsHome = highestLag(Json.list(source().path("regionLagMillis"), JsonNode::asLong));
        if (ring.path("regions").size() < 2) {
            return towardsHome;
        }
        List<Long> towardsLocal = admin.fetch("/v1/admin/regions")
                .path("regions")
                .valueStream()
                .flatMap(region -> region.path("lag").valueStream())
                .filter(lag -> lag.path("to").equals(ring.path("region")))
                .map(lag -> Math.round(1_000 * lag.path("seconds").asDouble()))
                .toList();
        return Math.max(towardsHome, highestLag(towardsLocal));
    }

    private long highestLag(List<Long> lagsOfOtherRegions) {
        return lagsOfOtherRegions.size() < ring.path("regions").size() - 1
                ? Long.MAX_VALUE
                : lagsOfOtherRegions.stream().reduce(0L, Math::max);
    }

    JsonNode settings(String bucket) {
        return send(CliRequest.get(DocumentSupport.settingsPath(bucket)))
                .orFail()
                .json();
    }

    /**
     * Returns whether the settings were applied. The keys are already restored, so a cluster that has no such settings,
     * or a token that may not change them, causes only a warning.
     */
    boolean patchPolicy(String bucket, JsonNode policy) {
        CliResponse response = send(CliRequest.json("PATCH", DocumentSupport.settingsPath(bucket), policy));
        boolean isForbidden = response.problemType().equals("forbidden");
        if (isForbidden || BucketPolicies.isUnsupported(cli, response)) {
            String need = isForbidden ? "the cluster's administrator" : "feature level 7";
            cli.console().warn("the settings " + policy + " of " + bucket + " need " + need + ", and are not restored");
            return false;
        }
        response.orFail();
        return true;
    }

    /** Whether a bucket has reached its quota on any member that responds and knows the quota already. */
    boolean isFull(String bucket) {
        List<Member> members = Json.list(ring.path("members"), Member::of);
        return NodeUsage.collect(admin, members, bucket, MEMBER_TIMEOUT).stream()
                .anyMatch(usage -> usage.report().at("/buckets/0/used").asDouble() >= 1);
    }

    void putSettings(String bucket, JsonNode settings, boolean discardsSiblings) {
        send(CliRequest.json("PUT", DocumentSupport.settingsPath(bucket, discardsSiblings), settings))
                .orFail();
    }

    /** Returns a bucket's indexes, by name. */
    Map<String, IndexDefinition> indexes(String bucket) {
        return send(CliRequest.get(indexesPath(bucket)))
                .orFail()
                .json()
                .path("indexes")
                .valueStream()
                .collect(Collectors.toMap(index -> index.path("name").asText(), IndexDefinition::of));
    }

    /** Returns the status of the index, or a missing node if the cluster has no room for it. */
    JsonNode createIndex(String bucket, String name, IndexDefinition index, boolean skipsArrays) {
        JsonNode definition = skipsArrays ? index.toJson().put("entersArrays", false) : index.toJson();
        CliResponse response =
                send(CliRequest.json("PUT", indexesPath(bucket) + "/" + KeyName.percentEncode(name), definition));
        if (skipsArrays && response.status() == HttpURLConnection.HTTP_BAD_REQUEST) {
            // Nodes before release 0.7.0 choose the rule themselves.
            return createIndex(bucket, name, index, false);
        } else if (response.status() == HttpURLConnection.HTTP_CONFLICT) {
            // An index can be created later, so a limit on their number must not keep the data from being restored.
            cli.console()
                    .warn("the index " + name + " is not restored: "
                            + response.failure().getMessage());
            return MissingNode.getInstance();
        }
        return response.orFail().json();
    }

    private static String indexesPath(String bucket) {
        return "/v1/indexes/" + KeyName.percentEncode(bucket);
    }

    void mergeTokens(JsonNode tokens) {
        CliRequest merge = CliRequest.json("POST", BackupRoutes.STATUS + "/tokens", tokens);
        JsonNode result = retry(() -> admin.send(merge)).orFail().json();
        cli.console().note("access tokens added: " + result.path("added").size());
        for (JsonNode token : result.path("skipped")) {
            cli.console()
                    .warn("the token " + token.path("name").asText() + " was not restored: "
                            + token.path("reason").asText());
        }
        result.path("notes").forEach(note -> cli.console().warn(note.asText()));
    }

    private CliResponse send(CliRequest request) {
        return retry(() -> http.send(cli.baseUris(), request));
    }

    /** Changes of settings, indexes and tokens are idempotent, so they are repeated even after an unknown outcome. */
    private static CliResponse retry(Supplier<CliResponse> request) {
        return new RetryPolicy().outlastingOverload().send((number, headers) -> request.get());
    }

    /** Receives a key with its siblings, context and ETag. */
    @FunctionalInterface
    interface KeyReader {
        void accept(KeyName key, byte[] line) throws IOException;
    }

    /** Lists a bucket's plain keys, items and strong keys, but no locks. Fails unless the list is complete. */
    void list(String bucket, @Nullable String prefix, boolean withStrong, KeyReader reader) throws IOException {
        try (ProgressBar bar = new ProgressBar(cli.console(), "list " + PrintableName.escapeControls(bucket), "keys")) {
            long count = 0;
            for (boolean strong : withStrong && hasStrongKeys() ? List.of(false, true) : List.of(false)) {
                Pager pager = new Pager("keys", (limit, cursor) -> page(bucket, prefix, strong, cursor));
                while (pager.hasNext()) {
                    for (JsonNode entry : pager.next()) {
                        if (!strong || !GetCommand.isLock(entry.path("siblings").path(0))) {
                            reader.accept(
                                    JsonNames.keyOf(entry, bucket, strong),
                                    Json.compact(entry).getBytes(StandardCharsets.UTF_8));
                        }
                        bar.showAt(++count, pager.progress());
                    }
                }
            }
        }
    }

    /** Whether a bucket has a key of any kind, or a lock. */
    boolean hasKeys(String bucket) {
        return new Pager("keys", (limit, cursor) -> page(bucket, null, false, cursor)).findsKey()
                || (hasStrongKeys()
                        && new Pager("keys", (limit, cursor) -> page(bucket, null, true, cursor)).findsKey());
    }

    private int listQuorum() {
        return Math.max(majority(), OversizedKeys.mayExist(ring) ? OversizedKeys.largestQuorum(ring) : 0);
    }

    private CliResponse page(String bucket, @Nullable String prefix, boolean strong, @Nullable String cursor) {
        QueryStringBuilder query = new QueryStringBuilder()
                .add("prefix", prefix)
                .add("limit", PAGE_SIZE)
                .add("cursor", cursor)
                .add("values", true)
                .add("timeout", requestTimeout())
                .add("items", strong ? null : "true")
                .add("r", strong ? null : Integer.toString(listQuorum()));
        CliResponse response = Pager.fetch(
                cli, Pager.keysPath(bucket, strong) + query, page -> Pager.isPartial(page) || page.isRetryable());
        if (Pager.isPartial(response)) {
            throw new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    "the bucket " + bucket + " cannot be listed completely, because some partitions lack a majority"
                            + " of their owners; nothing was changed",
                    "gramme cluster health");
        }
        return response;
    }

    /**
     * Waits until the backup has every write that the cluster has acknowledged so far.
     *
     * @param remedy the next step if it does not
     * @return a point that includes those writes, and none that begins after this method has returned
     */
    RestorePoint awaitBackup(Repository repository, String remedy) throws IOException {
        JsonNode source = source();
        long nowMillis = BackupRoutes.presentMillis(source);
        JsonNode status = source.path("backup");
        String state = status.path("stalled").asBoolean()
                ? "stalled"
                : status.path("state").asText();
        if (!state.equals("on")) {
            throw new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    "backups are " + state + ", so the backup does not cover the present",
                    remedy);
        }
        cli.console().note("waiting until the backup covers the present");
        Catalog catalog = new Catalog(repository);
        Duration timeout = cli.timeoutOr(COVERAGE_TIMEOUT);
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            Commit.Mark mark = catalog.newestMark();
            if (mark.complete() >= nowMillis) {
                return catalog.at(mark.at(), true);
            }
            requireNewestKey(repository, remedy);
            Await.pause(Duration.ofSeconds(1));
        }
        throw new CommandFailure(
                ExitCodes.UNAVAILABLE,
                "the backup at " + repository.location() + " does not cover the present after "
                        + CliContext.formatDuration(timeout),
                remedy);
    }

    /** The commits that an outdated key file cannot open would look like a backup that has stalled. */
    private static void requireNewestKey(Repository repository, String remedy) throws IOException {
        try {
            repository.requireNewestKey();
        } catch (BackupException lacksKey) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the key file does not open the newest commits at " + repository.location()
                            + "; pass the file that the last gramme backup rotate-key wrote with --key-file",
                    remedy);
        }
    }
}
