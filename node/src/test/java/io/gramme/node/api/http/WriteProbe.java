package io.gramme.node.api.http;

import static io.gramme.node.api.http.DocumentClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Sends one kind of write to one key of its own, alone or in a batch, and observes the key. */
final class WriteProbe {
    private static final String JSON_TYPE = "application/json";

    /** The header of each batch member; any other member is a query parameter. */
    private static final Map<String, String> HEADERS = Map.of(
            "context", "Gramme-Context",
            "ifMatch", "If-Match",
            "ifNoneMatch", "If-None-Match",
            "idempotencyKey", "Idempotency-Key",
            "sequence", "Gramme-Sequence",
            "repeat", "Gramme-Repeat",
            "fence", "Gramme-Fence",
            "since", "Gramme-Since",
            "metadata", "Gramme-Meta-Note",
            "contentType", "Content-Type");

    enum Kind {
        PLAIN("kv", "keep"),
        LWW("kv", "lww"),
        ITEM("items", "keep"),
        MERGE_ITEM("items", "merge"),
        DOCUMENT("kv", "merge"),
        STRONG("strong", "keep"),
        LOCK("locks", "keep");

        final String route;
        final String siblings;

        Kind(String route, String siblings) {
            this.route = route;
            this.siblings = siblings;
        }
    }

    enum Operation {
        PUT("PUT"),
        DELETE("DELETE"),
        PATCH("PATCH"),
        ADD("POST"),
        ACQUIRE("POST"),
        RENEW("PUT"),
        RELEASE("DELETE");

        final String method;

        Operation(String method) {
            this.method = method;
        }
    }

    record Column(Kind kind, Operation operation, boolean inBatch) {}

    /** @param changed whether a read returns something else than before the write */
    record Result(int status, boolean changed, String body) {
        boolean isApplied() {
            return status < 300 && changed;
        }

        boolean failedWith(int expected) {
            return status == expected && !changed;
        }
    }

    /** The node rejected the request as invalid, and the key is unchanged. */
    static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final Column column;
    private final SimHttpClient http;
    private final String bucket;
    private final String key;
    private String token = "";
    private int writeCount;

    /** The value of a put, and the field of a patch, is padded to this length. */
    int padding;

    /** Whether the most recent write with options took place, which an ignored option requires. */
    boolean wasApplied;

    WriteProbe(SimHttpClient http, Column column, String bucketPrefix, String key) {
        this.http = http;
        this.column = column;
        this.bucket = bucketPrefix + column.kind.siblings;
        this.key = key;
    }

    private String path() {
        return "/v1/" + column.kind.route + "/" + bucket + "/" + key + (column.kind.route.equals("items") ? "/s" : "");
    }

    boolean hasVersions() {
        return column.kind != Kind.STRONG && column.kind != Kind.LOCK;
    }

    Response read() {
        return http.send("GET " + path());
    }

    private String state() {
        Response read = read();
        return read.status() == 404 ? "" : read.text();
    }

    /** Returns the current context, or a placeholder for a kind of key that has none. */
    String context() {
        return hasVersions() ? read().header("Gramme-Context") : "none";
    }

    String etag() {
        return read().header("ETag");
    }

    /** Replaces whatever the key holds with the state that the operation changes: a value, or a held or free lock. */
    WriteProbe prepare() {
        if (column.kind == Kind.LOCK) {
            http.send("DELETE /v1/strong/" + bucket + "/" + key);
            if (column.operation != Operation.ACQUIRE) {
                String acquired = http.expect(201, "POST " + path() + "?ttl=1s")
                        .json()
                        .path("token")
                        .asText();
                token = token.isEmpty() ? acquired : token;
            }
            return this;
        }
        String context = hasVersions() ? context() : null;
        String line = "PUT " + path() + (hasVersions() ? json(" {'old':1}") : " 7");
        http.expect(
                204,
                line,
                context == null
                        ? new String[] {"Content-Type", JSON_TYPE}
                        : new String[] {"Content-Type", JSON_TYPE, "Gramme-Context", context});
        return this;
    }

