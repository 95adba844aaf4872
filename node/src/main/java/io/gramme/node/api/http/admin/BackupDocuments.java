package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.health.RegionHealth;
import io.gramme.node.api.health.UnmetCondition;
import io.gramme.node.api.http.data.BucketSettingsJson;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.access.AccessTokenEditor;
import io.gramme.node.cluster.backup.BackupRegistry;
import io.gramme.node.cluster.backup.BackupReport;
import io.gramme.node.cluster.backup.BackupReport.Range;
import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.buckets.BucketRegistry;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.OwnerLiveness;
import io.gramme.node.cluster.metadata.MetadataMap.ReplicationResult;
import io.gramme.node.replication.region.RegionLag;
import io.gramme.node.replication.region.RegionStatus;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The JSON documents that a node exchanges with backup agents. A method that accepts a document throws {@link
 * IllegalArgumentException}, with a message for the client, before it changes anything. Confined to the control loop.
 */
public final class BackupDocuments {
    private static final int MAX_LIST_SIZE = 20;
    private static final int MAX_NAME_LENGTH = 200;
    private static final int MAX_TEXT_LENGTH = 1_000;
    private static final long NOTABLE_LAG_MILLIS = 10_000;
    /** The end of the year 9999. */
    private static final long MAX_TIME_MILLIS = 253_402_300_799_999L;

    private final BackupRegistry backup;
    private final Sources sources;

    /** The node's state that a backup needs besides the change feed. */
    public record Sources(
            ClusterViews views,
            Supplier<List<UnmetCondition>> unmetConditions,
            BucketRegistry buckets,
            ShardIndexes indexes,
            AccessTokenEditor tokens,
            Supplier<RegionStatus> regions,
            IntSupplier maxRecordBytes,
            String release) {}

    public BackupDocuments(BackupRegistry backup, Sources sources) {
        this.backup = backup;
        this.sources = sources;
    }

    /** The response of {@code GET /v1/admin/backup}. */
    public ObjectNode status() {
        BackupStatus status = backup.status();
        BackupReport report = status.report();
        ObjectNode json = Json.object().put("state", status.state().text()).put("time", status.nowMillis());
        putIfPresent(json, "location", status.location());
        putIfPresent(json, "agent", report.agent());
        status.agentSilentMillis().ifPresent(millis -> json.put("agentSilentMillis", millis));
        putIfPresent(json, "agentRelease", status.agentRelease().orElse(""));
        if (status.isAgentOlderThan(sources.release)) {
            json.put("agentOutdated", true);
        }
        if (knowsAgents()) {
            json.put("standby", status.hasStandby());
        }
        putIfPresent(json, "generation", report.generation());
        if (report.completeMillis() > 0) {
            json.put("complete", report.completeMillis());
        }
        status.lagMillis().ifPresent(millis -> json.put("lagMillis", millis));
        json.put("stalled", status.isStalled());
        if (report.copied() != BackupReport.NO_COPY) {
            json.put("copied", report.copied());
            Json.putPace(json, backup.copyProgress());
        }
        ArrayNode ranges = json.putArray("ranges");
        report.knownRanges()
                .forEach(range ->
                        ranges.addObject().put("from", range.fromMillis()).put("until", range.untilMillis()));
        putIfPresent(json, "problem", report.problem());
        status.damagedObjects().forEach(json.putArray("damaged")::add);
        putIfPresent(json, "damage", status.damageDetail());
        forEachRegionLag((region, lag) -> {
            if (lag != null && lag.millis() > NOTABLE_LAG_MILLIS) {
                json.withArray("laggingRegions").addObject().put("name", region).put("lagMillis", lag.millis());
            } else if (lag == null || lag.partial()) {
                json.withArray("laggingRegions").addObject().put("name", region);
            }
        });
        return json;
    }

    private boolean knowsAgents() {
        return ring().level().allows(FeatureLevel.BACKUP_AGENTS);
    }

    /** The backup copies the home region, so it lacks the writes that the others have not passed on. */
    private void forEachRegionLag(BiConsumer<String, @Nullable RegionLag> action) {
        int home = ring().regions().home().id();
        for (Region region : ring().regions().all()) {
            if (region.id() != home) {
                action.accept(region.name(), sources.regions.get().lag(region.id(), home));
            }
        }
    }

    private static void putIfPresent(ObjectNode json, String name, String text) {
        if (!text.isEmpty()) {
            json.put(name, text);
        }
    }

    /** Explains why this node may have missed bucket settings or revocations; empty if it may serve the source. */
    public Optional<String> sourceRefusal() {
        List<UnmetCondition> unmet = sources.unmetConditions.get();
        if (!unmet.isEmpty()) {
            return Optional.of("this node is waiting for " + unmet.get(0).text());
        }
        Ring ring = ring();
        OwnerLiveness liveness = new OwnerLiveness(sources.views.current(), ring);
        long up = ring.localMembers().stream()
                .filter(member -> liveness.isUp(member.index()))
                .count();
        return 2 * up > ring.localMembers().size()
                ? Optional.empty()
                : Optional.of("this node reaches no majority of its region, so its bucket settings and tokens may be"
                        + " outdated; send the request to another node");
    }

    private Ring ring() {
        return Invariants.checkNotNull(sources.views.current().ring(), "a ready node must have a ring");
    }

