package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RepeatHeader;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.api.http.exchange.ValueEncoding;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Epoch;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/kv/{bucket}}, {@code /v1/strong/{bucket}} and {@code /v1/locks/{bucket}}: lists a bucket's keys, as
 * one page or as a stream of JSON lines. Keys come partition by partition, so their order is effectively random. The
 * work per page is bounded, so a page may be short, or empty with a cursor. If some partitions could not be read, the
 * page fails, unless the request has {@code partial=allow}.
 */
final class ListRoutes {
    static final String COVERAGE = "Gramme-Coverage";

    private static final Set<String> PARAMETERS =
            Set.of("prefix", "limit", "cursor", "values", "items", "r", "timeout", "partial", "encoding");
    private static final Set<String> STRONG_PARAMETERS =
            Set.of("prefix", "limit", "cursor", "values", "timeout", "partial", "encoding");
    private static final Set<String> LOCK_PARAMETERS = Set.of("prefix", "limit", "cursor", "timeout", "partial");
    private static final List<String> PAGE_TYPES = List.of(Headers.JSON.toString());
    private static final List<String> PAGE_AND_STREAM_TYPES = List.of(Headers.JSON.toString(), JsonLines.TYPE);

    private static final Problem WOULD_OMIT_KEYS = Problem.of(RequestFailure.of(
                    RequestFailure.Reason.NOT_ENOUGH_REPLICAS,
                    Outcome.NONE,
                    "the page would omit keys, because too few of their owners responded; retry with the same cursor,"
                            + " or accept the omissions with partial=allow"))
            .withCode("partial-list");

    private final DataServices services;
    private final ListCursorCodec cursors;

    ListRoutes(DataServices services, ListCursorCodec cursors) {
        this.services = services;
        this.cursors = cursors;
    }

