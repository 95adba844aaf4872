package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.GetCommand;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.Json;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes import lines idempotently. A key's first value is written only if the key is absent. Otherwise the key is
 * read, and only the missing values are written, so a line that is imported again has no further effect. {@link Target}
 * lists what happens to a different value. Only the command's thread calls {@link #prepare}.
 */
final class ImportWrites {
    static final String LWW = "lww";

    private static final String CONTEXT = "Gramme-Context";
    private static final Map<String, String> IF_ABSENT = Map.of("If-None-Match", "*");
    private static final int HTTP_TOO_MANY_REQUESTS = 429;
    private static final int MAX_WARNED_BUCKETS = 100;

    /** A value's timestamp may be this far ahead of the clock from which its TTL was counted. */
    private static final Duration MAX_TIMESTAMP_LEAD = Duration.ofSeconds(10);

    /** A batch saves nothing on a larger value, and Base64 enlarges it. */
    private static final int MAX_BATCHED_BYTES = 64 << 10;

    /**
     * What a run inherits from an interrupted one.
     *
     * @param started when the first run began by the cluster's clock, or this one if there was none
     * @param savedRecords the number of records that the checkpoint covers
     */
    record Resumption(Instant started, long savedRecords) {}

    /**
     * The options that affect writes.
     *
     * @param records whether the input has ordinary records, rather than the lines of an export
     */
    record Settings(
            Resumption resumption,
            boolean records,
            boolean skipExisting,
            boolean replace,
            @Nullable Integer w,
            long recordCount) {}

    /** What a line is stored as, and thus what happens if its key has a different value. */
    private enum Target {
        /** Both values are kept. */
        SIBLINGS(null),
        /** The stored value is overwritten and counted. */
        LAST_WRITER(null),
        /** For this and the following targets, the import stops, unless it is to replace values. */
        RECORD("the key"),
        DOCUMENT("the document"),
        STRONG("the strong key");

        private final @Nullable String conflictSubject;

        Target(@Nullable String conflictSubject) {
            this.conflictSubject = conflictSubject;
        }
    }

    /** A line's outcome in a batch. */
    enum Outcome {
        STORED,
        NEEDS_SINGLE_REQUESTS,
        PENDING
    }

    /** The effect of a line's puts in batches. */
    private enum Batched {
        NOTHING,
        /** The batch may have stored the value, or may still do so. */
        UNKNOWN,
        KEY_EXISTS
    }

    /** The unexpired values of a line, and the state of their import. One thread at a time uses it. */
    final class Line {
        final ImportPlan.Entry entry;
        private final List<ValueWithId> values;
        private final Target target;

        private final boolean canRead;

        /** The TTL that the bucket gives to a value without one. */
        private final @Nullable String bucketTtl;

        private Batched batched = Batched.NOTHING;

        /** Whether an earlier run has stored the line, so that a read comes before any write. */
        private boolean readsFirst;

        private Line(ImportPlan.Entry entry) {
            List<ValueWithId> unexpired = unexpired(entry);
            this.entry = entry;
            this.target = unexpired.isEmpty() ? Target.SIBLINGS : targetOf(entry.content());
            this.values = target == Target.LAST_WRITER ? newest(unexpired) : unexpired;
            // A bucket's settings need the same permission as its keys.
            Optional<JsonNode> bucket = requests.settings(entry.content().name().bucket());
            this.canRead = bucket.isPresent();
            this.bucketTtl = bucket.map(json -> json.path("ttl").textValue()).orElse(null);
            this.readsFirst = isSaved() && canRead;
        }

        /** Whether the checkpoint covers the line. */
        private boolean isSaved() {
            return entry.number() <= settings.resumption().savedRecords();
        }

        /** Whether a stored sibling expires earlier than the line's values would. */
        private boolean expiresEarly(JsonNode stored) {
            return expiresBefore(stored, Instant.now());
        }