    /** The response of {@code GET /v1/admin/backup/source}. Check {@link #sourceRefusal} first. */
    public ObjectNode source() {
        Ring ring = ring();
        int home = ring.regions().home().id();
        ObjectNode json = Json.object()
                .put("cluster", ring.shape().cluster().toString())
                .put("term", ring.epoch().term())
                .put("ring", ring.epoch().number())
                .put("home", home)
                .put("time", backup.status().nowMillis())
                .put("members", ring.members().inRegion(home).size())
                .put("partitions", ring.shape().partitions().count())
                .put("maxRecordBytes", sources.maxRecordBytes.getAsInt());
        if (RegionHealth.unreachableRegions(sources.views.current(), ring).stream()
                .anyMatch(region -> region.id() == home)) {
            // This is no refusal, because a restore in this region still needs the document's times.
            json.put("homeUnreachable", true);
        }
        if (!backup.status().requiredLocation().isEmpty()) {
            json.put("requiredLocation", backup.status().requiredLocation());
        }
        ArrayNode buckets = json.putArray("buckets");
        sources.buckets.forEach((name, settings) -> {
            ObjectNode bucket = buckets.addObject();
            Json.putBytes(bucket, "bucket", name);
            ObjectNode values = bucket.putObject("settings");
            BucketSettingsJson.write(values, settings);
            values.properties().removeIf(setting -> setting.getValue().isNull());
        });
        ArrayNode indexes = json.putArray("indexes");
        sources.indexes.forEach((name, spec) -> {
            ObjectNode index = indexes.addObject();
            Json.putBytes(index, "bucket", spec.bucket());
            spec.fields().forEach(index.put("name", name).putArray("fields")::add);
            index.put("entersArrays", spec.entersArrays());
            if (spec.ignoresCase()) {
                index.put("ignoreCase", true);
            }
        });
        json.putObject("tokens").put("encoded", Base64.getEncoder().encodeToString(sources.tokens.export()));
        ObjectNode lags = json.putObject("regionLagMillis");
        forEachRegionLag((region, lag) -> {
            if (lag != null && !lag.partial()) {
                lags.put(region, lag.millis());
            }
        });
        json.set("backup", status());
        return json;
    }

    /** Accepts the body of {@code PUT /v1/admin/backup}. */
    public void enable(JsonNode json, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        backup.enable(location(json), deadline, onReplicated);
    }

    /** Accepts the body of {@code PUT /v1/admin/backup/progress}. */
    public void reportProgress(JsonNode json, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        if (json.hasNonNull("standbyFor")) {
            require(knowsAgents(), "standbyFor needs feature level " + FeatureLevel.BACKUP_AGENTS);
            backup.onStandby(name(json.path("standbyFor"), "standbyFor", MAX_NAME_LENGTH), deadline, onReplicated);
            return;
        }
        JsonNode copied = json.path("copied");
        boolean isFraction = copied.isNumber() && copied.asDouble() >= 0 && copied.asDouble() <= 1;
        require(isFraction || !json.hasNonNull("copied"), "copied must be a number from 0 to 1");
        BackupReport report = new BackupReport(
                location(json),
                json.hasNonNull("agent") ? name(json.path("agent"), "agent", MAX_NAME_LENGTH) : "",
                json.hasNonNull("generation") ? name(json.path("generation"), "generation", MAX_NAME_LENGTH) : "",
                json.hasNonNull("complete") ? time(json, "complete") : 0,
                json.hasNonNull("ranges") ? list(json, "ranges", BackupDocuments::range) : null,
                isFraction ? copied.asDouble() : BackupReport.NO_COPY,
                message(json, "problem"));
        String release = json.hasNonNull("release") ? name(json.path("release"), "release", MAX_NAME_LENGTH) : "";
        backup.onProgress(report, knowsAgents() ? release : null, deadline, onReplicated);
    }

    /** Accepts the body of {@code PUT /v1/admin/backup/verification}. */
    public void reportVerification(JsonNode json, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        List<String> damaged = list(json, "damaged", object -> name(object, "each name in damaged", MAX_NAME_LENGTH));
        backup.onVerified(damaged, message(json, "detail"), deadline, onReplicated);
    }

    private static String location(JsonNode json) {
        return name(json.path("location"), "location", MAX_TEXT_LENGTH);
    }

    private static String name(JsonNode value, String field, int maxLength) {
        String text = value.isTextual() ? value.asText() : "";
        require(
                !text.isBlank() && text.length() <= maxLength && text.chars().noneMatch(Character::isISOControl),
                field + " must be a string of 1 to " + maxLength + " characters, without control characters");
        return text;
    }

    /** Shortens a message instead of refusing it, because the rest of the report would be lost too. */
    private static String message(JsonNode json, String field) {
        require(json.path(field).isTextual() || !json.hasNonNull(field), field + " must be a string");
        StringBuilder text = new StringBuilder();
        json.path(field)
                .asText("")
                .codePoints()
                .limit(MAX_TEXT_LENGTH)
                .forEach(each -> text.appendCodePoint(Character.isISOControl(each) ? ' ' : each));
        return text.toString();
    }

    private static long time(JsonNode json, String field) {
        JsonNode value = json.path(field);
        require(
                value.isIntegralNumber() && value.asDouble() >= 0 && value.asDouble() <= (double) MAX_TIME_MILLIS,
                field + " must be a time in milliseconds since the Unix epoch");
        return value.asLong();
    }

    private static Range range(JsonNode json) {
        Range range = new Range(time(json, "from"), time(json, "until"));
        require(range.fromMillis() <= range.untilMillis(), "a range must not end before it begins");
        return range;
    }

    private static <T> List<T> list(JsonNode json, String field, Function<JsonNode, T> parser) {
        JsonNode array = json.path(field);
        require(
                array.isArray() && array.size() <= MAX_LIST_SIZE,
                field + " must be an array of at most " + MAX_LIST_SIZE + " elements");
        List<T> elements = new ArrayList<>();
        array.forEach(element -> elements.add(parser.apply(element)));
        return List.copyOf(elements);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
