package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.Listed;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/kv/{bucket}}: lists a bucket's keys, as one page or as a stream of JSON lines. Keys are in ring order,
 * which is effectively random. The work per page is bounded, so a page may be short, or empty with a cursor. If some
 * partitions could not be read, the coverage is {@code partial}.
 */
final class ListRoutes {
    static final String COVERAGE = "Gramme-Coverage";

    private static final Set<String> PARAMETERS = Set.of("prefix", "limit", "cursor", "values", "r", "timeout");
    private static final List<String> PAGES = List.of(Headers.JSON.toString());
    private static final List<String> PAGES_AND_LINES = List.of(Headers.JSON.toString(), JsonLines.TYPE);
    private static final int MOST = 1_000;
    private static final int USUAL = 100;

    private final DataServices services;
    private final ListCursor cursors;

    ListRoutes(DataServices services) {
        this.services = services;
        this.cursors = new ListCursor(services.contextKeys());
    }

    /** The parsed request; {@code limit} is {@code null} if the client gave none. */
    private record ListParameters(
            byte[] bucket,
            byte[] prefix,
            long from,
            @Nullable Integer limit,
            boolean values,
            @Nullable Integer r,
            int budgetMillis) {}

    void list(HttpExchange exchange, byte[] bucket) {
        Query query = new Query(exchange.query(), PARAMETERS, "prefix");
        byte[] prefix = query.bytes("prefix");
        Integer limit = query.number("limit", 1, MOST);
        Integer r = query.number("r", 1, DataServices.MAX_QUORUM);
        int budget = services.budgetMillis(query);
        boolean values = query.flag("values");
        String token = query.text("cursor", null);
        Long from = token == null ? Long.valueOf(0) : cursors.decode(bucket, prefix, token);
        List<String> offered = exchange.takesPieces() ? PAGES_AND_LINES : PAGES;
        String type = Negotiation.best(exchange.header(HttpHeaders.ACCEPT), offered);
        if (query.problem() != null) {
            exchange.problem(query.problem());
        } else if (prefix.length > Key.MAX_KEY_BYTES) {
            exchange.problem(Problem.of(414, "key-too-long", "the prefix has more than 1024 bytes"));
        } else if (from == null) {
            exchange.problem(Problem.invalidParameter("cursor was not issued for this bucket and prefix"));
        } else if (type == null) {
            exchange.problem(Problem.of(406, "not-acceptable", "offered: " + String.join(", ", offered)));
        } else {
            ListParameters asked = new ListParameters(bucket, prefix, from, limit, values, r, budget);
            exchange.put(HttpHeaders.VARY, Headers.VARY_ACCEPT);
            if (type.equals(JsonLines.TYPE) && !exchange.isHead()) {
                new Stream(exchange, asked).next(from);
            } else {
                page(exchange, asked);
            }
        }
    }

    private static ListRequest request(HttpExchange exchange, ListParameters asked, long from, int limit) {
        return new ListRequest(
                asked.bucket,
                asked.prefix,
                from,
                limit,
                asked.values,
                asked.r,
                asked.budgetMillis,
                exchange.requestId());
    }

    private void page(HttpExchange exchange, ListParameters asked) {
        exchange.timed().given(asked.bucket, null);
        int limit = asked.limit == null ? USUAL : asked.limit;
        services.coordinator().list(request(exchange, asked, asked.from, limit), exchange.safely(result -> {
            if (result instanceof RequestFailure failure) {
                exchange.epoch(failure.epoch());
                exchange.problem(Problem.of(failure));
            } else {
                answer(exchange, asked, (Page) result);
            }
        }));
    }

    private void answer(HttpExchange exchange, ListParameters asked, Page page) {
        exchange.epoch(page.epoch());
        exchange.put(COVERAGE, page.unread() == 0 ? "full" : "partial");
        ObjectNode json = Json.object();
        Json.putBytes(json, "bucket", asked.bucket);
        ArrayNode keys = json.putArray("keys");
        page.keys().forEach(listed -> keys.add(document(listed)));
        if (page.next() != null) {
            String cursor = cursors.encode(asked.bucket, asked.prefix, page.next());
            json.put("cursor", cursor);
            String query = (asked.prefix.length == 0 ? "" : "prefix=" + PercentEncoding.segment(asked.prefix) + "&")
                    + "limit=" + (asked.limit == null ? USUAL : asked.limit)
                    + (asked.values ? "&values=true" : "") + "&cursor=" + cursor;
            exchange.put("Link", "<" + exchange.path() + "?" + query + ">; rel=\"next\"");
        }
        exchange.json(200, json);
    }

    private ObjectNode document(Listed listed) {
        LiveView view = listed.view();
        if (view == null) {
            ObjectNode json = Json.object();
            Json.putBytes(json, "key", listed.key().name());
            return json;
        }
        ObjectNode json = services.shown().document(listed.key(), view);
        json.remove(List.of("bucket", "bucketBase64"));
        json.put("etag", view.etag());
        return json;
    }

    /** Streams the keys page by page, as fast as the client reads them. */
    private final class Stream {
        private final HttpExchange exchange;
        private final ListParameters asked;
        private @Nullable JsonLines lines;
        private int sent;
        private int unread;

        Stream(HttpExchange exchange, ListParameters asked) {
            this.exchange = exchange;
            this.asked = asked;
        }

        void next(long from) {
            int left = asked.limit == null ? MOST : asked.limit - sent;
            int page = asked.values ? Math.min(left, USUAL) : left;
            services.coordinator()
                    .list(request(exchange, asked, from, page), exchange.safely(result -> on(from, result)));
        }

        private void on(long from, ListResult result) {
            JsonLines open = lines;
            if (result instanceof RequestFailure failure) {
                exchange.epoch(failure.epoch());
                if (open == null) {
                    exchange.problem(Problem.of(failure));
                } else {
                    ObjectNode end = end(from);
                    end.set("problem", Problem.of(failure).document("list", exchange.path(), exchange.requestId()));
                    finish(open, end);
                }
                return;
            }
            Page page = (Page) result;
            if (open == null) {
                exchange.epoch(page.epoch());
                exchange.put("Trailer", COVERAGE);
                open = new JsonLines(exchange);
                lines = open;
            }
            for (Listed listed : page.keys()) {
                open.write(document(listed));
            }
            sent += page.keys().size();
            unread += page.unread();
            Long next = page.next();
            boolean enough = asked.limit != null && sent >= asked.limit;
            if (next == null || enough) {
                finish(open, end(next));
            } else {
                open.whenTaken(() -> next(next));
            }
        }

        /** Builds the last line, which marks the list as complete or holds a cursor to continue from. */
        private ObjectNode end(@Nullable Long next) {
            ObjectNode end = Json.object();
            end.put("end", next == null);
            end.put("count", sent);
            if (next != null) {
                end.put("cursor", cursors.encode(asked.bucket, asked.prefix, next));
            }
            return end;
        }

        private void finish(JsonLines open, ObjectNode end) {
            String coverage = unread == 0 && !end.has("problem") ? "full" : "partial";
            open.write(end.put("coverage", coverage));
            open.end(COVERAGE, coverage);
        }
    }
}
