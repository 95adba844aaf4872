package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.common.text.Units;
import io.gramme.node.api.http.exchange.Durations;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.base.config.GrammeConfig.Objectives;
import io.gramme.node.cluster.buckets.BucketPolicy;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.cluster.buckets.RegionQuorum;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts bucket settings to and from JSON. Parsing follows JSON Merge Patch (RFC 7396): {@code null} resets a
 * setting, and a missing member leaves it unchanged.
 *
 * @param settings the resulting settings
 * @param problem the first validation error, or {@code null}
 */
public record BucketSettingsJson(
        BucketSettings settings, @Nullable String problem) {
    private static final List<String> READ_ONLY = List.of("bucket", "bucketBase64", "n", "pendingNodes");
    private static final long MAX_TTL_MILLIS = 20L * 366 * 86_400_000;

    /** Applies a document to settings. {@code replicas} is N, the upper bound for quorums. */
    static BucketSettingsJson apply(BucketSettings base, JsonNode json, int replicas) {
        Draft draft = new Draft(base, replicas);
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            if (READ_ONLY.contains(field.getKey())) {
                continue;
            }
            try {
                draft.set(field.getKey(), field.getValue());
            } catch (IllegalArgumentException e) {
                return new BucketSettingsJson(base, e.getMessage());
            }
        }
        return new BucketSettingsJson(draft.settings(), null);
    }

    /** Mutable settings to which a document is applied. */
    private static final class Draft {
        private final int replicas;
        private @Nullable Integer r;
        private @Nullable Integer w;
        private @Nullable Integer pr;
        private @Nullable Integer pw;
        private @Nullable Boolean sloppy;
        private @Nullable Siblings siblings;
        private @Nullable Long ttlMillis;
        private @Nullable Boolean requireContext;
        private @Nullable Integer maxValueBytes;
        private @Nullable Integer availability;
        private @Nullable Integer latencyMillis;
        private @Nullable Boolean expiryEvents;
        private @Nullable RegionQuorum readRegions;
        private @Nullable RegionQuorum writeRegions;

        Draft(BucketSettings base, int replicas) {
            this.replicas = replicas;
            r = base.r();
            w = base.w();
            pr = base.pr();
            pw = base.pw();
            sloppy = base.sloppy();
            siblings = base.siblings();
            ttlMillis = base.ttlMillis();
            requireContext = base.requireContext();
            maxValueBytes = base.maxValueBytes();
            availability = base.availability();
            latencyMillis = base.latencyMillis();
            expiryEvents = base.expiryEvents();
            readRegions = base.readRegions();
            writeRegions = base.writeRegions();
        }

        void set(String name, JsonNode value) {
            switch (name) {
                case "r" -> r = parseInRange(name, value, 1, replicas);
                case "w" -> w = parseInRange(name, value, 1, replicas);
                case "pr" -> pr = parseInRange(name, value, 0, replicas);
                case "pw" -> pw = parseInRange(name, value, 0, replicas);
                case "sloppy" -> sloppy = parseFlag(name, value);
                case "siblings" -> siblings = parseSiblings(value);
                case "ttl" -> ttlMillis = parseTtlMillis(value);
                case "requireContext" -> requireContext = parseFlag(name, value);
                case "maxValueBytes" -> maxValueBytes = parseInRange(name, value, 1, HttpSettings.VALUE_LIMIT_BYTES);
                case "availability" -> availability = parseAvailability(value);
                case "latency" -> latencyMillis = parseLatencyMillis(value);
                case "expiryEvents" -> expiryEvents = parseFlag(name, value);
                case "readRegions" -> readRegions = parseRegions(name, value);
                case "writeRegions" -> writeRegions = parseRegions(name, value);
                default ->
                    throw new IllegalArgumentException("unknown setting " + name
                            + "; known: r, w, pr, pw, sloppy, siblings, ttl, requireContext, maxValueBytes,"
                            + " availability, latency, expiryEvents, readRegions, writeRegions, quota, share,"
                            + " state, protected");
            }
        }

        BucketSettings settings() {
            return new BucketSettings(
                    r,
                    w,
                    pr,
                    pw,
                    sloppy,
                    siblings,
                    ttlMillis,
                    requireContext,
                    maxValueBytes,
                    availability,
                    latencyMillis,
                    expiryEvents,
                    readRegions,
                    writeRegions,
                    BucketPolicy.NONE);
        }
    }

    private static @Nullable Integer parseInRange(String name, JsonNode value, int min, int max) {
        if (value.isNull()) {
            return null;
        }
        long number = parseInteger(name, value);
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", expected a whole number from " + min + " to " + max);
        }
        return (int) number;
    }

    /** Parses a JSON number, a numeric string, or a size with a unit. Returns -1 if the value is invalid. */
    private static long parseInteger(String name, JsonNode value) {
        if (!value.isTextual()) {
            return value.isIntegralNumber() && value.canConvertToLong() ? value.longValue() : -1;
        }
        try {
            String text = value.textValue().strip();
            return name.endsWith("Bytes") ? Units.bytes(text) : Long.parseLong(text);
        } catch (IllegalArgumentException e) {
            return -1;
        }
    }

    private static @Nullable Boolean parseFlag(String name, JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        try {
            return value.isBoolean() ? value.booleanValue() : Units.parseBoolean(value.asText());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + " is " + value + ", expected true or false", e);
        }
    }

    private static @Nullable Siblings parseSiblings(JsonNode value) {
        return switch (value.isNull() ? "" : value.asText().toLowerCase(Locale.ROOT)) {
            case "" -> null;
            case "keep" -> Siblings.KEEP;
            case "lww" -> Siblings.LWW;
            case "merge" -> Siblings.MERGE;
            default ->
                throw new IllegalArgumentException(
                        "siblings is " + value + ", expected \"keep\", \"lww\" or \"merge\"");
        };
    }

    private static @Nullable RegionQuorum parseRegions(String name, JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        RegionQuorum regions = RegionQuorum.ofText(value.asText().toLowerCase(Locale.ROOT));
        if (regions == null) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", expected \"local\", \"majority\" or \"each\"");
        }
        return regions;
    }

    private static @Nullable Long parseTtlMillis(JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        Long millis = Durations.parseTtlMillis(value.asText());
        if (millis == null || millis > MAX_TTL_MILLIS) {
            throw new IllegalArgumentException(
                    "ttl is " + value + ", expected a duration with a unit, such as \"30m\", up to 20 years");
        }
        return millis;
    }

    private static @Nullable Integer parseAvailability(JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        try {
            return Objectives.parseAvailability(value.asText());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "availability is " + value + ", expected " + Objectives.AVAILABILITY_RANGE, e);
        }
    }

    private static @Nullable Integer parseLatencyMillis(JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        try {
            return (int) Objectives.parseLatency(value.asText()).toMillis();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("latency is " + value + ", expected " + Objectives.LATENCY_RANGE, e);
        }
    }

    /** Adds the settings to a document; unset ones are {@code null}. */
    public static void write(ObjectNode json, BucketSettings settings) {
        json.put("r", settings.r());
        json.put("w", settings.w());
        json.put("pr", settings.pr());
        json.put("pw", settings.pw());
        json.put("sloppy", settings.sloppy());
        Siblings siblings = settings.siblings();
        json.put("siblings", siblings == null ? null : siblings.text());
        Long ttlMillis = settings.ttlMillis();
        json.put("ttl", ttlMillis == null ? null : ttlMillis + "ms");
        json.put("requireContext", settings.requireContext());
        json.put("maxValueBytes", settings.maxValueBytes());
        Integer availability = settings.availability();
        json.put("availability", availability == null ? null : Units.formatPercent(availability));
        Integer latencyMillis = settings.latencyMillis();
        json.put("latency", latencyMillis == null ? null : latencyMillis + "ms");
        json.put("expiryEvents", settings.expiryEvents());
        RegionQuorum readRegions = settings.readRegions();
        json.put("readRegions", readRegions == null ? null : readRegions.text());
        RegionQuorum writeRegions = settings.writeRegions();
        json.put("writeRegions", writeRegions == null ? null : writeRegions.text());
        BucketPolicyJson.write(json, settings.policy());
    }
}
