package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.ConditionalHeaders;
import io.gramme.node.api.http.exchange.CopyRisk;
import io.gramme.node.api.http.exchange.HttpText;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.api.http.exchange.VerbatimJson;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.access.Grant;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.document.Patch;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a batch, parsed from JSON. An invalid operation fails alone, without failing the batch.
 *
 * @param name get, put, patch, delete or add; empty if the operation's name is invalid
 * @param repeat whether the operation is a change that the client marked as a repeat
 */
record BatchOperation(String name, @Nullable Key key, boolean repeat, Action action) {
    /** The action that the operation requests. */
    sealed interface Action {}

    /** An operation that cannot run. */
    record Invalid(Problem problem) implements Action {}

    /** A read with its quorum, regions and required versions; {@code null} stands for the default. */
    record Read(
            @Nullable Integer r,
            @Nullable RegionQuorum regions,
            @Nullable CausalContext readAfter) implements Action {}

    record Write(
            Mutation mutation,
            WriteOptions writeOptions,
            @Nullable RequestId id) implements Action {
        WriteRequest request(Key key, String requestId, RequestTimeline phases, Deadline deadline) {
            return new WriteRequest(
                    key, mutation, writeOptions.context(), id, writeOptions.options(), requestId, phases, deadline);
        }
    }

    /** Any operation on a strong key. */
    record Strong(StrongCommand command, StrongRequest.Attempt attempt) implements Action {}

    private static final Set<String> NAMES = Set.of("get", "put", "patch", "delete", "add");
    private static final Set<String> SHARED_MEMBERS = Set.of(
            "op",
            "bucket",
            "bucketBase64",
            "key",
            "keyBase64",
            "strong",
            "value",
            "text",
            "base64",
            "contentType",
            "metadata",
            "ttl",
            "ifMatch",
            "ifNoneMatch",
            "idempotencyKey",
            "restore",
            "expires",
            "repeat");
    private static final Set<String> PLAIN_MEMBERS = Set.of(
            "sort",
            "sortBase64",
            "r",
            "w",
            "pw",
            "regions",
            "context",
            "readAfter",
            "siblings",
            "force",
            "patch",
            "sequence",
            "document");
    private static final Set<String> STRONG_MEMBERS = Set.of("amount", "fence", "since");
    private static final List<String> VALUE_MEMBERS = List.of("value", "text", "base64", "contentType", "metadata");
    private static final List<String> PATCH_MEMBERS = List.of("patch", "sequence");

    /**
     * The state that all operations of a batch share.
     *
     * @param repeat the batch's {@code Gramme-Repeat}, the default for the {@code repeat} of its changes
     * @param copyRisk whether the batch may be one of several copies
     * @param retryRisk whether its request ids may have been sent before
     */
    record BatchContext(
            EncodedContexts contexts,
            Grant grant,
            long nowMillis,
            @Nullable String repeat,
            CopyRisk copyRisk,
            CopyRisk retryRisk) {}

    /** Parses one operation. Invalid input is reported as {@link Invalid}, never thrown. */
    static BatchOperation parse(JsonNode json, BatchContext batch) {
        String name = json.path("op").asText("");
        boolean isGet = name.equals("get");
        boolean repeat = !isGet && retryStatus(json, batch).isRepeat();
        Key key = null;
        try {
            if (!json.isObject() || !NAMES.contains(name)) {
                throw new InvalidException(Problem.invalidParameter("op must be one of get, put, patch, delete, add"));
            }
            check(VerbatimJson.checkSize(json));
            boolean strong = isStrong(json, name);
            checkMembers(json, strong);
            key = strong ? parseKey(json).strong() : parseKey(json);
            Permission permission = isGet ? Permission.READ : Permission.WRITE;
            if (!batch.grant.allows(permission, key.bucket())) {
                throw new InvalidException(AccessControl.forbidden(permission, key.bucket()));
            }
            check(RestoreOption.validate(json, name));
            if (RestoreOption.isSet(json) && !batch.grant.allows(Permission.ADMIN, key.bucket())) {
                throw new InvalidException(AccessControl.forbidden(Permission.ADMIN, key.bucket()));
            }
            return new BatchOperation(
                    name, key, repeat, strong ? parseStrong(json, name, batch) : parsePlain(json, name, key, batch));
        } catch (InvalidException e) {
            return new BatchOperation(
                    NAMES.contains(name) ? name : "", key, repeat, new Invalid(e.problem.shortened()));
        }
    }

    /** Whether the operation is a valid change with a request id. */
    boolean hasId() {
        return (action instanceof Write write && write.id() != null)
                || (action instanceof Strong strong && strong.attempt().id() != null);
    }

