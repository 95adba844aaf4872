package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.common.text.Units;
import io.gramme.node.api.http.exchange.Durations;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.base.config.GrammeConfig.Objectives;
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
record BucketDocument(BucketSettings settings, @Nullable String problem) {
    private static final List<String> READ_ONLY = List.of("bucket", "bucketBase64", "n", "pendingNodes");
    private static final long MAX_TTL_MILLIS = 20L * 366 * 86_400_000;

    /** Applies a document to settings. {@code replicas} is N, the upper bound for quorums. */
    static BucketDocument apply(BucketSettings base, JsonNode json, int replicas) {
        Draft draft = new Draft(base, replicas);
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            if (READ_ONLY.contains(field.getKey())) {
                continue;
            }
            try {
                draft.set(field.getKey(), field.getValue());
            } catch (IllegalArgumentException fault) {
                return new BucketDocument(base, fault.getMessage());
            }
        }
        return new BucketDocument(draft.settings(), null);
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
        private @Nullable Long ttl;
        private @Nullable Boolean requireContext;
        private @Nullable Integer maxValueBytes;
        private @Nullable Integer answered;
        private @Nullable Integer latency;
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
            ttl = base.ttlMillis();
            requireContext = base.requireContext();
            maxValueBytes = base.maxValueBytes();
            answered = base.answered();
            latency = base.latencyMillis();
            expiryEvents = base.expiryEvents();
            readRegions = base.readRegions();
            writeRegions = base.writeRegions();
        }

        void set(String name, JsonNode value) {
            switch (name) {
                case "r" -> r = number(name, value, 1, replicas);
                case "w" -> w = number(name, value, 1, replicas);
                case "pr" -> pr = number(name, value, 0, replicas);
                case "pw" -> pw = number(name, value, 0, replicas);
                case "sloppy" -> sloppy = flag(name, value);
                case "siblings" -> siblings = siblings(value);
                case "ttl" -> ttl = ttl(value);
                case "requireContext" -> requireContext = flag(name, value);
                case "maxValueBytes" -> maxValueBytes = number(name, value, 1, HttpSettings.HARD_VALUE_BYTES);
                case "availability" -> answered = availability(value);
                case "latency" -> latency = latency(value);
                case "expiryEvents" -> expiryEvents = flag(name, value);
                case "readRegions" -> readRegions = regions(name, value);
                case "writeRegions" -> writeRegions = regions(name, value);
                default ->
                    throw new IllegalArgumentException("unknown setting " + name
                            + "; known: r, w, pr, pw, sloppy, siblings, ttl, requireContext, maxValueBytes,"
                            + " availability, latency, expiryEvents, readRegions, writeRegions");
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
                    ttl,
                    requireContext,
                    maxValueBytes,
                    answered,
                    latency,
                    expiryEvents,
                    readRegions,
                    writeRegions);
        }
    }

    private static @Nullable Integer number(String name, JsonNode value, int from, int to) {
        if (value.isNull()) {
            return null;
        }
        long number = integer(name, value);
        if (number < from || number > to) {
            throw new IllegalArgumentException(
                    name + " is " + value + ", expected a whole number from " + from + " to " + to);
        }
        return (int) number;
    }

    /** Parses a JSON number, a numeric string, or a size with a unit. Returns -1 if the value is invalid. */
    private static long integer(String name, JsonNode value) {
        if (!value.isTextual()) {
            return value.isIntegralNumber() && value.canConvertToLong() ? value.longValue() : -1;
        }
        try {
            String text = value.textValue().strip();
            return name.endsWith("Bytes") ? Units.bytes(text) : Long.parseLong(text);
        } catch (IllegalArgumentException none) {
            return -1;
        }
    }

    private static @Nullable Boolean flag(String name, JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        try {
            return value.isBoolean() ? value.booleanValue() : Units.parseBoolean(value.asText());
        } catch (IllegalArgumentException neither) {
            throw new IllegalArgumentException(name + " is " + value + ", expected true or false", neither);
        }
    }

    private static @Nullable Siblings siblings(JsonNode value) {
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

    private static @Nullable RegionQuorum regions(String name, JsonNode value) {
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

    private static @Nullable Long ttl(JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        Long millis = Durations.lifetime(value.asText());
        if (millis == null || millis > MAX_TTL_MILLIS) {
            throw new IllegalArgumentException(
                    "ttl is " + value + ", expected a duration with a unit, such as \"30m\", up to 20 years");
        }
        return millis;
    }

    private static @Nullable Integer availability(JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        try {
            return Objectives.answered(value.asText());
        } catch (IllegalArgumentException none) {
            throw new IllegalArgumentException("availability is " + value + ", expected " + Objectives.ANSWERED, none);
        }
    }

    private static @Nullable Integer latency(JsonNode value) {
        if (value.isNull()) {
            return null;
        }
        try {
            return (int) Objectives.latency(value.asText()).toMillis();
        } catch (IllegalArgumentException none) {
            throw new IllegalArgumentException("latency is " + value + ", expected " + Objectives.LATENCY, none);
        }
    }

    /** Adds the settings to a document; unset ones are {@code null}. */
    static void write(ObjectNode json, BucketSettings settings) {
        json.put("r", settings.r());
        json.put("w", settings.w());
        json.put("pr", settings.pr());
        json.put("pw", settings.pw());
        json.put("sloppy", settings.sloppy());
        Siblings siblings = settings.siblings();
        json.put("siblings", siblings == null ? null : siblings.text());
        Long ttl = settings.ttlMillis();
        json.put("ttl", ttl == null ? null : ttl + "ms");
        json.put("requireContext", settings.requireContext());
        json.put("maxValueBytes", settings.maxValueBytes());
        Integer answered = settings.answered();
        json.put("availability", answered == null ? null : Units.percent(answered));
        Integer latency = settings.latencyMillis();
        json.put("latency", latency == null ? null : latency + "ms");
        json.put("expiryEvents", settings.expiryEvents());
        RegionQuorum read = settings.readRegions();
        json.put("readRegions", read == null ? null : read.text());
        RegionQuorum write = settings.writeRegions();
        json.put("writeRegions", write == null ? null : write.text());
    }
}
