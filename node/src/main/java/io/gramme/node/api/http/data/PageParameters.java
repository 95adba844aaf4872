package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parameters that lists, range queries, counts and clears share.
 *
 * @param limit {@code null} if the client gave none
 * @param problem the first error in the query, including the parameters that the caller parsed earlier
 */
record PageParameters(
        Selection selection,
        ListPosition from,
        @Nullable Integer limit,
        @Nullable Integer r,
        int budgetMillis,
        @Nullable Problem problem) {
    static final int MAX_LIMIT = 1_000;
    static final int DEFAULT_LIMIT = 100;

    /** The parameters that select sort keys, in the order in which links give them. */
    static final List<String> BOUNDS = List.of("prefix", "from", "to");

    private static final Set<String> BINARY_PARAMETERS = Collections.unmodifiableSet(new HashSet<>(BOUNDS));

    /** Parses a query whose bounds may hold any bytes, and applies its {@code encoding} to the exchange. */
    static Query query(HttpExchange exchange, Set<String> allowedNames) {
        Query query = new Query(exchange.query(), allowedNames, BINARY_PARAMETERS);
        exchange.selectEncoding(query);
        return query;
    }

    static PageParameters ofBucket(
            DataServices services, ListCursorCodec cursors, Query query, Selection.OfBucket bucket) {
        return parse(services, cursors, query, bucket, checkKeyPrefix(bucket.prefix()));
    }

    static @Nullable Problem checkKeyPrefix(byte[] prefix) {
        return prefix.length > Key.MAX_KEY_BYTES
                ? Problem.of(414, "key-too-long", "the prefix has more than 1024 bytes")
                : null;
    }

    static PageParameters ofCollection(DataServices services, ListCursorCodec cursors, Query query, Key collection) {
        NameRange range =
                NameRange.ofCollection(collection, query.bytes("prefix"), query.bytes("from"), query.bytes("to"));
        Selection selection = new Selection.OfCollection(collection, query.flag("reverse") ? range.reversed() : range);
        return parse(services, cursors, query, selection, checkBounds(query, collection));
    }

    private static @Nullable Problem checkBounds(Query query, Key collection) {
        for (String bound : BOUNDS) {
            byte[] value = query.bytes(bound);
            // A client continues after a sort key by appending a zero byte, which must also work for the longest one.
            boolean isSuccessor = bound.equals("from") && value.length > 0 && value[value.length - 1] == 0;
            KvPath.Invalid tooLong = KvPath.checkSortLength(
                    collection, "the parameter " + bound, isSuccessor ? Arrays.copyOf(value, value.length - 1) : value);
            if (tooLong != null) {
                return tooLong.problem();
            }
        }
        byte[] to = query.bytes("to");
        return to.length > 0 && Arrays.compareUnsigned(query.bytes("from"), to) > 0
                ? Problem.invalidParameter("from sorts after to; from is the lower bound, also with reverse=true")
                : null;
    }

    private static PageParameters parse(
            DataServices services,
            ListCursorCodec cursors,
            Query query,
            Selection selection,
            @Nullable Problem selectionProblem) {
        Integer limit = query.number("limit", 1, MAX_LIMIT);
        Integer r = query.number("r", 1, DataServices.MAX_QUORUM);
        int budgetMillis = services.budgetMillis(query);
        String cursor = query.text("cursor", null);
        ListPosition from = cursor == null ? ListPosition.START : cursors.decode(selection, cursor);
        Problem problem = query.problem() != null ? query.problem() : selectionProblem;
        if (problem == null && from == null) {
            problem = Problem.invalidParameter(
                    selection instanceof Selection.OfBucket
                            ? "cursor was not issued for this bucket and prefix, or for another route or value of items"
                            : "cursor was not issued for this collection, prefix, from, to and reverse");
        }
        return new PageParameters(selection, from == null ? ListPosition.START : from, limit, r, budgetMillis, problem);
    }

    /** The request for the first page. */
    ListRequest request(HttpExchange exchange, int defaultLimit, Detail detail, RequestTimeline phases) {
        int pageLimit = limit == null ? defaultLimit : limit;
        return new ListRequest(selection, from, pageLimit, detail, r, budgetMillis, exchange.requestId(), phases)
                .withCaller(exchange.callerName());
    }
}
