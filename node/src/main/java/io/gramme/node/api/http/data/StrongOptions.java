package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.ConditionalHeaders;
import io.gramme.node.api.http.exchange.CopyRisk;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.RequestId;
import io.vertx.core.http.HttpHeaders;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The validated options of a change to a strong key or lock. HTTP, client streams and batches share this parser: the
 * first two pass the request's headers, and a batch passes the members of one operation.
 *
 * @param fence the fencing token, or 0 for none
 * @param problem the first error, or {@code null} if the options are valid
 */
record StrongOptions(
        Preconditions conditions,
        long fence,
        Attempt attempt,
        @Nullable Problem problem) {
    /** The names under which a client sends the options. */
    record OptionNames(
            CharSequence ifMatch,
            CharSequence ifNoneMatch,
            CharSequence fence,
            CharSequence id,
            CharSequence since,
            CharSequence repeat) {
        static final OptionNames HEADERS = new OptionNames(
                HttpHeaders.IF_MATCH,
                HttpHeaders.IF_NONE_MATCH,
                Headers.FENCE,
                Headers.IDEMPOTENCY_KEY,
                Headers.SINCE,
                Headers.REPEAT);
        static final OptionNames MEMBERS =
                new OptionNames("ifMatch", "ifNoneMatch", "fence", "idempotencyKey", "since", "repeat");
    }

    /** Parses the headers of a change. */
    static StrongOptions of(HttpExchange exchange) {
        Problem problem = checkNoContext(exchange);
        if (problem == null) {
            problem = WriteHeaders.validateSemantics(exchange);
        }
        if (problem == null
                && exchange.method().name().equals("POST")
                && !ValueBodies.metadata(exchange).isEmpty()) {
            problem = Problem.invalidParameter("an add or acquire stores no metadata; omit the Gramme-Meta-* headers");
        }
        return problem == null ? parse(OptionNames.HEADERS, exchange::header, exchange.copyRisk()) : invalid(problem);
    }

    /** Rejects the headers that carry a causal context. Returns {@code null} if the request has none. */
    static @Nullable Problem checkNoContext(HttpExchange exchange) {
        CharSequence name = exchange.header(Headers.CONTEXT) != null
                ? Headers.CONTEXT
                : exchange.header(Headers.READ_AFTER) != null ? Headers.READ_AFTER : null;
        return name == null
                ? null
                : Problem.invalidParameter(name + " does not apply to strong keys and locks, which have no context;"
                        + " omit it, and use If-Match with the ETag to make a write conditional");
    }

    /** @param lookup returns the text that the client sent under a name, or {@code null} */
    static StrongOptions parse(OptionNames names, Function<CharSequence, @Nullable String> lookup, CopyRisk risk) {
        ConditionalHeaders conditions =
                ConditionalHeaders.ofWrite(lookup.apply(names.ifMatch), lookup.apply(names.ifNoneMatch));
        if (conditions.problem() != null) {
            return invalid(conditions.problem());
        }
        String fenceText = lookup.apply(names.fence);
        Long fence = parseNumber(fenceText, 1);
        if (fenceText != null && fence == null) {
            return invalid(invalidFencingToken(names.fence, fenceText));
        }
        String sinceText = lookup.apply(names.since);
        Long since = parseNumber(sinceText, 0);
        if (sinceText != null && since == null) {
            return invalid(Problem.invalidParameter(names.since + "=" + sinceText
                    + " is not a version; send a recent Gramme-Version, or any whole number from 0 to "
                    + Long.MAX_VALUE));
        }
        String name = lookup.apply(names.id);
        RequestId id = name == null || name.isBlank() ? null : RequestIds.ofIdempotencyKey(name.strip());
        String repeatText = lookup.apply(names.repeat);
        boolean repeat = RepeatHeader.isRepeat(repeatText);
        if (repeatText != null && repeat && !repeatText.strip().equalsIgnoreCase("true")) {
            return invalid(Problem.invalidParameter(names.repeat + "=" + repeatText + " is neither true nor false"));
        }
        if (repeat && id == null) {
            return invalid(Problem.invalidParameter(names.repeat + " requires the " + names.id
                    + " of the first attempt; without it, the change could be applied twice"));
        }
        Preconditions preconditions = new Preconditions(conditions.ifMatch(), conditions.ifNoneMatchAny(), false);
        Attempt attempt = new Attempt(id, since, repeat, id != null && risk != CopyRisk.NONE);
        return new StrongOptions(preconditions, fence == null ? 0 : fence, attempt, null);
    }

    private static StrongOptions invalid(Problem problem) {
        return new StrongOptions(Preconditions.NONE, 0, Attempt.NO_RETRY, problem);
    }

    /** Parses a decimal 64-bit number. Returns {@code null} if it is absent, invalid or below the minimum. */
    static @Nullable Long parseNumber(@Nullable String text, long minimum) {
        if (text == null) {
            return null;
        }
        try {
            long number = Long.parseLong(text.strip());
            return number >= minimum ? number : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    static Problem invalidFencingToken(CharSequence name, String text) {
        return Problem.invalidParameter(name + "=" + text
                + " is not a fencing token; send the positive whole number that the acquire returned");
    }

    /** Returns the amount of an add. An invalid one is recorded in the query. */
    static long amount(Query query, String name) {
        String text = query.text(name, null);
        Long amount = parseNumber(text, Long.MIN_VALUE);
        if (amount == null) {
            query.recordError(
                    name + "=" + text + " is not a whole number from " + Long.MIN_VALUE + " to " + Long.MAX_VALUE);
            return 0;
        }
        return amount;
    }

    /** Returns the {@code ttl} of a put or add, or 0 for the bucket's. An invalid one is recorded in the query. */
    static long ttlMillis(Query query) {
        Long ttl = query.ttlMillis("ttl", WriteOptions.MAX_TTL_MILLIS);
        return ttl == null ? 0 : ttl;
    }

    /** Rejects a value that would pass for a lock. Returns {@code null} for any other. */
    static @Nullable Problem checkNotALock(Content value) {
        String type = value.contentType();
        int length = Leases.CONTENT_TYPE.length();
        boolean reserved = type.regionMatches(true, 0, Leases.CONTENT_TYPE, 0, length)
                && (type.length() == length || type.charAt(length) == ';' || type.charAt(length) == ' ');
        return reserved
                ? Problem.invalidParameter("the content type " + Leases.CONTENT_TYPE
                        + " is reserved for locks; acquire a lock with POST /v1/locks/{bucket}/{name}")
                : null;
    }

    boolean hasGuards() {
        return fence != 0 || !conditions.isEmpty();
    }

    /** Applies the conditions and the fencing token to a put, delete or add. */
    StrongCommand applyGuards(StrongCommand command) {
        return hasGuards() ? command.withConditions(conditions, fence) : command;
    }
}
