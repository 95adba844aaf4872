package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Access;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.Repeats;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.Listed;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/kv/{bucket}}, {@code /v1/strong/{bucket}} and {@code /v1/locks/{bucket}}: lists a bucket's keys, as
 * one page or as a stream of JSON lines. Keys come partition by partition, so their order is effectively random. The
 * work per page is bounded, so a page may be short, or empty with a cursor. If some partitions could not be read, the
 * coverage is {@code partial}.
 */
final class ListRoutes {
    static final String COVERAGE = "Gramme-Coverage";

    private static final Set<String> PARAMETERS =
            Set.of("prefix", "limit", "cursor", "values", "items", "r", "timeout");
    private static final Set<String> STRONG_PARAMETERS = Set.of("prefix", "limit", "cursor", "values", "timeout");
    private static final Set<String> LOCK_PARAMETERS = Set.of("prefix", "limit", "cursor", "timeout");
    private static final List<String> PAGES = List.of(Headers.JSON.toString());
    private static final List<String> PAGES_AND_LINES = List.of(Headers.JSON.toString(), JsonLines.TYPE);

    private final DataServices services;
    private final ListCursor cursors;

    ListRoutes(DataServices services, ListCursor cursors) {
        this.services = services;
        this.cursors = cursors;
    }

    /**
     * Checks the method and permission of a request for a bucket that can only be listed. Returns {@code false} after
     * responding.
     *
     * @param keyPath the pattern of a path with a key
     */
    static boolean permitsList(HttpExchange exchange, KvPath.OfBucket path, String keyPath) {
        if (exchange.isHead() || exchange.method().name().equals("GET")) {
            return Access.permits(exchange, Permission.READ, path.bucket());
        }
        if (path.emptyKey() && Repeats.isChange(exchange.method())) {
            exchange.problem(Problem.invalidParameter("the key is empty; it must have 1 to 1024 bytes: " + keyPath));
        } else {
            exchange.methodNotAllowed("GET, HEAD", "; to address a single key, use " + keyPath);
        }
        return false;
    }

    void list(HttpExchange exchange, byte[] bucket) {
        Query query = PageParameters.query(exchange, PARAMETERS);
        list(exchange, query, new Selection.OfBucket(bucket, query.bytes("prefix"), query.flag("items")));
    }

    void listStrong(HttpExchange exchange, byte[] bucket) {
        Query query = PageParameters.query(exchange, STRONG_PARAMETERS);
        if (!StrongCalls.rejects(exchange, StrongOptions.checkNoContext(exchange), null)) {
            list(exchange, query, Selection.OfBucket.ofStrong(bucket, query.bytes("prefix")));
        }
    }

    /** Lists the held locks among one page of strong keys. */
    void listLocks(HttpExchange exchange, byte[] bucket) {
        Query query = PageParameters.query(exchange, LOCK_PARAMETERS);
        Selection.OfBucket selection = Selection.OfBucket.ofStrong(bucket, query.bytes("prefix"));
        PageParameters parameters = PageParameters.ofBucket(services, cursors, query, selection);
        if (StrongCalls.rejects(exchange, parameters.problem(), StrongOptions.checkNoContext(exchange))) {
            return;
        }
        ListRequest request = parameters.request(exchange, PageParameters.DEFAULT_LIMIT, Detail.VALUES, new Phases());
        page(exchange, request, (json, page) -> {
            ArrayNode locks = json.putArray("locks");
            for (Listed listed : page.keys()) {
                LiveView view = listed.view();
                Content value = view == null ? null : view.siblings().get(0).content();
                if (value != null && Leases.isLease(value)) {
                    locks.add(LockRoutes.leaseJson(listed.key(), value));
                }
            }
            if (page.next() != null) {
                json.put("next", link(exchange, request, "", page.next()));
            }
        });
    }

    private void list(HttpExchange exchange, Query query, Selection.OfBucket selection) {
        Detail detail = query.flag("values") ? Detail.VALUES : Detail.NAMES;
        PageParameters parameters = PageParameters.ofBucket(services, cursors, query, selection);
        List<String> offered = exchange.canStream() ? PAGES_AND_LINES : PAGES;
        String type = Negotiation.best(exchange.header(HttpHeaders.ACCEPT), offered);
        if (parameters.problem() != null) {
            exchange.problem(parameters.problem());
        } else if (type == null) {
            exchange.problem(Problem.of(406, "not-acceptable", "offered: " + String.join(", ", offered)));
        } else {
            exchange.put(HttpHeaders.VARY, Headers.VARY_ACCEPT);
            ListRequest request = parameters.request(exchange, PageParameters.DEFAULT_LIMIT, detail, new Phases());
            if (type.equals(JsonLines.TYPE) && !exchange.isHead()) {
                new Stream(exchange, request, parameters.limit()).next(request.from());
            } else {
                keys(exchange, selection, request);
            }
        }
    }

