package io.gramme.node.api.http.stream;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.exchange.Call;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.base.admission.MemoryBudget;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A request that arrived as a frame of a client stream. */
final class StreamCall implements Call {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.http");
    private static final byte[] EMPTY = {};

    private final StreamSession session;
    private final Frame.Request request;
    private final HttpMethod method;
    private final String path;
    private final @Nullable String query;
    private final Fields responseFields = new Fields();
    private final boolean isReserved;
    private final long waitedMillis;
    private Runnable disconnectCallback = () -> {};
    private boolean finished;
    /** The index of this call in its session's list of requests in flight. */
    int index;

    StreamCall(StreamSession session, Frame.Request request) {
        this.isReserved = session.input().isReserved();
        this.waitedMillis = session.waitedMillis();
        this.session = session;
        this.request = request;
        this.method = HttpMethod.valueOf(request.method());
        String target = request.target();
        int questionMark = target.indexOf('?');
        this.path = questionMark < 0 ? target : target.substring(0, questionMark);
        this.query = questionMark < 0 ? null : target.substring(questionMark + 1);
    }

    int id() {
        return request.id();
    }

    /** Marks the request as abandoned by the client. */
    void abandon() {
        finished = true;
        disconnectCallback.run();
    }

    @Override
    public HttpMethod method() {
        return method;
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public @Nullable String query() {
        return query;
    }

    @Override
    public @Nullable String header(CharSequence name) {
        return request.fields().get(name);
    }

    @Override
    public void forEachHeader(BiConsumer<String, String> reader) {
        request.fields().forEach(reader);
    }

    @Override
    public @Nullable String certificate() {
        return session.client().certificate();
    }

    @Override
    public @Nullable String remoteAddress() {
        return session.client().remoteAddress();
    }

    @Override
    public long bodyBytes() {
        return request.body().length;
    }

    @Override
    public boolean isBodyReserved() {
        return isReserved;
    }

    @Override
    public long waitedMillis() {
        return waitedMillis;
    }

    @Override
    public void readBody(BodyReader reader) {
        reader.onFullBody(request.body());
    }

    @Override
    public void closeAfterLinger() {
        // The body arrived in full.
    }

    @Override
    public void onDisconnect(Runnable callback) {
        disconnectCallback = callback;
    }

    @Override
    public boolean isFinished() {
        return finished;
    }

    /** Omits Content-Length, because a frame carries its body's length. Responses to HEAD keep the header. */
    @Override
    @SuppressWarnings("ReferenceEquality") // the header name is a constant
    public void setHeader(CharSequence name, CharSequence value) {
        if (name != HttpHeaders.CONTENT_LENGTH || method.equals(HttpMethod.HEAD)) {
            responseFields.set(name.toString(), value.toString());
        }
    }

    @Override
    public void respond(int status, @Nullable ResponseBody body, Supplier<BucketShare> share) {
        if (body != null && body.length() > MemoryBudget.TINY_BYTES && session.isFull(share)) {
            sendProblem(
                    Problem.of(503, "overloaded", "the client has not read the earlier responses on this stream yet"));
            return;
        }
        try {
            if (body == null || body.length() <= ResponseBody.PART_BYTES) {
                send(status, responseFields, body == null ? EMPTY : body.takeAll());
            } else {
                session.respond(this, new Frame.Response(request.id(), status, responseFields, EMPTY), body, share);
                finished = true;
            }
        } catch (IllegalArgumentException e) {
            sendProblem(Problem.of(
                    406,
                    "not-acceptable",
                    "the response does not fit in a frame; use HTTP instead: " + e.getMessage()));
        }
    }

    private void send(int status, Fields fields, byte[] body) {
        session.respond(this, new Frame.Response(request.id(), status, fields, body));
        finished = true;
    }

    /** Sends an error instead of a response that cannot be sent. The request itself has been executed. */
    private void sendProblem(Problem problem) {
        boolean isRead = method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
        Problem reported = isRead ? problem : problem.withUnknownOutcome();
        String id = String.valueOf(responseFields.get(Headers.REQUEST_ID));
        Fields fields = new Fields()
                .add(Headers.REQUEST_ID.toString(), id)
                .add("content-type", Headers.PROBLEM_JSON.toString());
        if (reported.status() == 503) {
            fields.add("retry-after", "1");
        }
        send(reported.status(), fields, Json.bytes(reported.document("request", path, id)));
    }

    @Override
    public void onInternalError(RuntimeException fault) {
        String id = String.valueOf(responseFields.get(Headers.REQUEST_ID));
        String trace = HttpExchange.traceSuffix(header(Headers.TRACEPARENT));
        LOG.error("request {} {} on a client stream failed unexpectedly{}", id, request.method(), trace, fault);
        if (!finished) {
            sendProblem(Problem.of(
                    500, "internal-error", "this is a bug in Gramme; search the node's log for request " + id));
        }
    }
}
