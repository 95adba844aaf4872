package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.replication.coordinator.WriteRequest.Mode;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members {@code restore}, {@code expires} and {@code document} of a batch's put or delete, with which an
 * administrator writes a saved state back whatever the bucket's present settings are.
 *
 * @param expiryMillis the value's expiry time, or 0 for none
 */
record RestoreOption(Mode mode, long expiryMillis) {
    private static final Instant LATEST_EXPIRY = Instant.parse("3000-01-01T00:00:00Z");

    static boolean isSet(JsonNode operation) {
        return operation.path("restore").booleanValue();
    }

    /** Reads the members of an operation that is valid. */
    static RestoreOption of(JsonNode operation) {
        boolean verbatim = operation.path("op").asText().equals("put")
                && !operation.path("document").booleanValue();
        return new RestoreOption(verbatim ? Mode.RESTORE_VERBATIM : Mode.RESTORE, parseExpiry(operation));
    }

    /** Returns the first error in the members, or {@code null}. */
    static @Nullable Problem validate(JsonNode operation, String name) {
        for (String flag : List.of("restore", "document")) {
            if (operation.has(flag) && !operation.path(flag).isBoolean()) {
                return Problem.invalidParameter(
                        flag + " is " + operation.path(flag) + "; it must be true or false, unquoted");
            }
        }
        boolean restoresValue = isSet(operation) && name.equals("put");
        if (!restoresValue && (operation.has("expires") || operation.has("document"))) {
            return Problem.invalidParameter("the members expires and document apply only to a put with restore");
        } else if (isSet(operation) && !restoresValue && !name.equals("delete")) {
            return Problem.invalidParameter("op " + name + " does not take the member restore; put and delete do");
        } else if (isSet(operation) && operation.has("ttl")) {
            return Problem.invalidParameter("a restore takes no ttl; give the expiry time in the member expires");
        }
        return operation.has("expires") && parseExpiry(operation) == 0
                ? Problem.invalidParameter(
                        "expires is " + operation.path("expires") + "; expected a time such as 2026-01-31T12:00:00Z")
                : null;
    }

    /** Returns 0 if the member is absent or invalid. */
    private static long parseExpiry(JsonNode operation) {
        try {
            Instant time = operation.has("expires")
                    ? Instant.parse(operation.path("expires").asText())
                    : Instant.EPOCH;
            return time.isAfter(Instant.EPOCH) && time.isBefore(LATEST_EXPIRY) ? time.toEpochMilli() : 0;
        } catch (DateTimeException e) {
            return 0;
        }
    }

    /** Whether the header of a single put can have stored the text. Unlike a batch, it is not limited to ASCII. */
    static boolean isHeaderValue(String text) {
        return text.chars().allMatch(c -> c == '\t' || (c >= ' ' && c != 0x7f && c <= 0xff));
    }
}