    private void keys(HttpExchange exchange, Selection.OfBucket selection, ListRequest request) {
        page(exchange, request, (json, page) -> {
            ArrayNode keys = json.putArray("keys");
            page.keys().forEach(listed -> keys.add(document(listed)));
            if (page.next() != null) {
                String flags = (request.detail() == Detail.VALUES ? "&values=true" : "")
                        + (selection.items() ? "&items=true" : "");
                json.put("cursor", link(exchange, request, flags, page.next()));
            }
        });
    }

    /** @param entries adds the page's entries and its cursor to the response */
    private void page(HttpExchange exchange, ListRequest request, BiConsumer<ObjectNode, Page> entries) {
        byte[] bucket = request.selection().bucket();
        exchange.timed().dispatched(bucket, null);
        services.coordinator().list(request, exchange.safely(result -> {
            if (result instanceof Page page) {
                exchange.epoch(page.epoch());
                exchange.put(COVERAGE, page.unread() == 0 ? "full" : "partial");
                ObjectNode json = Json.object();
                Json.putBytes(json, "bucket", bucket);
                entries.accept(json, page);
                exchange.json(200, json);
            } else {
                RequestFailure failure = (RequestFailure) result;
                exchange.epoch(failure.epoch());
                exchange.problem(Problem.of(failure));
            }
        }));
    }

    /** Sets the {@code Link} header to the next page, and returns that page's cursor. */
    private String link(HttpExchange exchange, ListRequest request, String flags, ListPosition next) {
        String cursor = cursors.encode(request.selection(), next);
        byte[] prefix = ((Selection.OfBucket) request.selection()).prefix();
        String query = (prefix.length == 0 ? "" : "prefix=" + PercentEncoding.segment(prefix) + "&") + "limit="
                + request.limit() + flags + "&cursor=" + cursor;
        exchange.put("Link", "<" + exchange.path() + "?" + query + ">; rel=\"next\"");
        return cursor;
    }

    private ObjectNode document(Listed listed) {
        LiveView view = listed.view();
        if (view == null) {
            ObjectNode json = Json.object();
            Json.putKey(json, listed.key());
            return json;
        }
        ObjectNode json = services.responses().document(listed.key(), view);
        json.remove(List.of("bucket", "bucketBase64"));
        json.put("etag", view.etag());
        return json;
    }

    /** Streams the keys page by page, as fast as the client reads them. */
    private final class Stream {
        private final HttpExchange exchange;
        private final ListRequest request;
        private final @Nullable Integer limit;
        private @Nullable JsonLines lines;
        private int sent;
        private int unread;

        /** @param limit the total number of keys, or {@code null} for all */
        Stream(HttpExchange exchange, ListRequest request, @Nullable Integer limit) {
            this.exchange = exchange;
            this.request = request;
            this.limit = limit;
        }

        void next(ListPosition from) {
            int remaining = limit == null ? PageParameters.MAX_LIMIT : limit - sent;
            int page =
                    request.detail() == Detail.VALUES ? Math.min(remaining, PageParameters.DEFAULT_LIMIT) : remaining;
            services.coordinator()
                    .list(
                            request.part(from, page, request.budgetMillis()),
                            exchange.safely(result -> on(from, result)));
        }

        private void on(ListPosition from, ListResult result) {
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
            ListPosition next = page.next();
            boolean enough = limit != null && sent >= limit;
            if (next == null || enough) {
                finish(open, end(next));
            } else {
                open.whenDrained(() -> next(next));
            }
        }

        /** Builds the last line, which marks the list as complete or holds a cursor to continue from. */
        private ObjectNode end(@Nullable ListPosition next) {
            ObjectNode end = Json.object();
            end.put("end", next == null);
            end.put("count", sent);
            if (next != null) {
                end.put("cursor", cursors.encode(request.selection(), next));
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
