package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Access;
import io.gramme.node.api.http.exchange.Conditions;
import io.gramme.node.api.http.exchange.HttpText;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.Repeats;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.api.http.exchange.VerbatimJson;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.cluster.access.Grant;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.Attempt;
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
import org.jspecify.annotations.Nullable;

/**
 * One operation of a batch, parsed from JSON. An invalid operation fails alone, without failing the batch.
 *
 * @param name get, put, patch, delete or add; empty if the operation's name is invalid
 * @param repeat whether the operation is a change that the client marked as a repeat
 */
record BatchOperation(String name, @Nullable Key key, boolean repeat, Work work) {
    /** What the operation asks for. */
    sealed interface Work {}

    /** An operation that cannot run. */
    record Invalid(Problem problem) implements Work {}

    /** A read with its quorum and regions; {@code null} stands for the default. */
    record Read(@Nullable Integer r, @Nullable RegionQuorum regions) implements Work {}

    record Write(
            Mutation mutation,
            WriteOptions parsed,
            @Nullable RequestId id) implements Work {
        WriteRequest request(Key key, int budgetMillis, String requestId, Phases phases) {
            return new WriteRequest(
                    key, mutation, parsed.context(), id, parsed.options(), budgetMillis, requestId, phases);
        }
    }

    /** Any operation on a strong key. */
    record Strong(StrongCommand command, StrongRequest.Attempt attempt) implements Work {}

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
            "repeat");
    private static final Set<String> PLAIN_MEMBERS = Set.of(
            "sort", "sortBase64", "r", "w", "pw", "regions", "context", "siblings", "force", "patch", "sequence");
    private static final Set<String> STRONG_MEMBERS = Set.of("amount", "fence", "since");
    private static final List<String> VALUE_MEMBERS = List.of("value", "text", "base64", "contentType", "metadata");
    private static final List<String> PATCH_MEMBERS = List.of("patch", "sequence");

    /**
     * The state that all operations of a batch share.
     *
     * @param repeat the batch's {@code Gramme-Repeat}, the default for the {@code repeat} of operations with an id
     */
    record Terms(
            EncodedContexts tokens,
            Grant grant,
            long nowMillis,
            @Nullable String repeat) {}

    /** Parses one operation. Invalid input is reported as {@link Invalid}, never thrown. */
    static BatchOperation read(JsonNode json, Terms terms) {
        String name = json.path("op").asText("");
        boolean get = name.equals("get");
        boolean repeat = !get && attempt(json, terms) != Attempt.FIRST;
        Key key = null;
        try {
            if (!json.isObject() || !NAMES.contains(name)) {
                throw new Refused(Problem.invalidParameter("op must be one of get, put, patch, delete, add"));
            }
            boolean strong = isStrong(json, name);
            checkMembers(json, strong);
            key = strong ? key(json).strong() : key(json);
            Permission permission = get ? Permission.READ : Permission.WRITE;
            if (!terms.grant.allows(permission, key.bucket())) {
                throw new Refused(Access.forbidden(permission, key.bucket()));
            }
            return new BatchOperation(
                    name, key, repeat, strong ? strong(json, name, terms) : plain(json, name, key, terms));
        } catch (Refused refused) {
            return new BatchOperation(NAMES.contains(name) ? name : "", key, repeat, new Invalid(refused.problem));
        }
    }

    private static Attempt attempt(JsonNode json, Terms terms) {
        return Repeats.attempt(json.path("repeat").asText(terms.repeat));
    }

    private static boolean isStrong(JsonNode json, String name) throws Refused {
        JsonNode strong = json.get("strong");
        if (strong != null && !strong.isBoolean()) {
            throw new Refused(Problem.invalidParameter("strong is " + strong + "; it must be true or false, unquoted"));
        }
        boolean isStrong = strong != null && strong.booleanValue();
        if (!isStrong && name.equals("add")) {
            throw new Refused(Problem.invalidParameter("op add applies only to strong keys; set \"strong\": true"));
        }
        if (isStrong && name.equals("patch")) {
            throw new Refused(Problem.invalidParameter("op patch does not apply to strong keys; use put or add"));
        }
        return isStrong;
    }

    private static void checkMembers(JsonNode json, boolean strong) throws Refused {
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            String member = field.getKey();
            if (SHARED_MEMBERS.contains(member) || (strong ? STRONG_MEMBERS : PLAIN_MEMBERS).contains(member)) {
                continue;
            }
            throw new Refused(Problem.invalidParameter(
                    PLAIN_MEMBERS.contains(member)
                            ? "the member " + member + " does not apply to strong keys; omit it"
                            : STRONG_MEMBERS.contains(member)
                                    ? "the member " + member + " applies only to strong keys; set \"strong\": true"
                                    : "unknown member " + member));
        }
    }

    /** Aborts parsing at the first error. */
    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1;

        private final transient Problem problem;

        public Refused(Problem problem) {
            super(problem.detail(), null, false, false);
            this.problem = problem;
        }
    }

    private static Work plain(JsonNode json, String name, Key key, Terms terms) throws Refused {
        boolean patch = name.equals("patch");
        for (String member : patch ? VALUE_MEMBERS : PATCH_MEMBERS) {
            if (json.has(member)) {
                throw new Refused(Problem.invalidParameter("op " + name + " does not take the member " + member
                        + (patch ? "; send the changes in the member patch" : "; only op patch does")));
            }
        }
        if (name.equals("get")) {
            Query query = new Query(quorum(json, "r"));
            Integer r = query.number("r", 1, DataServices.MAX_QUORUM);
            RegionQuorum regions = query.regions();
            check(query.problem());
            return new Read(r, regions);
        }
        ContextHeader context = ContextHeader.of(terms.tokens, key, optional(json, "context"));
        Conditions conditions = Conditions.ofWrite(optional(json, "ifMatch"), optional(json, "ifNoneMatch"));
        // In a batch, an invalid context takes precedence over invalid options.
        check(context.problem());
        boolean identified = json.has("idempotencyKey") || json.has("sequence");
        check(Repeats.validate("repeat", json.path("repeat").asText(null), identified, "idempotencyKey or sequence"));
        if (patch && identified && !json.hasNonNull("repeat")) {
            check(Repeats.validate("Gramme-Repeat", terms.repeat, true, ""));
        }
        boolean put = name.equals("put");
        WriteOptions parsed = WriteOptions.parse(
                parameters(json, put || patch), context, conditions, attempt(json, terms), terms.nowMillis);
        check(parsed.problem());
        if (patch) {
            return patch(json).parse(parsed, terms.nowMillis);
        }
        Mutation mutation = put ? parsed.put(value(json, terms.nowMillis)) : parsed.delete(terms.nowMillis);
        return new Write(mutation, parsed, id(json));
    }

    private static @Nullable RequestId id(JsonNode json) throws Refused {
        return json.has("idempotencyKey") ? RequestIds.ofName(text(json, "idempotencyKey")) : null;
    }

    private static PatchParameters patch(JsonNode json) throws Refused {
        if (!json.has("patch")) {
            throw new Refused(
                    Problem.invalidParameter("op patch requires the member patch, such as {\"inc\":{\"/views\":1}}"));
        }
        byte[] body = VerbatimJson.patch(json).getBytes(StandardCharsets.UTF_8);
        return new PatchParameters(Patch.Format.OPERATIONS, body, optional(json, "sequence"), id(json));
    }

    private static Work strong(JsonNode json, String name, Terms terms) throws Refused {
        if (json.has("amount") != name.equals("add")) {
            throw new Refused(Problem.invalidParameter("op add requires the member amount, and no other op takes it"));
        }
        if (name.equals("get")) {
            return new Strong(StrongCommand.GET, StrongRequest.Attempt.NO_RETRY);
        }
        Map<String, String> members = new HashMap<>();
        if (Repeats.isMarked(terms.repeat) && json.has("idempotencyKey")) {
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
        StrongOptions options =
                StrongOptions.parse(StrongOptions.Names.MEMBERS, member -> members.get(member.toString()));
        check(options.problem());
        StrongCommand command =
                name.equals("delete") ? StrongCommand.DELETE : putOrAdd(json, new Query(members), terms);
        return new Strong(options.guard(command), options.attempt());
    }

    private static StrongCommand putOrAdd(JsonNode json, Query members, Terms terms) throws Refused {
        long ttl = StrongOptions.ttlMillis(members);
        if (members.has("amount")) {
            long amount = StrongOptions.amount(members, "amount");
            check(members.problem());
            return StrongCommand.add(amount, ttl);
        }
        check(members.problem());
        Content value = value(json, terms.nowMillis);
        check(StrongOptions.checkNotALock(value));
        return StrongCommand.put(value, ttl);
    }

    private static void check(@Nullable Problem problem) throws Refused {
        if (problem != null) {
            throw new Refused(problem);
        }
    }

    /** Converts a write's members to the query parameters of the same names. A delete ignores {@code ttl}. */
    private static Query parameters(JsonNode json, boolean takesTtl) throws Refused {
        Map<String, String> parameters = quorum(json, "w", "pw");
        parameters.put("siblings", json.has("siblings") ? text(json, "siblings") : "keep");
        parameters.put("force", Boolean.toString(json.path("force").asBoolean(false)));
        if (takesTtl && json.has("ttl")) {
            parameters.put("ttl", json.path("ttl").asText());
        }
        return new Query(parameters);
    }

    /** Returns the member {@code regions} and the given counts as text. */
    private static Map<String, String> quorum(JsonNode json, String... counts) throws Refused {
        Map<String, String> texts = integers(json, counts);
        if (json.has("regions")) {
            texts.put("regions", text(json, "regions"));
        }
        return texts;
    }

    /** Returns the members as text. Any value that is not a JSON integer is quoted, so that the parser rejects it. */
    private static Map<String, String> integers(JsonNode json, String... fields) {
        Map<String, String> texts = new HashMap<>();
        for (String field : fields) {
            JsonNode value = json.get(field);
            if (value != null) {
                texts.put(field, value.isInt() ? value.asText() : '"' + value.asText() + '"');
            }
        }
        return texts;
    }

    private static Content value(JsonNode json, long nowMillis) throws Refused {
        int valueCount = (json.has("value") ? 1 : 0) + (json.has("text") ? 1 : 0) + (json.has("base64") ? 1 : 0);
        if (valueCount != 1) {
            throw new Refused(Problem.invalidParameter("a put takes exactly one of value, text and base64"));
        }
        String defaultType =
                json.has("value") ? "application/json" : json.has("text") ? "text/plain; charset=utf-8" : "";
        String type = json.has("contentType") ? text(json, "contentType") : defaultType;
        if (type.length() > WriteOptions.MAX_CONTENT_TYPE || !HttpText.isHeaderValue(type)) {
            throw new Refused(
                    Problem.invalidParameter("contentType must be a valid header value of at most 255 characters"));
        }
        byte[] value = json.has("value")
                ? VerbatimJson.value(json).getBytes(StandardCharsets.UTF_8)
                : json.has("text") ? utf8(json, "text") : base64(json, "base64");
        return ValueBodies.content(value, type, metadata(json.path("metadata")), nowMillis);
    }

    private static Map<String, String> metadata(JsonNode json) throws Refused {
        Map<String, String> metadata = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            String value = field.getValue().asText();
            if (!HttpText.isToken(field.getKey()) || !HttpText.isHeaderValue(value)) {
                throw new Refused(
                        Problem.invalidParameter("metadata entry is not a valid HTTP header: " + field.getKey()));
            }
            metadata.put(field.getKey().toLowerCase(Locale.ROOT), value);
        }
        check(WriteOptions.checkMetadata(metadata));
        return metadata;
    }

    private static Key key(JsonNode json) throws Refused {
        byte[] bucket = json.has("bucketBase64") ? base64(json, "bucketBase64") : utf8(json, "bucket");
        byte[] name = json.has("keyBase64") ? base64(json, "keyBase64") : utf8(json, "key");
        if (bucket.length > Key.MAX_BUCKET_BYTES) {
            throw new Refused(Problem.of(414, "bucket-too-long", "the bucket has more than 128 bytes"));
        }
        if (name.length > Key.MAX_KEY_BYTES) {
            throw new Refused(Problem.of(414, "key-too-long", "the key has more than 1024 bytes"));
        }
        if (bucket.length == 0 || name.length == 0) {
            throw new Refused(Problem.invalidParameter("bucket and key must not be empty"));
        }
        Key key = Key.of(bucket, name);
        if (!json.has("sort") && !json.has("sortBase64")) {
            return key;
        }
        KvPath item = KvPath.item(key, json.has("sortBase64") ? base64(json, "sortBase64") : utf8(json, "sort"));
        if (item instanceof KvPath.Bad bad) {
            throw new Refused(bad.problem());
        }
        return ((KvPath.OfKey) item).key();
    }

    private static byte[] utf8(JsonNode json, String field) throws Refused {
        return text(json, field).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] base64(JsonNode json, String field) throws Refused {
        try {
            return Base64.getDecoder().decode(text(json, field));
        } catch (IllegalArgumentException notBase64) {
            throw new Refused(Problem.invalidParameter(field + " is not valid base64"));
        }
    }

    private static String text(JsonNode json, String field) throws Refused {
        JsonNode value = json.path(field);
        if (!value.isTextual()) {
            throw new Refused(Problem.invalidParameter(field + " is not a string"));
        }
        return value.asText();
    }

    private static @Nullable String optional(JsonNode json, String field) throws Refused {
        return json.has(field) ? text(json, field) : null;
    }

    /** The size of a put's value or of a patch; 0 for any other operation. */
    int valueBytes() {
        if (work instanceof Write write) {
            return write.mutation.content().value().length();
        }
        return work instanceof Strong strong ? strong.command.content().value().length() : 0;
    }
}