        private boolean expiresBefore(JsonNode stored, Instant written) {
            return StoredValues.timesOf(stored, "expires")
                    .anyMatch(time ->
                            values.stream().allMatch(value -> value.value().outlives(time, written, bucketTtl)));
        }

        /** Whether a stored value has a shorter lifetime than a write of this line would have given it. */
        private boolean hasShorterLifetime(JsonNode stored) {
            return StoredValues.timesOf(stored, "lastModified")
                    .anyMatch(time -> expiresBefore(stored, time.minus(MAX_TIMESTAMP_LEAD)));
        }

        /** Whether a stored value must be overwritten even if it is equal, so that the line does not expire early. */
        private boolean needsRenewal(JsonNode stored) {
            boolean mayOverwrite = target == Target.LAST_WRITER
                    ? !settings.skipExisting()
                    : target != Target.SIBLINGS && settings.replace();
            return mayOverwrite && expiresEarly(stored);
        }

        /** Whether an lww bucket holds a later write than that of an interrupted run. An older one shows a loss. */
        private boolean isSuperseded(JsonNode stored) {
            return target == Target.LAST_WRITER
                    && isSaved()
                    && StoredValues.timesOf(stored, "lastModified")
                            .anyMatch(settings.resumption().started()::isBefore);
        }

        int bytes() {
            return values.stream()
                    .mapToInt(value -> value.value().bytes().length)
                    .sum();
        }

        /** Whether one operation of a batch can store the line, provided that its key is new. */
        boolean fitsBatch() {
            return values.size() == 1 && !entry.content().name().strong() && bytes() <= MAX_BATCHED_BYTES;
        }

        ObjectNode toOperation() {
            ObjectNode operation = Json.object().put("op", readsFirst ? "get" : "put");
            JsonNames.put(operation, entry.content().name());
            if (readsFirst) {
                return operation;
            }
            ValueWithId only = values.get(0);
            operation.put("ifNoneMatch", "*").put("idempotencyKey", only.id());
            only.value().addTo(operation);
            if (batched == Batched.UNKNOWN) {
                operation.put("repeat", true);
            }
            return settings.w() == null ? operation : operation.put("w", settings.w());
        }

        /**
         * @param result that of {@link #toOperation}; a missing node if the whole batch failed
         * @param isRefused whether the batch certainly had no effect
         */
        Outcome onResult(JsonNode result, boolean isRefused) {
            int status = result.path("status").asInt();
            String outcome = result.at("/problem/outcome").asText(status / 100 == 4 ? "none" : "");
            if (readsFirst) {
                return onRead(result) ? Outcome.STORED : Outcome.PENDING;
            } else if (status == HttpURLConnection.HTTP_NO_CONTENT) {
                written.incrementAndGet();
                return Outcome.STORED;
            } else if (status == ImportRequests.HTTP_PRECONDITION_FAILED) {
                batched = Batched.KEY_EXISTS;
            } else if (!isRefused && !outcome.equals("none")) {
                batched = Batched.UNKNOWN;
            }
            // A stalled node refuses the rest of a batch as late, and a rate limit ends it too.
            boolean isTemporary = status == HttpURLConnection.HTTP_CLIENT_TIMEOUT || status == HTTP_TOO_MANY_REQUESTS;
            return status / 100 == 4 && !isTemporary ? Outcome.NEEDS_SINGLE_REQUESTS : Outcome.PENDING;
        }

        /** Returns whether the key still holds the line. */
        private boolean onRead(JsonNode stored) {
            readsFirst = false;
            List<JsonNode> others = StoredValues.siblingsOf(stored);
            boolean isHeld = StoredValues.missing(target == Target.DOCUMENT, values, others)
                            .isEmpty()
                    && (target == Target.SIBLINGS || others.isEmpty())
                    && !needsRenewal(stored);
            importedEarlier.addAndGet(isHeld ? 1 : 0);
            return isHeld;
        }

