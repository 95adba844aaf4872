package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.ValueEncoding;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.replication.coordinator.BucketRefusals;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.find.FindRequest;
import io.gramme.node.replication.find.Finds;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Match;
import io.gramme.node.store.terms.Scalar;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/find/{bucket}/{name}}: returns one page of the keys and items that match in a secondary index. The
 * work per page is bounded, so a page may be short, or empty with a cursor. Confined to one shard's event loop.
 */
public final class FindRoutes {
    public static final String PATH = "/v1/find/";

    private static final String ROUTE = PATH + "{bucket}/{name}";
    private static final Set<String> PARAMETERS =
            Set.of("eq", "prefix", "from", "to", "reverse", "limit", "cursor", "values", "r", "timeout", "encoding");
    private static final List<String> LINKED_OPTIONS =
            List.of("reverse", "values", "r", "timeout", "limit", "encoding");
    private static final List<String> OFFERED_TYPES = List.of(Headers.JSON.toString());

    /** Leaves room for the longest path and cursor, so that a find cannot fail on a later page for its length. */
    private static final int MAX_CONDITION_BYTES = HttpSettings.MAX_LINE_BYTES - (4 << 10);

    private final DataServices services;
    private final ShardIndexes indexes;
    private final Finds finds;
    private final FindCursorCodec cursors;

    public FindRoutes(DataServices services, ShardIndexes indexes, Finds finds) {
        this.services = services;
        this.indexes = indexes;
        this.finds = finds;
        this.cursors = new FindCursorCodec(services.contextKeys());
    }

    void handle(HttpExchange exchange) {
        exchange.setRoute(ROUTE, "find");
        KvPath path = KvPath.parse(exchange.path(), PATH);
        if (path instanceof KvPath.Invalid invalid) {
            exchange.problem(invalid.problem());
        } else if (!(path instanceof KvPath.OfKey named)) {
            exchange.problem(Problem.invalidParameter(
                    "the name of the index is missing: " + ROUTE + "; /v1/indexes/{bucket} lists the indexes"));
        } else if (!exchange.isHead() && !exchange.method().name().equals("GET")) {
            exchange.methodNotAllowed("GET, HEAD", "; to create or drop an index, use /v1/indexes/{bucket}/{name}");
        } else if (AccessControl.permits(exchange, Permission.READ, named.key().bucket())) {
            find(exchange, named.key().bucket(), new String(named.key().name(), StandardCharsets.UTF_8));
        }
    }

    private void find(HttpExchange exchange, byte[] bucket, String name) {
        IndexSpec index = indexes.get(bucket, name);
        if (index == null) {
            boolean isDropped = services.buckets().policy(bucket).isDropped();
            exchange.problem(
                    isDropped ? Problem.of(BucketRefusals.dropped()) : IndexRoutes.noSuchIndex(indexes, bucket, name));
            return;
        }
        Query query = exchange.parameters(PARAMETERS);
        exchange.selectEncoding(query);
        FindRequest request = parse(query, index, exchange);
        String condition = encode(query, FindCondition.PARAMETERS);
        if (condition.length() > MAX_CONDITION_BYTES) {
            exchange.problem(Problem.of(
                    414,
                    "key-too-long",
                    "eq, prefix, from and to have " + condition.length() + " bytes when percent-encoded, but may have "
                            + MAX_CONDITION_BYTES + "; find by a prefix of the value"));
        } else if (request == null || query.problem() != null) {
            exchange.problem(Objects.requireNonNull(query.problem()));
        } else if (Negotiation.best(exchange.header(HttpHeaders.ACCEPT), OFFERED_TYPES) == null) {
            exchange.problem(Problem.of(406, "not-acceptable", "offered: " + Headers.JSON));
        } else {
            exchange.timing().markDispatched(bucket, null);
            finds.find(request, exchange.withErrorResponse(result -> {
                if (result instanceof RequestFailure failure) {
                    exchange.setEpoch(failure.epoch());
                    exchange.problem(Problem.of(failure));
                } else {
                    respond(exchange, name, request.match(), (FindResult.Page) result, query);
                }
            }));
        }
    }

    /** Records any error in the query. Returns {@code null} if the condition is invalid. */
    private @Nullable FindRequest parse(Query query, IndexSpec index, HttpExchange exchange) {
        Match match = FindCondition.parse(query, index);
        if (match == null) {
            return null;
        }
        String cursor = query.text("cursor", null);
        byte[] position = cursor == null ? null : cursors.decode(match, cursor);
        if (cursor != null && position == null) {
            query.recordError("cursor was not issued for this index, eq, prefix, from, to and reverse;"
                    + " repeat the find that returned it, or start again without a cursor");
        }
        Integer limit = query.number("limit", 1, PageParameters.MAX_LIMIT);
        return new FindRequest(
                match,
                position,
                limit == null ? PageParameters.DEFAULT_LIMIT : limit,
                !query.has("values") || query.flag("values"),
                query.number("r", 1, DataServices.MAX_QUORUM),
                services.budgetMillis(query),
                exchange.requestId(),
                exchange.callerName());
    }

    /** Returns those of the parameters that the query has, each followed by an ampersand. */
    private static String encode(Query query, List<String> names) {
        StringBuilder text = new StringBuilder();
        for (String name : names) {
            String value = query.text(name, null);
            if (value != null) {
                text.append(name + "=" + PercentEncoding.segment(value.getBytes(StandardCharsets.UTF_8)) + "&");
            }
        }
        return text.toString();
    }

    private void respond(HttpExchange exchange, String name, Match match, FindResult.Page page, Query query) {
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", match.index().bucket());
        json.put("index", name);
        json.set("rows", Json.streamed(out -> writeRows(out, page.rows(), exchange.encoding())));
        byte[] next = page.next();
        if (next != null) {
            String cursor = cursors.encode(match, next);
            String parameters = encode(query, FindCondition.PARAMETERS) + encode(query, LINKED_OPTIONS);
            json.put("next", cursor);
            exchange.setHeader(
                    "Link", "<" + exchange.path() + "?" + parameters + "cursor=" + cursor + ">; rel=\"next\"");
        }
        exchange.setEpoch(page.epoch());
        exchange.json(200, json);
    }

    private void writeRows(JsonGenerator out, List<FindResult.Row> rows, ValueEncoding encoding) throws IOException {
        out.writeStartArray();
        for (FindResult.Row row : rows) {
            out.writeStartObject();
            Json.writeKey(out, row.listed().key());
            out.writeArrayFieldStart("term");
            for (Scalar scalar : row.term()) {
                if (scalar.type() == Scalar.Type.STRING) {
                    out.writeString(scalar.text());
                } else {
                    out.writeRawValue(scalar.text());
                }
            }
            out.writeEndArray();
            LiveView view = row.listed().view();
            if (view != null) {
                services.responses().writeVersions(out, row.listed().key(), view, encoding);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }
}