    /** Whether the operation is a valid patch with a sequence. */
    boolean hasSender() {
        return action instanceof Write write && write.mutation() instanceof Mutation.Patch patch && patch.sequenced();
    }

    boolean isRestore() {
        return (action instanceof Write write
                        && write.writeOptions().options().mode().isRestore())
                || (action instanceof Strong strong && strong.command().restore());
    }

    /** Whether an operation names a request id or a sequence, by which its key recognises a retry. */
    static boolean hasWriteId(JsonNode json) {
        return json.has("idempotencyKey") || json.has("sequence");
    }

    private static RetryStatus retryStatus(JsonNode json, BatchContext batch) {
        return RepeatHeader.retryStatus(
                json.path("repeat").asText(batch.repeat), hasWriteId(json) ? batch.retryRisk : CopyRisk.NONE);
    }

    private static boolean isStrong(JsonNode json, String name) throws InvalidException {
        JsonNode strong = json.get("strong");
        if (strong != null && !strong.isBoolean()) {
            throw new InvalidException(
                    Problem.invalidParameter("strong is " + strong + "; it must be true or false, unquoted"));
        }
        boolean isStrong = strong != null && strong.booleanValue();
        if (!isStrong && name.equals("add")) {
            throw new InvalidException(
                    Problem.invalidParameter("op add applies only to strong keys; set \"strong\": true"));
        }
        if (isStrong && name.equals("patch")) {
            throw new InvalidException(
                    Problem.invalidParameter("op patch does not apply to strong keys; use put or add"));
        }
        return isStrong;
    }

