package io.gramme.node.api.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.ValueEncoding;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/**
 * {@code GET /v1/items/{bucket}/{key}}: returns one page of a collection in the order of its sort keys. The work per
 * page is bounded, so a page may be short, or empty with a cursor. It never omits an item before that cursor.
 */
final class RangeRoutes {
    private static final Set<String> PARAMETERS =
            Set.of("prefix", "from", "to", "reverse", "limit", "cursor", "values", "r", "timeout", "encoding");
    private static final List<String> OFFERED_TYPES = List.of(Headers.JSON.toString());

    private final DataServices services;
    private final ListCursorCodec cursors;

    RangeRoutes(DataServices services, ListCursorCodec cursors) {
        this.services = services;
        this.cursors = cursors;
    }

    void handle(HttpExchange exchange, Key collection) {
        exchange.setRoute("/v1/items/{bucket}/{key}", "range");
        if (!exchange.isHead() && !exchange.method().name().equals("GET")) {
            exchange.methodNotAllowed(
                    "GET, HEAD",
                    "; to address an item, add its sort key: /v1/items/{bucket}/{key}/{sort}; to delete all items,"
                            + " use POST /v1/clear/{bucket}/{key}");
        } else if (AccessControl.permits(exchange, Permission.READ, collection.bucket())) {
            range(exchange, collection);
        }
    }

    private void range(HttpExchange exchange, Key collection) {
        Query query = PageParameters.query(exchange, PARAMETERS);
        Detail detail = !query.has("values") || query.flag("values") ? Detail.VALUES : Detail.NAMES;
        PageParameters parameters = PageParameters.ofCollection(services, cursors, query, collection);
        if (parameters.problem() != null) {
            exchange.problem(parameters.problem());
            return;
        }
        if (Negotiation.best(exchange.header(HttpHeaders.ACCEPT), OFFERED_TYPES) == null) {
            exchange.problem(Problem.of(406, "not-acceptable", "offered: " + Headers.JSON));
            return;
        }
        ListRequest request = parameters.request(
                exchange,
                PageParameters.DEFAULT_LIMIT,
                detail,
                exchange.timing().markDispatched(collection.bucket(), collection));
        services.coordinator().list(request, exchange.withErrorResponse(result -> {
            if (result instanceof RequestFailure failure) {
                services.respondFailure(exchange, collection, failure);
                return;
            }
            Page page = (Page) result;
            ObjectNode json = document(collection, page, exchange.encoding());
            ListPosition next = page.next();
            if (next != null) {
                String cursor = cursors.encode(request.selection(), next);
                json.put("next", cursor);
                exchange.setHeader(
                        "Link",
                        "<" + exchange.path() + "?" + exchange.encoding().linkParameter()
                                + nextPageQuery(query, request) + cursor + ">; rel=\"next\"");
            }
            exchange.setEpoch(page.epoch());
            exchange.json(200, json);
        }));
    }

    private ObjectNode document(Key collection, Page page, ValueEncoding encoding) {
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", collection.bucket());
        Json.putKey(json, collection);
        json.set("items", Json.streamed(out -> writeItems(out, page, encoding)));
        return json;
    }

    private void writeItems(JsonGenerator out, Page page, ValueEncoding encoding) throws IOException {
        out.writeStartArray();
        for (ListedKey listed : page.keys()) {
            out.writeStartObject();
            Json.writeBytes(out, "sort", listed.key().sort());
            LiveView view = listed.view();
            if (view != null) {
                services.responses().writeVersions(out, listed.key(), view, encoding);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    /** The query of the next page, up to the value of its cursor. */
    private static String nextPageQuery(Query query, ListRequest request) {
        StringBuilder text = new StringBuilder();
        for (String bound : PageParameters.BOUNDS) {
            if (query.bytes(bound).length > 0) {
                text.append(bound)
                        .append('=')
                        .append(PercentEncoding.segment(query.bytes(bound)))
                        .append('&');
            }
        }
        return text + (query.flag("reverse") ? "reverse=true&" : "")
                + (request.detail() == Detail.VALUES ? "" : "values=false&")
                + (request.r() == null ? "" : "r=" + request.r() + "&")
                + "limit=" + request.limit() + "&cursor=";
    }
}
