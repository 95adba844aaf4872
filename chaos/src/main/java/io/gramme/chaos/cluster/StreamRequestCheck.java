package io.gramme.chaos.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.PercentEncoding;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.DecodedContext;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A read or write encoded as a client stream frame. Verifies that the coordinator received exactly this request, and
 * that the response frame matches the coordinator's result.
 */
record StreamRequestCheck(Object request, Key key, String method, String target, Fields fields, byte[] body) {
    private static final byte[] EMPTY_BODY = {};

    static StreamRequestCheck of(ReadRequest request, EncodedContexts contextCodec) {
        Key key = request.key();
        StringBuilder target = target(key, request.budgetMillis());
        appendNumber(target, "r", request.r());
        appendNumber(target, "pr", request.pr());
        appendRegions(target, request.regions());
        if (request.consistent()) {
            target.append("&consistent");
        }
        Fields fields = new Fields();
        CausalContext readAfter = request.readAfter();
        if (readAfter != null) {
            fields.add("gramme-read-after", contextCodec.encode(key, readAfter));
        }
        return new StreamRequestCheck(request, key, "GET", target.toString(), fields, EMPTY_BODY);
    }

    /** @param idHeader the idempotency key or sequence from which the request id was derived, or {@code null} */
    static StreamRequestCheck of(WriteRequest request, @Nullable String idHeader, EncodedContexts contextCodec) {
        Key key = request.key();
        Content content = request.mutation().content();
        WriteRequest.Options options = request.options();
        StringBuilder target = target(key, request.budgetMillis());
        appendNumber(target, "w", options.w());
        appendNumber(target, "pw", options.pw());
        appendRegions(target, options.regions());
        if (options.preconditions().rejectSiblings()) {
            target.append("&siblings=reject");
        }
        if (isForced(request)) {
            target.append("&force=true");
        }
        if (options.returnBody()) {
            target.append("&returnbody");
        }
        if (content.expiryMillis() != 0) {
            target.append("&ttl=")
                    .append(content.expiryMillis() - content.lastModifiedMillis())
                    .append("ms");
        }
        Fields fields = new Fields();
        if (!content.contentType().isEmpty()) {
            fields.add("content-type", content.contentType());
        }
        if (idHeader != null) {
            boolean sequenced = request.mutation() instanceof Mutation.Patch patch && patch.sequenced();
            fields.add(sequenced ? "gramme-sequence" : "idempotency-key", idHeader);
        }
        if (options.retryStatus() != RetryStatus.FIRST) {
            fields.add("gramme-repeat", options.retryStatus() == RetryStatus.LATE ? "late" : "true");
        }
        options.preconditions().ifMatch().forEach(etag -> fields.add("if-match", '"' + etag + '"'));
        if (options.preconditions().ifNoneMatchAny()) {
            fields.add("if-none-match", "*");
        }
        CausalContext context = request.context();
        if (context != null) {
            fields.add("gramme-context", contextCodec.encode(key, context));
        }
        String method = content.tombstone() ? "DELETE" : request.mutation() instanceof Mutation.Patch ? "PATCH" : "PUT";
        return new StreamRequestCheck(
                request, key, method, target.toString(), fields, content.value().toByteArray());
    }

    private static StringBuilder target(Key key, int budgetMillis) {
        return new StringBuilder(key.isItem() ? KvPath.ITEMS_PREFIX : KvPath.KV_PREFIX)
                .append(PercentEncoding.segment(key.bucket()))
                .append('/')
                .append(PercentEncoding.segment(key.name()))
                .append(key.isItem() ? "/" + PercentEncoding.segment(key.sort()) : "")
                .append("?timeout=")
                .append(budgetMillis)
                .append("ms");
    }

    private static void appendNumber(StringBuilder target, String name, @Nullable Integer value) {
        if (value != null) {
            target.append('&').append(name).append('=').append(value);
        }
    }

    private static void appendRegions(StringBuilder target, @Nullable RegionQuorum quorum) {
        if (quorum != null) {
            target.append("&regions=").append(quorum.name().toLowerCase(Locale.ROOT));
        }
    }

    Frame.Request frame(int id) {
        return new Frame.Request(id, method, target, fields, body);
    }

