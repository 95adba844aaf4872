package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Call;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.admission.BucketShare;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.WireLimits;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpMethod;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An admin request that another node forwarded to this one. The routes serve it as if it had arrived by HTTP. The
 * forwarding node has already checked the access token.
 */
public final class ForwardedCall implements Call {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.http");
    private static final int INTERNAL_ERROR = 500;

    private final ForwardedRequestHead head;
    private final byte[] body;
    private final Consumer<ForwardedAdminReply> onReply;
    private final MultiMap responseHeaders = MultiMap.caseInsensitiveMultiMap();
    private boolean responded;

    /**
     * The request without its body.
     *
     * @param target the raw path and query
     */
    public record ForwardedRequestHead(String method, String target, MultiMap headers) {
        byte[] encode() {
            ObjectNode json = Json.object().put("method", method).put("target", target);
            json.set("headers", document(headers));
            return Json.bytes(json);
        }

        /** Decodes the output of {@link #encode} of any release; returns {@code null} if it is malformed. */
        static @Nullable ForwardedRequestHead decode(byte[] encoded) {
            JsonNode json = Json.parse(encoded);
            String method = json == null ? "" : json.path("method").asText();
            String target = json == null ? "" : json.path("target").asText();
            return json == null || method.isEmpty() || !target.startsWith("/")
                    ? null
                    : new ForwardedRequestHead(method, target, parseHeaders(json.path("headers")));
        }
    }

    /** The response without its body. */
    record ForwardedResponseHead(int status, MultiMap headers) {
        byte[] encode() {
            ObjectNode json = Json.object().put("status", status);
            json.set("headers", document(headers));
            return Json.bytes(json);
        }

        static @Nullable ForwardedResponseHead decode(byte[] encoded) {
            JsonNode json = Json.parse(encoded);
            int status = json == null ? 0 : json.path("status").asInt();
            return json == null || status < 200 || status > 599
                    ? null
                    : new ForwardedResponseHead(status, parseHeaders(json.path("headers")));
        }
    }

    private static ObjectNode document(MultiMap headers) {
        ObjectNode json = Json.object();
        headers.forEach((name, value) -> json.put(name, value));
        return json;
    }

    private static MultiMap parseHeaders(JsonNode json) {
        MultiMap headers = MultiMap.caseInsensitiveMultiMap();
        for (Map.Entry<String, JsonNode> header : json.properties()) {
            headers.set(header.getKey(), header.getValue().asText());
        }
        return headers;
    }

    public ForwardedCall(
            ForwardedRequestHead head, ForwardedAdminRequest request, Consumer<ForwardedAdminReply> onReply) {
        this.head = head;
        this.body = request.body();
        this.onReply = onReply;
    }

    @Override
    public HttpMethod method() {
        return HttpMethod.valueOf(head.method());
    }

    @Override
    public String path() {
        int questionMark = head.target().indexOf('?');
        return questionMark < 0 ? head.target() : head.target().substring(0, questionMark);
    }

    @Override
    public @Nullable String query() {
        int questionMark = head.target().indexOf('?');
        return questionMark < 0 ? null : head.target().substring(questionMark + 1);
    }

    @Override
    public @Nullable String header(CharSequence name) {
        return head.headers().get(name);
    }

    @Override
    public void forEachHeader(BiConsumer<String, String> reader) {
        head.headers().forEach(reader);
    }

    @Override
    public long bodyBytes() {
        return body.length;
    }

    @Override
    public void readBody(BodyReader reader) {
        reader.onFullBody(body);
    }

    @Override
    public void closeAfterLinger() {
        // The body arrived in full.
    }

    @Override
    public void onDisconnect(Runnable callback) {
        // A response to a disconnected node is simply dropped.
    }

    @Override
    public boolean isFinished() {
        return responded;
    }

    @Override
    public void setHeader(CharSequence name, CharSequence value) {
        responseHeaders.set(name, value);
    }

    @Override
    public void respond(int status, @Nullable ResponseBody content, Supplier<BucketShare> share) {
        reply(status, content == null ? new byte[0] : content.takeAll());
    }

    private void reply(int status, byte[] content) {
        if (content.length > WireLimits.MAX_PORTABLE_BODY_BYTES) {
            onInternalError(new IllegalStateException("response too large: " + content.length + " bytes"));
            return;
        }
        responded = true;
        onReply.accept(new ForwardedAdminReply(new ForwardedResponseHead(status, responseHeaders).encode(), content));
    }

    @Override
    public void onInternalError(RuntimeException fault) {
        String id = String.valueOf(responseHeaders.get(Headers.REQUEST_ID));
        LOG.error("request {} {}, forwarded by another node, failed unexpectedly", id, head.method(), fault);
        if (!responded) {
            Problem problem = Problem.of(
                    INTERNAL_ERROR,
                    "internal-error",
                    "this is a bug in Gramme; search the node's log for request " + id);
            setHeader(io.vertx.core.http.HttpHeaders.CONTENT_TYPE, Headers.PROBLEM_JSON);
            reply(INTERNAL_ERROR, Json.bytes(problem.document("admin", path(), id)));
        }
    }
}
