package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.common.text.Units;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.cluster.buckets.BucketPolicy;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/** Converts a {@link BucketPolicy} to and from the members of a bucket's document. */
final class BucketPolicyJson {
    private BucketPolicyJson() {}

    /**
     * Removes the policy's members from a document, and returns their values.
     *
     * @throws IllegalArgumentException with a message for the client
     */
    static Map<BucketPolicy.Setting, Long> extract(ObjectNode json) {
        Map<BucketPolicy.Setting, Long> values = new EnumMap<>(BucketPolicy.Setting.class);
        for (BucketPolicy.Setting setting : BucketPolicy.Setting.values()) {
            JsonNode value = json.remove(setting.text());
            if (value != null) {
                values.put(setting, value.isNull() ? 0 : parse(setting, value));
            }
        }
        return values;
    }

    private static long parse(BucketPolicy.Setting setting, JsonNode value) {
        String text = value.asText().strip().toLowerCase(Locale.ROOT);
        long number;
        try {
            number = switch (setting) {
                case QUOTA ->
                    value.isIntegralNumber()
                            ? Long.parseLong(text)
                            : Units.bytes(value.asText().strip());
                case SHARE -> Long.parseLong(text);
                case STATE ->
                    Arrays.stream(BucketPolicy.State.values())
                            .map(BucketPolicy.State::text)
                            .toList()
                            .indexOf(text);
                case PROTECTED -> Units.parseBoolean(text) ? 1 : 0;
            };
        } catch (IllegalArgumentException e) {
            number = -1;
        }
        String expected = switch (setting) {
            case QUOTA -> number > 0 ? null : "a positive size, such as \"10GiB\", or null for no quota";
            case SHARE ->
                number > 0 && number <= BucketShare.MAX_WEIGHT
                        ? null
                        : "a whole number from 1 to " + BucketShare.MAX_WEIGHT;
            case STATE -> number >= 0 ? null : "\"open\", \"closed\" or \"dropped\"";
            case PROTECTED -> number >= 0 ? null : "true or false";
        };
        if (expected != null) {
            throw new IllegalArgumentException(setting.text() + " is " + value + ", expected " + expected);
        }
        return number;
    }

    /** Adds the policy to a document; defaults are {@code null}. */
    static void write(ObjectNode json, BucketPolicy policy) {
        json.put("quota", policy.quotaBytes() == 0 ? null : Long.valueOf(policy.quotaBytes()));
        json.put("share", policy.share() == 0 ? null : Integer.valueOf(policy.share()));
        json.put(
                "state",
                policy.state() == BucketPolicy.State.OPEN
                        ? null
                        : policy.state().text());
        json.put("protected", policy.isProtected() ? Boolean.TRUE : null);
    }
}
