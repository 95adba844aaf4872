package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.text.Units;
import io.gramme.node.api.http.exchange.Durations;
import io.gramme.node.base.config.AccessTokenLimits;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.cluster.access.AccessTokenSpec;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * A parsed request to create an access token.
 *
 * @param lifetimeMillis the token's validity period, or 0 if it never expires
 */
record CreateTokenRequest(AccessTokenSpec spec, long lifetimeMillis) {
    private static final Set<String> FIELDS =
            new TreeSet<>(List.of("name", "allow", "buckets", "expires", "requests", "bytes", "chargeWork"));
    private static final long MAX_LIFETIME_MILLIS = TimeUnit.DAYS.toMillis(20 * 366);

    /** Parses a request body. Throws {@link IllegalArgumentException} with a message for the client. */
    static CreateTokenRequest parse(JsonNode json) {
        json.fieldNames().forEachRemaining(field -> {
            if (!FIELDS.contains(field)) {
                throw new IllegalArgumentException(
                        "a token has no field " + field + "; the fields are " + String.join(", ", FIELDS));
            }
        });
        String name = json.path("name").asText("");
        if (!name.matches(AccessTokenSpec.NAME_PATTERN)) {
            throw new IllegalArgumentException("name must be 1 to 64 letters, digits, '.', '_' or '-', beginning with a"
                    + " letter or digit, not \"" + name + "\"");
        }
        AccessTokenSpec spec = new AccessTokenSpec(
                name,
                parsePermissions(json.path("allow")),
                parseBuckets(json.path("buckets")),
                parseLimit(json, "requests", AccessTokenLimits.REQUESTS),
                parseLimit(json, "bytes", AccessTokenLimits.BYTES),
                parseFlag(json.path("chargeWork")));
        if (spec.chargesWork() && spec.requestsPerSecond() == 0 && spec.bytesPerSecond() == 0) {
            throw new IllegalArgumentException("chargeWork needs a limit to charge; add requests or bytes");
        }
        if (spec.permissions().contains(Permission.BACKUP) && !spec.buckets().isEmpty()) {
            throw new IllegalArgumentException("backup applies to the whole cluster; create the token without buckets");
        }
        return new CreateTokenRequest(spec, parseLifetimeMillis(json.path("expires")));
    }

    private static Set<Permission> parsePermissions(JsonNode field) {
        Set<Permission> allow = EnumSet.noneOf(Permission.class);
        for (String permissionName : parseList(field)) {
            allow.add(Arrays.stream(Permission.values())
                    .filter(permission -> permission.text().equals(permissionName.toLowerCase(Locale.ROOT)))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("allow contains the unknown permission \""
                            + permissionName + "\"; use one or more of read, write, admin and backup")));
        }
        if (allow.isEmpty()) {
            throw new IllegalArgumentException("allow is missing: use one or more of read, write, admin and backup");
        }
        return allow;
    }

    private static List<String> parseBuckets(JsonNode field) {
        List<String> buckets = parseList(field);
        if (buckets.size() > AccessTokenSpec.MAX_BUCKETS) {
            throw new IllegalArgumentException("a token can list at most " + AccessTokenSpec.MAX_BUCKETS + " buckets");
        }
        for (String bucket : buckets) {
            if (bucket.getBytes(StandardCharsets.UTF_8).length > Key.MAX_BUCKET_BYTES) {
                throw new IllegalArgumentException("a bucket name can have at most " + Key.MAX_BUCKET_BYTES + " bytes");
            }
        }
        return buckets;
    }

    /** Parses a JSON array or a comma-separated string. */
    private static List<String> parseList(JsonNode field) {
        List<String> values = new ArrayList<>();
        if (field.isArray()) {
            field.forEach(element -> values.add(element.asText()));
        } else if (!field.isNull()) {
            values.addAll(Arrays.asList(field.asText("").split(",", -1)));
        }
        return values.stream()
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .toList();
    }

    private static long parseLimit(JsonNode json, String field, AccessTokenLimits limits) {
        String text = json.path(field).asText("");
        if (text.isEmpty() || json.path(field).isNull()) {
            return 0;
        }
        try {
            return limits.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(field + " must be " + limits.expected() + ", not " + text, e);
        }
    }

    private static long parseLifetimeMillis(JsonNode field) {
        String text = field.isNull() ? "" : field.asText("");
        if (text.isEmpty()) {
            return 0;
        }
        Long millis = Durations.parseTtlMillis(text);
        if (millis == null || millis < 1 || millis > MAX_LIFETIME_MILLIS) {
            throw new IllegalArgumentException(
                    "expires must be a duration with a unit, such as 12h or 90d, up to 20 years, not " + text);
        }
        return millis;
    }

    private static boolean parseFlag(JsonNode field) {
        try {
            return !field.isMissingNode() && !field.isNull() && Units.parseBoolean(field.asText());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("chargeWork must be true or false, not " + field, e);
        }
    }
}
