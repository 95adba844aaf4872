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

    private static final Map<String, Function<AuditedRequest, String>> WORDS = new TreeMap<>();
    /** Only these fields are logged, because a client might put a secret in another one. */
    private static final List<String> OF_TOKENS = List.of("allow", "buckets", "expires", "requests", "bytes");

    static {
        put("POST /v1/admin/plan/join", asked -> "plan join " + asked.text("node"));
        put("POST /v1/admin/plan/leave", asked -> "plan leave " + asked.text("node"));
        put("POST /v1/admin/plan/replace", asked -> "plan replace " + asked.text("node") + " by " + asked.text("by"));
        put("POST /v1/admin/plan/weight", asked -> "plan weight " + asked.text("node") + " " + asked.text("weight"));
        put("POST /v1/admin/plan/zone", asked -> "plan zone " + asked.text("node") + " " + asked.text("zone"));
        put("POST /v1/admin/plan/region/add", asked -> "plan region add" + region(asked));
        put("POST /v1/admin/plan/region/set", asked -> "plan region set" + region(asked));
        put("POST /v1/admin/plan/region/remove", asked -> "plan region remove" + region(asked));
        put("POST /v1/admin/plan/commit", asked -> "plan commit" + asked.query());
        put("DELETE /v1/admin/plan", asked -> asked.query().isEmpty() ? "plan clear" : "plan" + asked.query());
        put("POST /v1/admin/recover", AuditActions::recover);
        put("POST /v1/admin/bootstrap", asked -> "cluster bootstrap");
        put("POST /v1/admin/cluster/strong", asked -> "cluster enable strong");
        put("POST /v1/admin/upgrade", asked -> "cluster upgrade");
        put("POST /v1/admin/snapshot", asked -> "snapshot create" + asked.after("name"));
        put("PUT /v1/admin/snapshot/", asked -> "snapshot parts noted " + asked.rest());
        put("DELETE /v1/admin/snapshot/", asked -> "snapshot delete " + asked.rest());
        put("POST /v1/admin/compact", asked -> "node compact");
        put("POST /v1/admin/loglevel", asked -> "node loglevel" + asked.after("logger") + asked.after("level"));
        put("POST /v1/admin/drain", asked -> "node drain");
        put("POST /v1/admin/undrain", asked -> "node undrain");
        put("POST /v1/admin/repair", asked -> "repair" + asked.query());
        put("PUT /v1/admin/throttle", asked -> "repair throttle " + asked.text("rate"));
        put("DELETE /v1/admin/throttle", asked -> "repair throttle reset");
        put("DELETE /v1/admin/tasks/", asked -> "task cancel " + asked.rest());
        put("POST /v1/admin/tokens", asked -> "token create " + asked.text("name") + asked.fields(OF_TOKENS));
        put("DELETE /v1/admin/tokens/", asked -> "token revoke " + asked.rest() + asked.query());
        put("PUT /v1/buckets/", asked -> "bucket replace " + asked.rest() + asked.fields(asked.names()));
        put("PATCH /v1/buckets/", asked -> "bucket set " + asked.rest() + asked.fields(asked.names()));
        put("DELETE /v1/buckets/", asked -> "bucket delete " + asked.rest());
    }

    private AuditActions() {}

    private static void put(String route, Function<AuditedRequest, String> words) {
        WORDS.put(route, words);
    }

    private static String region(AuditedRequest asked) {
        return asked.after("region") + asked.fields(List.of("n", "name", "home", "lost"));
    }

    private static String recover(AuditedRequest asked) {
        if (asked.body().has("lostRegion")) {
            return "cluster recover without region " + asked.text("lostRegion");
        }
        String lost = asked.texts("lost");
        return lost.isEmpty() ? "cluster recover" : "cluster recover without " + lost;
    }

    /** Whether the route has a description. */
    static boolean knows(String method, String pattern) {
        return WORDS.containsKey(method + " " + pattern);
    }

    static String of(String method, String pattern, String path, @Nullable String query, byte[] body) {
        JsonNode json = Json.parse(body);
        AuditedRequest asked = new AuditedRequest(
                json instanceof ObjectNode object ? object : Json.object(),
                query == null ? "" : query,
                path.length() > pattern.length() && path.startsWith(pattern) ? path.substring(pattern.length()) : "");
        Function<AuditedRequest, String> words = WORDS.get(method + " " + pattern);
        // Omit the body of an unlisted route: it may contain secrets.
        return words == null ? method + " " + path + asked.query() : words.apply(asked);
    }

    /** @param under the part of the path after the route's prefix */
    private record AuditedRequest(ObjectNode body, String rawQuery, String under) {
        /** Returns a field's value, or a question mark if it is missing. */
        String text(String field) {
            String text = value(body.path(field));
            return text.isEmpty() ? "?" : text;
        }

        String texts(String field) {
            return value(body.path(field));
        }

        /** Returns a field's value after a space, or an empty string if it is missing. */
        String after(String field) {
            String text = value(body.path(field));
            return text.isEmpty() ? "" : " " + text;
        }

        List<String> names() {
            return body.properties().stream().map(Map.Entry::getKey).toList();
        }

        /** Formats the given fields as {@code name=value}, skipping missing ones. */
        String fields(List<String> names) {
            StringBuilder all = new StringBuilder();
            for (String name : names) {
                if (body.has(name)) {
                    all.append(' ').append(name).append('=').append(value(body.path(name)));
                }
            }
            return all.toString();
        }

        String query() {
            return rawQuery.isEmpty()
                    ? ""
                    : " " + CREDENTIAL.matcher(rawQuery).replaceAll("$1=***").replace('&', ' ');
        }

        String rest() {
            byte[] decoded = KvPath.decode(under, 0, under.length());
            String text = decoded == null ? null : Json.text(decoded);
            return text == null ? under : text;
        }

        private static String value(JsonNode value) {
            if (!value.isArray()) {
                return value.asText();
            }
            List<String> texts = new ArrayList<>();
            value.forEach(one -> texts.add(one.asText()));
            return String.join(",", texts);
        }
    }
}