    /** Returns the result that the response represents; throws if the two do not match. */
    Object verifiedResult(
            Frame.Response response, StreamService.@Nullable ObservedRequest observed, EncodedContexts contextCodec) {
        if (observed == null) {
            return verifiedRejection(response);
        }
        check(matchesRequest(observed.request()), response, "the coordinator received " + observed.request());
        Object result = observed.result();
        if (result instanceof RequestFailure failure) {
            String type = String.valueOf(document(response).path("type").asText());
            check(
                    response.status() >= 400
                            && type.endsWith("/" + failure.reason().text()),
                    response,
                    failure);
        } else if (result instanceof ReadResult.NotFound notFound) {
            check(response.status() == 404 && reports(response, notFound.achievedQuorum()), response, notFound);
            check(
                    notFound.context() == null || reports(response, notFound.context(), contextCodec),
                    response,
                    notFound);
        } else if (result instanceof ReadResult.Found found) {
            check(hasBody(response, found.view()) && reports(response, found.achievedQuorum()), response, found);
            check(reports(response, found.view().context(), contextCodec), response, found);
        } else {
            WriteResult.Written written = (WriteResult.Written) result;
            LiveView view = written.view();
            boolean expectsNoBody = view == null || view.isNotFound();
            boolean bodyMatches = expectsNoBody
                    ? response.status() == 204
                    : hasBody(response, Invariants.checkNotNull(view, "the write's result has no view"));
            check(bodyMatches && reports(response, written.achievedQuorum()), response, written);
            check(reports(response, written.context(), contextCodec), response, written);
        }
        return result;
    }

    private void check(boolean condition, Frame.Response response, Object detail) {
        Invariants.check(
                condition,
                "%s %s %s got the response %s %s, which does not match: %s",
                method,
                target,
                fields,
                response.status(),
                response.fields(),
                detail);
    }

    /** A request that reached no coordinator must have been too large for its bucket, or rejected as retryable. */
    private RequestFailure verifiedRejection(Frame.Response response) {
        JsonNode problem = document(response);
        if (response.status() == 413 && problem.path("detail").asText().contains("its maxValueBytes")) {
            return RequestFailure.of(
                    RequestFailure.Reason.VALUE_TOO_LARGE,
                    Outcome.NONE,
                    problem.path("detail").asText());
        }
        check(
                response.status() == 503
                        && problem.path("outcome")
                                .asText()
                                .equals(fields.get("gramme-repeat") == null ? "none" : "unknown"),
                response,
                "no coordinator received the request");
        return RequestFailure.of(
                RequestFailure.Reason.STARTING,
                Outcome.NONE,
                problem.path("detail").asText());
    }

    private static JsonNode document(Frame.Response response) {
        return Objects.requireNonNullElseGet(Json.parse(response.body()), Json::object);
    }

    private boolean matchesRequest(Object received) {
        if (request instanceof ReadRequest sent) {
            return received instanceof ReadRequest actual
                    && sent.key().equals(actual.key())
                    && Objects.equals(sent.r(), actual.r())
                    && Objects.equals(sent.pr(), actual.pr())
                    && sent.regions() == actual.regions()
                    && sent.consistent() == actual.consistent()
                    && sent.budgetMillis() == actual.budgetMillis()
                    && isSameContext(sent.readAfter(), actual.readAfter());
        }
        WriteRequest sent = (WriteRequest) request;
        return received instanceof WriteRequest actual
                && sent.key().equals(actual.key())
                && sent.mutation().content().tombstone()
                        == actual.mutation().content().tombstone()
                && sent.mutation()
                        .content()
                        .value()
                        .equals(actual.mutation().content().value())
                && sent.mutation()
                        .content()
                        .contentType()
                        .equals(actual.mutation().content().contentType())
                && (sent.mutation().content().expiryMillis() == 0)
                        == (actual.mutation().content().expiryMillis() == 0)
                && isForced(sent) == isForced(actual)
                && Objects.equals(sent.id(), actual.id())
                && sent.options().equals(actual.options())
                && sent.budgetMillis() == actual.budgetMillis()
                && isSameContext(sent.context(), actual.context());
    }

    private static boolean isForced(WriteRequest request) {
        return request.mutation() instanceof Mutation.Delete delete && delete.deleteWithoutContext();
    }

    private static boolean isSameContext(@Nullable CausalContext one, @Nullable CausalContext other) {
        return (one == null) == (other == null)
                && (one == null || other == null || (one.covers(other) && other.covers(one)));
    }

    private static boolean reports(Frame.Response response, AchievedQuorum achieved) {
        return (achieved.replies() + "/" + achieved.contacted())
                .equals(response.fields().get("gramme-replies"));
    }

    private boolean reports(Frame.Response response, CausalContext context, EncodedContexts contextCodec) {
        String encoded = response.fields().get("gramme-context");
        return encoded != null
                && contextCodec.decode(key, encoded) instanceof DecodedContext.Valid valid
                && context.covers(valid.context())
                && (valid.context().covers(context) || encoded.length() > EncodedContexts.MAX_CHARACTERS - 64);
    }

    private static boolean hasBody(Frame.Response response, LiveView view) {
        int siblings = view.siblings().size();
        if (siblings != 1) {
            return response.status() == 300
                    && document(response).path("siblings").size() == siblings;
        }
        return response.status() == 200
                && Arrays.equals(
                        response.body(),
                        view.siblings().get(0).content().value().toByteArray());
    }
}