    private static void checkMembers(JsonNode json, boolean strong) throws InvalidException {
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            String member = field.getKey();
            if (SHARED_MEMBERS.contains(member) || (strong ? STRONG_MEMBERS : PLAIN_MEMBERS).contains(member)) {
                continue;
            }
            throw new InvalidException(Problem.invalidParameter(
                    PLAIN_MEMBERS.contains(member)
                            ? "the member " + member + " does not apply to strong keys; omit it"
                            : STRONG_MEMBERS.contains(member)
                                    ? "the member " + member + " applies only to strong keys; set \"strong\": true"
                                    : "unknown member " + member));
        }
    }

    /** Aborts parsing at the first error. */
    private static final class InvalidException extends Exception {
        private static final long serialVersionUID = 1;

        private final transient Problem problem;

        public InvalidException(Problem problem) {
            super(problem.detail(), null, false, false);
            this.problem = problem;
        }
    }

    private static Action parsePlain(JsonNode json, String name, Key key, BatchContext batch) throws InvalidException {
        boolean isPatch = name.equals("patch");
        for (String member : isPatch ? VALUE_MEMBERS : PATCH_MEMBERS) {
            if (json.has(member)) {
                throw new InvalidException(Problem.invalidParameter("op " + name + " does not take the member " + member
                        + (isPatch ? "; send the changes in the member patch" : "; only op patch does")));
            }
        }
        if (name.equals("get")) {
            Query query = new Query(quorumParameters(json, "r"));
            Integer r = query.number("r", 1, DataServices.MAX_QUORUM);
            RegionQuorum regions = query.regions();
            check(query.problem());
            ContextHeader readAfter = ContextHeader.ofList(batch.contexts, key, optionalText(json, "readAfter"));
            check(readAfter.problem());
            return new Read(r, regions, readAfter.context());
        } else if (json.has("readAfter")) {
            throw new InvalidException(
                    Problem.invalidParameter("op " + name + " does not take the member readAfter; only op get does"));
        }
        ContextHeader context = ContextHeader.of(batch.contexts, key, optionalText(json, "context"));
        ConditionalHeaders conditions =
                ConditionalHeaders.ofWrite(optionalText(json, "ifMatch"), optionalText(json, "ifNoneMatch"));
        // In a batch, an invalid context takes precedence over invalid options.
        check(context.problem());
        boolean hasWriteId = hasWriteId(json);
        check(RepeatHeader.validate(
                "repeat", json.path("repeat").asText(null), hasWriteId, "idempotencyKey or sequence"));
        if (isPatch && !json.hasNonNull("repeat")) {
            check(RepeatHeader.validate("Gramme-Repeat", batch.repeat, hasWriteId, "Idempotency-Key"));
        }
        boolean isPut = name.equals("put");
        WriteOptions writeOptions = WriteOptions.parse(
                parameters(json, isPut || isPatch), context, conditions, retryStatus(json, batch), batch.nowMillis);
        check(writeOptions.problem());
        if (writeOptions.deleteWithoutContext() && (isPut || isPatch)) {
            throw new InvalidException(Problem.invalidParameter(
                    "op " + name + " does not take the member force; to replace a value, send its context"));
        }
        if (isPatch) {
            return patchParameters(json).parse(writeOptions, batch.nowMillis);
        }
        if (RestoreOption.isSet(json)) {
            writeOptions = writeOptions.restoring(RestoreOption.of(json));
        }
        Mutation mutation =
                isPut ? writeOptions.put(parseValue(json, batch.nowMillis)) : writeOptions.delete(batch.nowMillis);
        return new Write(mutation, writeOptions, requestId(json));
    }

    private static @Nullable RequestId requestId(JsonNode json) throws InvalidException {
        return json.has("idempotencyKey") ? RequestIds.ofIdempotencyKey(text(json, "idempotencyKey")) : null;
    }

    private static PatchParameters patchParameters(JsonNode json) throws InvalidException {
        if (!json.has("patch")) {
            throw new InvalidException(
                    Problem.invalidParameter("op patch requires the member patch, such as {\"inc\":{\"/views\":1}}"));
        }
        byte[] body = VerbatimJson.source(json.path("patch"));
        return new PatchParameters(Patch.Format.OPERATIONS, body, optionalText(json, "sequence"), requestId(json));
    }

    private static Action parseStrong(JsonNode json, String name, BatchContext batch) throws InvalidException {
        if (json.has("amount") != name.equals("add")) {
            throw new InvalidException(
                    Problem.invalidParameter("op add requires the member amount, and no other op takes it"));
        }
        if (name.equals("add") && !json.path("metadata").isEmpty()) {
            throw new InvalidException(Problem.invalidParameter("op add stores no metadata; omit the member"));
        }
        if (name.equals("get")) {
            return new Strong(StrongCommand.GET, StrongRequest.Attempt.NO_RETRY);
        }
        Map<String, String> members = new HashMap<>();
        if (RepeatHeader.isRepeat(batch.repeat)) {
            members.put("repeat", "true");
        }
        for (String member : List.of("ifMatch", "ifNoneMatch", "idempotencyKey")) {
            if (json.has(member)) {
                members.put(member, text(json, member));
            }
        }
        for (String member : List.of("amount", "fence", "since", "repeat", "ttl")) {
            JsonNode value = json.get(member);
            if (value != null) {
                members.put(member, value.isTextual() ? value.asText() : value.toString());
            }
        }
        StrongOptions options = StrongOptions.parse(
                StrongOptions.OptionNames.MEMBERS, member -> members.get(member.toString()), batch.copyRisk);
        check(options.problem());
        StrongCommand command =
                name.equals("delete") ? StrongCommand.DELETE : parsePutOrAdd(json, new Query(members), batch);
        if (RestoreOption.isSet(json)) {
            command = command.asRestore(RestoreOption.of(json).expiryMillis());
        }
        return new Strong(options.applyGuards(command), options.attempt());
    }

    private static StrongCommand parsePutOrAdd(JsonNode json, Query members, BatchContext batch)
            throws InvalidException {
        long ttlMillis = StrongOptions.ttlMillis(members);
        if (members.has("amount")) {
            long amount = StrongOptions.amount(members, "amount");
            check(members.problem());
            return StrongCommand.add(amount, ttlMillis);
        }
        check(members.problem());
        Content value = parseValue(json, batch.nowMillis);
        check(StrongOptions.checkNotALock(value));
        return StrongCommand.put(value, ttlMillis);
    }

    private static void check(@Nullable Problem problem) throws InvalidException {
        if (problem != null) {
            throw new InvalidException(problem);
        }
    }

    /** Converts a write's members to the query parameters of the same names. A delete ignores {@code ttl}. */
    private static Query parameters(JsonNode json, boolean acceptsTtl) throws InvalidException {
        Map<String, String> parameters = quorumParameters(json, "w", "pw");
        parameters.put("siblings", json.has("siblings") ? text(json, "siblings") : "keep");
        parameters.put("force", Boolean.toString(json.path("force").asBoolean(false)));
        if (acceptsTtl && json.has("ttl")) {
            parameters.put("ttl", json.path("ttl").asText());
        }
        return new Query(parameters);
    }

    /** Returns the member {@code regions} and the given counts as text. */
    private static Map<String, String> quorumParameters(JsonNode json, String... countFields) throws InvalidException {
        Map<String, String> texts = integerParameters(json, countFields);
        if (json.has("regions")) {
            texts.put("regions", text(json, "regions"));
        }
        return texts;
    }

    /** Returns the members as text. Any value that is not a JSON integer is quoted, so that the parser rejects it. */
    private static Map<String, String> integerParameters(JsonNode json, String... fields) {
        Map<String, String> texts = new HashMap<>();
        for (String field : fields) {
            JsonNode value = json.get(field);
            if (value != null) {
                texts.put(field, value.isInt() ? value.asText() : '"' + value.asText() + '"');
            }
        }
        return texts;
    }

    private static Content parseValue(JsonNode json, long nowMillis) throws InvalidException {
        int valueCount = (json.has("value") ? 1 : 0) + (json.has("text") ? 1 : 0) + (json.has("base64") ? 1 : 0);
        if (valueCount != 1) {
            throw new InvalidException(Problem.invalidParameter("a put takes exactly one of value, text and base64"));
        }
        String defaultType =
                json.has("value") ? "application/json" : json.has("text") ? "text/plain; charset=utf-8" : "";
        String type = json.has("contentType") ? text(json, "contentType") : defaultType;
        Predicate<String> isHeaderValue =
                RestoreOption.isSet(json) ? RestoreOption::isHeaderValue : HttpText::isPrintableAscii;
        if (type.getBytes(StandardCharsets.UTF_8).length > WriteOptions.MAX_CONTENT_TYPE_BYTES
                || !isHeaderValue.test(type)) {
            throw new InvalidException(
                    Problem.invalidParameter("contentType must be a valid header value of at most 255 characters"));
        }
        byte[] value = json.has("value")
                ? VerbatimJson.source(json.path("value"))
                : json.has("text") ? utf8(json, "text") : base64(json, "base64");
        return ValueBodies.content(value, type, parseMetadata(json.path("metadata"), isHeaderValue), nowMillis);
    }

    private static Map<String, String> parseMetadata(JsonNode json, Predicate<String> isHeaderValue)
            throws InvalidException {
        if (!json.isObject() && !json.isMissingNode() && !json.isNull() && !(json.isArray() && json.isEmpty())) {
            throw new InvalidException(Problem.invalidParameter("metadata is not an object of names and values"));
        }
        Map<String, String> metadata = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            String value = field.getValue().asText();
            if (!HttpText.isToken(field.getKey()) || !isHeaderValue.test(value)) {
                throw new InvalidException(
                        Problem.invalidParameter("metadata entry is not a valid HTTP header: " + field.getKey()));
            }
            metadata.put(field.getKey().toLowerCase(Locale.ROOT), value);
        }
        check(WriteOptions.checkMetadata(metadata));
        return metadata;
    }

    private static Key parseKey(JsonNode json) throws InvalidException {
        byte[] bucket = json.has("bucketBase64") ? base64(json, "bucketBase64") : utf8(json, "bucket");
        byte[] name = json.has("keyBase64") ? base64(json, "keyBase64") : utf8(json, "key");
        if (bucket.length > Key.MAX_BUCKET_BYTES) {
            throw new InvalidException(Problem.of(414, "bucket-too-long", "the bucket has more than 128 bytes"));
        }
        if (name.length > Key.MAX_KEY_BYTES) {
            throw new InvalidException(Problem.of(414, "key-too-long", "the key has more than 1024 bytes"));
        }
        if (bucket.length == 0 || name.length == 0) {
            throw new InvalidException(Problem.invalidParameter("bucket and key must not be empty"));
        }
        Key key = Key.of(bucket, name);
        if (!json.has("sort") && !json.has("sortBase64")) {
            return key;
        }
        KvPath item = KvPath.item(key, json.has("sortBase64") ? base64(json, "sortBase64") : utf8(json, "sort"));
        if (item instanceof KvPath.Invalid invalid) {
            throw new InvalidException(invalid.problem());
        }
        return ((KvPath.OfKey) item).key();
    }

    private static byte[] utf8(JsonNode json, String field) throws InvalidException {
        byte[] bytes = VerbatimJson.string(json.path(field));
        if (bytes == null) {
            throw new InvalidException(Problem.invalidParameter(field + " is not a string"));
        }
        return bytes;
    }

    private static byte[] base64(JsonNode json, String field) throws InvalidException {
        try {
            return Base64.getDecoder().decode(utf8(json, field));
        } catch (IllegalArgumentException e) {
            throw new InvalidException(Problem.invalidParameter(field + " is not valid base64"));
        }
    }

    private static String text(JsonNode json, String field) throws InvalidException {
        JsonNode value = json.path(field);
        if (!value.isTextual()) {
            throw new InvalidException(Problem.invalidParameter(field + " is not a string"));
        }
        return value.asText();
    }

    private static @Nullable String optionalText(JsonNode json, String field) throws InvalidException {
        return json.has(field) ? text(json, field) : null;
    }

    /** The size of a put's value or of a patch; 0 for any other operation. */
    int valueBytes() {
        if (action instanceof Write write) {
            return write.mutation.content().value().length();
        }
        return action instanceof Strong strong
                ? strong.command.content().value().length()
                : 0;
    }
}