        /** Imports the line with single requests. Blocks, and fails with a {@link CommandFailure}. */
        void store() {
            if (!values.isEmpty() && !(readsFirst && onRead(read(entry.content().name())))) {
                ImportWrites.this.store(this, target, values, batched);
            }
        }
    }

    private final ImportRequests requests;
    private final Settings settings;
    private final Console console;
    private final Set<String> warnedBuckets = new HashSet<>();
    private final String runId = UUID.randomUUID().toString();
    private final AtomicBoolean warnedOfToken = new AtomicBoolean();
    private final AtomicBoolean warnedOfSiblings = new AtomicBoolean();
    private final AtomicBoolean warnedOfNewerValues = new AtomicBoolean();

    final AtomicLong written = new AtomicLong();
    final AtomicLong skipped = new AtomicLong();

    /** The lines that an interrupted run has stored, and that the cluster still holds. */
    final AtomicLong importedEarlier = new AtomicLong();

    /** Of the written values, those that overwrote a different one. */
    final AtomicLong replaced = new AtomicLong();

    /** Of the skipped values, those that had expired. */
    final AtomicLong expired = new AtomicLong();

    /** Of the skipped values, the older siblings that an lww bucket cannot hold. */
    final AtomicLong olderSiblings = new AtomicLong();

    /** The skipped keys that have only some of their line's siblings, or that have several and cannot be read. */
    final AtomicLong partialKeys = new AtomicLong();

    ImportWrites(ImportRequests requests, Settings settings, Console console) {
        this.requests = requests;
        this.settings = settings;
        this.console = console;
    }

    Line prepare(ImportPlan.Entry entry) {
        return new Line(entry);
    }

    /**
     * Each run has new request ids, because a node acknowledges a repeated one even if the value has been deleted.
     * Instead, the import recognizes its earlier writes by reading them, or at least by the existence of their keys.
     */
    private List<ValueWithId> unexpired(ImportPlan.Entry entry) {
        Instant now = Instant.now();
        List<ValueWithId> unexpired = new ArrayList<>();
        int ordinal = 0;
        ImportLine line = entry.content();
        boolean isMerged =
                !line.name().strong() && (line.document() || line.values().size() > 1);
        for (ImportValue value : entry.content().values()) {
            String idSource = runId + "\n" + entry.number() + "\n" + ordinal++;
            UUID id = UUID.nameUUIDFromBytes(idSource.getBytes(StandardCharsets.UTF_8));
            if (value.expires() == null || value.expires().isAfter(now)) {
                unexpired.add(new ValueWithId(value, id.toString(), isMerged));
            } else {
                expired.incrementAndGet();
                skipped.incrementAndGet();
            }
        }
        return unexpired;
    }

    private Target targetOf(ImportLine line) {
        if (line.name().strong()) {
            return Target.STRONG;
        }
        String bucket = line.name().bucket();
        Optional<String> setting = requests.siblingsSetting(bucket);
        if (setting.equals(Optional.of(DocumentSupport.MERGE))) {
            return Target.DOCUMENT;
        }
        if (line.document()
                && setting.isPresent()
                && warnedBuckets.size() < MAX_WARNED_BUCKETS
                && warnedBuckets.add(bucket)) {
            console.warn(bucket + " is not a merge bucket, so the documents are stored as plain JSON values, which"
                    + " cannot be patched");
            console.suggestNext(DocumentSupport.remedy(bucket, setting.get()));
        }
        if (setting.equals(Optional.of(LWW))) {
            return Target.LAST_WRITER;
        }
        return settings.records() ? Target.RECORD : Target.SIBLINGS;
    }