    /** Prepares the key only if the operation cannot create it. */
    WriteProbe prepareUnlessCreating() {
        return List.of(Operation.DELETE, Operation.RENEW, Operation.RELEASE).contains(column.operation)
                ? prepare()
                : this;
    }

    /** Adds a sibling or field with the name {@code other}, as a concurrent client would. */
    void writeConcurrently() {
        if (column.kind.siblings.equals("merge")) {
            new DocumentClient(http).patch(204, path(), "{'merge':{'other':1}}");
        } else if (hasVersions()) {
            http.expect(204, "PUT " + path() + json(" {'other':1}"), "Content-Type", JSON_TYPE);
        }
    }

    /** Makes the next write the same as the previous one. */
    WriteProbe again() {
        writeCount--;
        return this;
    }

    /** @param options the names of batch members and their values, alternating; a delete is forced unless it has a context */
    Result write(String... options) {
        Map<String, String> members = new LinkedHashMap<>();
        for (int i = 0; i < options.length; i += 2) {
            members.put(options[i], options[i + 1]);
        }
        if (column.operation == Operation.DELETE && hasVersions() && !members.containsKey("context")) {
            members.putIfAbsent("force", "true");
        }
        String value = "'" + ++writeCount + "x".repeat(padding) + "'";
        String body = json(
                column.operation == Operation.PATCH
                        ? "{'merge':{'old':null,'other':null,'new':" + value + "}}"
                        : "{'new':" + value + "}");
        String before = state();
        Response response = column.inBatch ? sendInBatch(members, body) : sendAlone(members, body);
        Result result = new Result(response.status(), !state().equals(before), response.text());
        if (List.of(400, 405, 415).contains(result.status)) {
            assertThat(result.changed).as("%s: %s", column, result).isFalse();
            throw new RefusedException();
        }
        wasApplied = result.status <= 300 && result.changed;
        return result;
    }

    private Response sendAlone(Map<String, String> members, String body) {
        List<String> query = new ArrayList<>();
        List<String> headers = new ArrayList<>();
        switch (column.operation) {
            case PATCH -> members.putIfAbsent("contentType", DocumentClient.PATCH_TYPE);
            case ADD -> query.add("add=1");
            case RENEW, RELEASE -> query.add("token=" + token);
            default -> {}
        }
        members.forEach((name, value) -> {
            if (HEADERS.containsKey(name)) {
                headers.addAll(List.of(HEADERS.get(name), value));
            } else {
                query.add(name + "=" + value);
            }
        });
        boolean hasBody = column.operation == Operation.PUT || column.operation == Operation.PATCH;
        String target = path() + (query.isEmpty() ? "" : "?" + String.join("&", query));
        return http.send(
                column.operation.method + " " + target + (hasBody ? " " + body : ""), headers.toArray(String[]::new));
    }

    private Response sendInBatch(Map<String, String> members, String body) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("op", column.operation.name().toLowerCase(Locale.ROOT))
                .put("bucket", bucket)
                .put("key", key);
        json.put("strong", column.kind == Kind.STRONG);
        if (column.kind.route.equals("items")) {
            json.put("sort", "s");
        }
        switch (column.operation) {
            case PUT -> json.put("text", body);
            case PATCH -> json.putRawValue("patch", new RawValue(body));
            case ADD -> json.put("amount", 1);
            default -> {}
        }
        members.forEach((name, value) -> {
            switch (name) {
                case "w", "pw" -> json.put(name, Integer.parseInt(value));
                case "force" -> json.put(name, Boolean.parseBoolean(value));
                case "metadata" -> json.putObject(name).put("note", value);
                default -> json.put(name, value);
            }
        });
        JsonNode result = http.expect(200, "POST /v1/batch [" + json + "]")
                .json()
                .path("results")
                .get(0);
        return new Response(
                result.path("status").asInt(), Map.of(), result.toString().getBytes(StandardCharsets.UTF_8));
    }
}