    /**
     * Checks the method and permission of a request for a bucket that can only be listed. Returns {@code false} after
     * responding.
     *
     * @param keyPath the pattern of a path with a key
     */
    static boolean checkListRequest(HttpExchange exchange, KvPath.OfBucket path, String keyPath) {
        if (exchange.isHead() || exchange.method().name().equals("GET")) {
            return AccessControl.permits(exchange, Permission.READ, path.bucket());
        }
        if (path.emptyKey() && RepeatHeader.isMutating(exchange.method())) {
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
        if (!StrongCalls.rejectIfInvalid(exchange, StrongOptions.checkNoContext(exchange), null)) {
            list(exchange, query, Selection.OfBucket.ofStrong(bucket, query.bytes("prefix")));
        }
    }

    /** Lists the held locks among one page of strong keys. */
    void listLocks(HttpExchange exchange, byte[] bucket) {
        Query query = PageParameters.query(exchange, LOCK_PARAMETERS);
        Selection.OfBucket selection = Selection.OfBucket.ofStrong(bucket, query.bytes("prefix"));
        boolean allowsPartial = allowsPartial(query);
        PageParameters parameters = PageParameters.ofBucket(services, cursors, query, selection);
        if (StrongCalls.rejectIfInvalid(exchange, parameters.problem(), StrongOptions.checkNoContext(exchange))) {
            return;
        }
        ListRequest request =
                parameters.request(exchange, PageParameters.DEFAULT_LIMIT, Detail.VALUES, new RequestTimeline());
        respondPage(exchange, request, allowsPartial, (json, page) -> {
            ArrayNode locks = json.putArray("locks");
            for (ListedKey listed : page.keys()) {
                LiveView view = listed.view();
                Content value = view == null ? null : view.siblings().get(0).content();
                if (value != null && Leases.isLease(value)) {
                    locks.add(LockRoutes.leaseJson(listed.key(), value));
                }
            }
            if (page.next() != null) {
                json.put("next", putNextLink(exchange, request, allowsPartial ? "&partial=allow" : "", page.next()));
            }
        });
    }

    private void list(HttpExchange exchange, Query query, Selection.OfBucket selection) {
        Detail detail = query.flag("values") ? Detail.VALUES : Detail.NAMES;
        boolean allowsPartial = allowsPartial(query);
        PageParameters parameters = PageParameters.ofBucket(services, cursors, query, selection);
        List<String> offered = exchange.canStream() ? PAGE_AND_STREAM_TYPES : PAGE_TYPES;
        String type = Negotiation.best(exchange.header(HttpHeaders.ACCEPT), offered);
        if (parameters.problem() != null) {
            exchange.problem(parameters.problem());
        } else if (type == null) {
            exchange.problem(Problem.of(406, "not-acceptable", "offered: " + String.join(", ", offered)));
        } else {
            exchange.setHeader(HttpHeaders.VARY, Headers.VARY_ACCEPT);
            ListRequest request =
                    parameters.request(exchange, PageParameters.DEFAULT_LIMIT, detail, new RequestTimeline());
            if (type.equals(JsonLines.TYPE) && !exchange.isHead()) {
                new Stream(exchange, request, parameters.limit(), allowsPartial).requestPage(request.from());
            } else {
                respondKeys(exchange, selection, request, allowsPartial);
            }
        }
    }

    private static boolean allowsPartial(Query query) {
        return query.selects("partial", "fail", "allow");
    }

    /** Returns the problem of a page that failed or would omit keys unasked, and {@code null} for any other page. */
    private static @Nullable Problem problemOf(ListResult result, boolean allowsPartial) {
        return switch (result) {
            case RequestFailure failure -> Problem.of(failure);
            case Page page -> allowsPartial || page.omissions() == 0 ? null : WOULD_OMIT_KEYS;
        };
    }

    private static Epoch epochOf(ListResult result) {
        return switch (result) {
            case RequestFailure failure -> failure.epoch();
            case Page page -> page.epoch();
        };
    }

    private void respondKeys(
            HttpExchange exchange, Selection.OfBucket selection, ListRequest request, boolean allowsPartial) {
        respondPage(exchange, request, allowsPartial, (json, page) -> {
            ArrayNode keys = json.putArray("keys");
            page.keys().forEach(listed -> keys.add(document(listed, exchange.encoding())));
            if (page.next() != null) {
                String flags = (request.detail() == Detail.VALUES ? "&values=true" : "")
                        + (selection.items() ? "&items=true" : "")
                        + (allowsPartial ? "&partial=allow" : "");
                String cursor = putNextLink(exchange, request, flags, page.next());
                json.put("cursor", cursor)
                        .put("next", cursor)
                        .put("progress", page.next().fraction());
            }
        });
    }

    /** @param entryWriter adds the page's entries and its cursor to the response */
    private void respondPage(
            HttpExchange exchange,
            ListRequest request,
            boolean allowsPartial,
            BiConsumer<ObjectNode, Page> entryWriter) {
        byte[] bucket = request.selection().bucket();
        exchange.timing().markDispatched(bucket, null);
        services.coordinator().list(request, exchange.withErrorResponse(result -> {
            exchange.setEpoch(epochOf(result));
            Problem problem = problemOf(result, allowsPartial);
            if (problem != null) {
                exchange.problem(problem);
                return;
            }
            Page page = (Page) result;
            exchange.setHeader(COVERAGE, page.omissions() == 0 ? "full" : "partial");
            ObjectNode json = Json.object();
            Json.putBytes(json, "bucket", bucket);
            entryWriter.accept(json, page);
            exchange.json(200, json);
        }));
    }

    /** Sets the {@code Link} header to the next page, and returns that page's cursor. */
    private String putNextLink(HttpExchange exchange, ListRequest request, String flags, ListPosition next) {
        String cursor = cursors.encode(request.selection(), next);
        byte[] prefix = ((Selection.OfBucket) request.selection()).prefix();
        String query = (prefix.length == 0 ? "" : "prefix=" + PercentEncoding.segment(prefix) + "&") + "limit="
                + request.limit() + flags + "&cursor=" + cursor;
        exchange.setHeader(
                "Link", "<" + exchange.path() + "?" + exchange.encoding().linkParameter() + query + ">; rel=\"next\"");
        return cursor;
    }

    private ObjectNode document(ListedKey listed, ValueEncoding encoding) {
        LiveView view = listed.view();
        if (view == null) {
            ObjectNode json = Json.object();
            Json.putKey(json, listed.key());
            return json;
        }
        ObjectNode json = services.responses().document(listed.key(), view, encoding);
        json.remove(List.of("bucket", "bucketBase64"));
        json.put("etag", view.etag());
        return json;
    }

    /** Streams the keys page by page, as fast as the client reads them. */
    private final class Stream {
        private final HttpExchange exchange;
        private final ListRequest request;
        private final @Nullable Integer limit;
        private final boolean allowsPartial;
        private @Nullable JsonLines lines;
        private int keysSent;
        private int unreadPartitions;

        /** @param limit the total number of keys, or {@code null} for all */
        Stream(HttpExchange exchange, ListRequest request, @Nullable Integer limit, boolean allowsPartial) {
            this.exchange = exchange;
            this.request = request;
            this.limit = limit;
            this.allowsPartial = allowsPartial;
        }

        void requestPage(ListPosition from) {
            int remaining = limit == null ? PageParameters.MAX_LIMIT : limit - keysSent;
            int pageLimit =
                    request.detail() == Detail.VALUES ? Math.min(remaining, PageParameters.DEFAULT_LIMIT) : remaining;
            services.coordinator()
                    .list(
                            request.forPage(from, pageLimit, request.budgetMillis()),
                            exchange.withErrorResponse(result -> onPage(from, result)));
        }

        private void onPage(ListPosition from, ListResult result) {
            Problem problem = problemOf(result, allowsPartial);
            if (problem != null) {
                exchange.setEpoch(epochOf(result));
                if (lines == null) {
                    exchange.problem(problem);
                } else {
                    ObjectNode lastLine = lastLine(from);
                    lastLine.set("problem", problem.document("list", exchange.path(), exchange.requestId()));
                    finish(lastLine);
                }
                return;
            }
            Page page = (Page) result;
            if (lines == null) {
                exchange.setEpoch(page.epoch());
                exchange.setHeader("Trailer", COVERAGE);
                lines = new JsonLines(exchange);
            }
            List<ObjectNode> documents = page.keys().stream()
                    .map(listed -> document(listed, exchange.encoding()))
                    .toList();
            keysSent += page.keys().size();
            unreadPartitions += page.omissions();
            ListPosition next = page.next();
            boolean limitReached = limit != null && keysSent >= limit;
            if (next == null || limitReached) {
                write(documents, () -> finish(lastLine(next)));
            } else {
                write(documents, () -> requestPage(next));
            }
        }

        private JsonLines output() {
            return Objects.requireNonNull(lines);
        }

        private void write(List<ObjectNode> documents, Runnable onSent) {
            ResponseBody body = JsonLines.lines(documents);
            exchange.caller().charge(body.length());
            output().write(body, onSent);
        }

        /** Builds the last line, which marks the list as complete or holds a cursor to continue from. */
        private ObjectNode lastLine(@Nullable ListPosition next) {
            ObjectNode json = Json.object();
            json.put("end", next == null);
            json.put("count", keysSent);
            if (next != null) {
                String cursor = cursors.encode(request.selection(), next);
                json.put("cursor", cursor).put("next", cursor);
            }
            return json;
        }

        private void finish(ObjectNode lastLine) {
            String coverage = unreadPartitions == 0 && !lastLine.has("problem") ? "full" : "partial";
            write(List.of(lastLine.put("coverage", coverage)), () -> output().end(COVERAGE, coverage));
        }
    }
}