    /** The sibling that an lww bucket would have kept, or the last one if the line has no timestamps. */
    private List<ValueWithId> newest(List<ValueWithId> siblings) {
        skipped.addAndGet(siblings.size() - 1);
        olderSiblings.addAndGet(siblings.size() - 1);
        Comparator<ValueWithId> byTime = Comparator.comparing(
                sibling -> Optional.ofNullable(sibling.value().lastModified()).orElse(Instant.MIN));
        BinaryOperator<ValueWithId> newer = (earlier, later) -> byTime.compare(earlier, later) > 0 ? earlier : later;
        return List.of(siblings.stream().reduce(newer).orElseThrow());
    }

    private void store(Line line, Target target, List<ValueWithId> values, Batched batched) {
        KeyName name = line.entry.content().name();
        if (target == Target.DOCUMENT && values.size() > 1) {
            throw new RejectedRecord(
                    ExitCodes.CONFLICT,
                    "the line has " + values.size() + " siblings, but a key in the merge bucket " + name.bucket()
                            + " holds one document",
                    "keep one of them, or " + ImportRequests.NEW_BUCKET_ADVICE);
        }
        CliResponse first =
                batched == Batched.KEY_EXISTS ? null : put(name, values.get(0), IF_ABSENT, batched == Batched.UNKNOWN);
        if (first != null && first.status() != ImportRequests.HTTP_PRECONDITION_FAILED) {
            requireStored(first);
            completeNewKey(name, values, first.header(CONTEXT));
        } else if (!line.canRead && line.isSaved()) {
            if (!warnedOfToken.getAndSet(true)) {
                console.warn(
                        "the token cannot read, so the import assumes that its earlier keys still have their values");
            }
            importedEarlier.incrementAndGet();
        } else if (settings.skipExisting()) {
            skipped.addAndGet(values.size());
            partialKeys.addAndGet(values.size() > 1 && (!line.canRead || hasOnlySomeSiblings(line)) ? 1 : 0);
        } else {
            writeMissing(line, readToCompare(line));
        }
    }

    private boolean hasOnlySomeSiblings(Line line) {
        List<JsonNode> stored =
                StoredValues.siblingsOf(read(line.entry.content().name()));
        int missingCount = StoredValues.missing(line.target == Target.DOCUMENT, line.values, stored)
                .size();
        return missingCount > 0 && missingCount < line.values.size();
    }

    private JsonNode readToCompare(Line line) {
        try {
            return read(line.entry.content().name());
        } catch (CommandFailure failure) {
            if (line.canRead || failure.exitCode() != ExitCodes.AUTH) {
                throw failure;
            }
            throw new CommandFailure(
                    ExitCodes.AUTH,
                    "the key already exists, and the token cannot read it to compare the values",
                    "use a token that can read, or pass --skip-existing (without --replace) to leave existing keys as"
                            + " they are");
        }
    }

    /** The key's siblings and context; empty if it has no value. */
    private JsonNode read(KeyName name) {
        CliResponse stored = requests.read(
                name, new CliRequest("GET", name.valuePath(), Map.of("Accept", GetCommand.SIBLINGS_TYPE), null));
        return stored.isSuccess() ? stored.storedJson() : Json.object();
    }

    /**
     * Adds the other siblings to a key that the first one created. If the bucket requires a context, all siblings are
     * written with that of the first write, which covers no other value, so they replace only it.
     */
    private void completeNewKey(KeyName name, List<ValueWithId> values, @Nullable String context) {
        if (values.size() == 1) {
            return;
        }
        CliResponse second = put(name, values.get(1), Map.of());
        if (second.status() != ImportRequests.HTTP_PRECONDITION_REQUIRED || context == null) {
            requireStored(second);
            writeSiblings(name, values.subList(2, values.size()), Map.of());
        } else {
            written.decrementAndGet();
            writeSiblings(name, values.stream().map(ValueWithId::withNewId).toList(), Map.of(CONTEXT, context));
        }
    }

