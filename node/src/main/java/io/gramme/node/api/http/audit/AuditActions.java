package io.gramme.node.api.http.audit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Describes an audited request as the equivalent CLI command, or by method and path if the route is not listed. */
final class AuditActions {
    /** No route takes a credential in its query, but clients try, and rejected requests are recorded too. */
    private static final Pattern CREDENTIAL = Pattern.compile("(?i)(token|secret|password|api.?key|auth\\w*)=[^&]*");

    private static final Map<String, Function<AuditedRequest, String>> DESCRIPTIONS = new TreeMap<>();
    /** Only these fields are logged, because a client might put a secret in another one. */
    private static final List<String> LOGGED_TOKEN_FIELDS = List.of("allow", "buckets", "expires", "requests", "bytes");

    static {
        put("POST /v1/admin/plan/join", request -> "plan join " + request.text("node"));
        put("POST /v1/admin/plan/leave", request -> "plan leave " + request.text("node"));
        put(
                "POST /v1/admin/plan/replace",
                request -> "plan replace " + request.text("node") + " by " + request.text("by"));
        put(
                "POST /v1/admin/plan/weight",
                request -> "plan weight " + request.text("node") + " " + request.text("weight"));
        put("POST /v1/admin/plan/zone", request -> "plan zone " + request.text("node") + " " + request.text("zone"));
        put("POST /v1/admin/plan/region/add", request -> "plan region add" + regionArguments(request));
        put("POST /v1/admin/plan/region/set", request -> "plan region set" + regionArguments(request));
        put("POST /v1/admin/plan/region/remove", request -> "plan region remove" + regionArguments(request));
        put("POST /v1/admin/plan/commit", request -> "plan commit" + request.redactedQuery());
        put(
                "DELETE /v1/admin/plan",
                request -> request.redactedQuery().isEmpty() ? "plan clear" : "plan" + request.redactedQuery());
        put("POST /v1/admin/recover", AuditActions::describeRecovery);
        put("POST /v1/admin/bootstrap", request -> "cluster bootstrap");
        put("POST /v1/admin/cluster/strong", request -> "cluster enable strong");
        put("POST /v1/admin/upgrade", request -> "cluster upgrade");
        put("POST /v1/admin/snapshot", request -> "snapshot create" + request.optionalArgument("name"));
        put("PUT /v1/admin/snapshot/", request -> "snapshot parts noted " + request.decodedSuffix());
        put("DELETE /v1/admin/snapshot/", request -> "snapshot delete " + request.decodedSuffix());
        put("POST /v1/admin/compact", request -> "node compact");
        put(
                "POST /v1/admin/loglevel",
                request -> "node loglevel" + request.optionalArgument("logger") + request.optionalArgument("level"));
        put("POST /v1/admin/drain", request -> "node drain");
        put("POST /v1/admin/undrain", request -> "node undrain");
        put("POST /v1/admin/repair", request -> "repair" + request.redactedQuery());
        put("PUT /v1/admin/throttle", request -> "repair throttle " + request.text("rate"));
        put("DELETE /v1/admin/throttle", request -> "repair throttle reset");
        put("DELETE /v1/admin/tasks/", request -> "task cancel " + request.decodedSuffix());
        put(
                "POST /v1/admin/tokens",
                request -> "token create " + request.text("name") + request.formatFields(LOGGED_TOKEN_FIELDS));
        put("DELETE /v1/admin/tokens/", request -> "token revoke " + request.decodedSuffix() + request.redactedQuery());
        put("PUT /v1/admin/backup", request -> "backup start " + request.text("location"));
        put("DELETE /v1/admin/backup", request -> "backup stop");
        put("PUT /v1/admin/backup/verification", request -> "backup verify" + request.formatFields(List.of("damaged")));
        put("POST /v1/admin/backup/tokens", request -> "backup restore tokens");
        put(
                "PUT /v1/buckets/",
                request -> "bucket replace " + request.decodedSuffix() + request.formatFields(request.fieldNames()));
        put(
                "PATCH /v1/buckets/",
                request -> "bucket set " + request.decodedSuffix() + request.formatFields(request.fieldNames()));
        put("DELETE /v1/buckets/", request -> "bucket delete " + request.decodedSuffix());
        put(
                "PUT /v1/indexes/",
                request -> "index create " + request.decodedSuffix() + request.optionalArgument("fields"));
        put("DELETE /v1/indexes/", request -> "index drop " + request.decodedSuffix());
    }

    private AuditActions() {}

    private static void put(String route, Function<AuditedRequest, String> description) {
        DESCRIPTIONS.put(route, description);
    }

    private static String regionArguments(AuditedRequest request) {
        return request.optionalArgument("region") + request.formatFields(List.of("n", "name", "home", "lost"));
    }

    private static String describeRecovery(AuditedRequest request) {
        if (request.body().has("lostRegion")) {
            return "cluster recover without region " + request.text("lostRegion");
        }
        String lost = request.joinedValues("lost");
        return lost.isEmpty() ? "cluster recover" : "cluster recover without " + lost;
    }

    /** Whether the route has a description. */
    static boolean hasDescription(String method, String pattern) {
        return DESCRIPTIONS.containsKey(method + " " + pattern);
    }

    static String of(String method, String pattern, String path, @Nullable String query, byte[] body) {
        JsonNode json = Json.parse(body);
        AuditedRequest request = new AuditedRequest(
                json instanceof ObjectNode object ? object : Json.object(),
                query == null ? "" : query,
                path.length() > pattern.length() && path.startsWith(pattern) ? path.substring(pattern.length()) : "");
        Function<AuditedRequest, String> description = DESCRIPTIONS.get(method + " " + pattern);
        // Omit the body of an unlisted route: it may contain secrets.
        return description == null ? method + " " + path + request.redactedQuery() : description.apply(request);
    }

    /** @param pathSuffix the part of the path after the route's prefix */
    private record AuditedRequest(ObjectNode body, String rawQuery, String pathSuffix) {
        /** Returns a field's value, or a question mark if it is missing. */
        String text(String field) {
            String text = formatValue(body.path(field));
            return text.isEmpty() ? "?" : text;
        }

        String joinedValues(String field) {
            return formatValue(body.path(field));
        }

        /** Returns a field's value after a space, or an empty string if it is missing. */
        String optionalArgument(String field) {
            String text = formatValue(body.path(field));
            return text.isEmpty() ? "" : " " + text;
        }

        List<String> fieldNames() {
            return body.properties().stream().map(Map.Entry::getKey).toList();
        }

        /** Formats the given fields as {@code name=value}, skipping missing ones. */
        String formatFields(List<String> names) {
            StringBuilder builder = new StringBuilder();
            for (String name : names) {
                if (body.has(name)) {
                    builder.append(' ').append(name).append('=').append(formatValue(body.path(name)));
                }
            }
            return builder.toString();
        }

        String redactedQuery() {
            return rawQuery.isEmpty()
                    ? ""
                    : " " + CREDENTIAL.matcher(rawQuery).replaceAll("$1=***").replace('&', ' ');
        }

        String decodedSuffix() {
            byte[] decoded = KvPath.decode(pathSuffix, 0, pathSuffix.length());
            String text = decoded == null ? null : Json.decodeUtf8(decoded);
            return text == null ? pathSuffix : text;
        }

        private static String formatValue(JsonNode value) {
            if (!value.isArray()) {
                return value.asText();
            }
            List<String> texts = new ArrayList<>();
            value.forEach(element -> texts.add(element.asText()));
            return String.join(",", texts);
        }
    }
}