    /** Writes the values that an existing key does not have yet. */
    private void writeMissing(Line line, JsonNode stored) {
        KeyName name = line.entry.content().name();
        List<JsonNode> others = StoredValues.siblingsOf(stored);
        List<ValueWithId> missing = StoredValues.missing(line.target == Target.DOCUMENT, line.values, others);
        int heldCount = line.values.size() - missing.size();
        if (line.target == Target.SIBLINGS) {
            if (settings.replace()
                    && (!others.isEmpty() || line.expiresEarly(stored))
                    && !warnedOfSiblings.getAndSet(true)) {
                console.warn("--replace does not apply to the plain keys and items of an export, so keys such as "
                        + InputErrors.quote(name.toString()) + " keep their stored values, with their expiry, as"
                        + " siblings; for only the exported values, import into an empty bucket");
            }
            skipped.addAndGet(heldCount);
            writeSiblings(name, missing, Map.of());
        } else if (missing.isEmpty() && others.isEmpty() && !line.needsRenewal(stored)) {
            skipped.addAndGet(heldCount);
        } else if (!settings.replace()
                && (!others.isEmpty() || line.hasShorterLifetime(stored))
                && line.isSuperseded(stored)) {
            if (!warnedOfNewerValues.getAndSet(true)) {
                console.warn(
                        "keys such as " + InputErrors.quote(name.toString()) + " have changed since the interrupted"
                                + " import wrote them, and keep their newer values; --replace overwrites them");
            }
            skipped.addAndGet(line.values.size());
        } else {
            overwrite(line, stored, missing.isEmpty());
            replaced.addAndGet(others.isEmpty() ? 0 : 1);
        }
    }

    /** @param hasValue whether the key already has the line's value */
    private void overwrite(Line line, JsonNode stored, boolean hasValue) {
        KeyName name = line.entry.content().name();
        Target target = line.target;
        if (target.conflictSubject != null && !settings.replace()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    target.conflictSubject + " already has a different value",
                    "to keep both values, pass another --bucket; otherwise, for up to " + settings.recordCount()
                            + " keys, --skip-existing discards the file's value, and --replace overwrites the whole"
                            + " stored value, including its expiry and fields that the file lacks");
        }
        boolean withContext =
                (settings.replace() || hasValue) && (target == Target.RECORD || target == Target.LAST_WRITER);
        Map<String, String> context = stored.hasNonNull("context")
                ? Map.of(CONTEXT, stored.path("context").asText())
                : Map.of();
        // A context fails if a counter has changed since the read, so a document gets one only if that is required.
        CliResponse response = put(name, line.values.get(0).withNewId(), withContext ? context : Map.of());
        if (target == Target.DOCUMENT && response.status() == ImportRequests.HTTP_PRECONDITION_REQUIRED) {
            response = put(name, line.values.get(0).withNewId(), context);
        }
        requireStored(response);
    }

    /** Writes the values sequentially, so that an overloaded node receives fewer requests. */
    private void writeSiblings(KeyName name, List<ValueWithId> values, Map<String, String> conditions) {
        values.forEach(value -> requireStored(put(name, value, conditions)));
    }

    private static void requireStored(CliResponse response) {
        if (response.status() == ImportRequests.HTTP_PRECONDITION_REQUIRED) {
            throw new RejectedRecord(
                    ExitCodes.CONFLICT,
                    "the key already has a different value, and its bucket requires a context to add another",
                    "run gramme bucket set BUCKET requireContext=false for the import, or use --skip-existing");
        }
    }

    private CliResponse put(KeyName name, ValueWithId value, Map<String, String> conditions) {
        return put(name, value, conditions, false);
    }

    private CliResponse put(KeyName name, ValueWithId valueWithId, Map<String, String> conditions, boolean isRepeat) {
        CliResponse response = valueWithId.put(requests, name, settings.w(), conditions, isRepeat);
        written.addAndGet(response.status() < ImportRequests.HTTP_MULTIPLE_CHOICES ? 1 : 0);
        return response;
    }
}
