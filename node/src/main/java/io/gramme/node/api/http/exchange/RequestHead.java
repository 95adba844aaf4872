package io.gramme.node.api.http.exchange;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Validates the head of every request before routing (RFC 9110 §5.3, RFC 9112 §3.2 and §6). A head that two parsers
 * could interpret differently is rejected. Repeated headers are combined into one, so that no route sees only the
 * first.
 */
public final class RequestHead {
    /** Single-valued headers, which must not be repeated. */
    private static final Set<String> SINGLE_VALUED = Set.of(
            "access-control-request-method",
            "authorization",
            "content-range",
            "content-type",
            "gramme-context",
            "gramme-fence",
            "gramme-read-after",
            "gramme-repeat",
            "gramme-sequence",
            "gramme-since",
            "gramme-start-by",
            "idempotency-key",
            "if-modified-since",
            "if-range",
            "if-unmodified-since",
            "last-event-id",
            "origin",
            "range");

    private static final String HOST_PUNCTUATION = "-._~!$&'()*+,;=:%[]";

    private RequestHead() {}

    /** Signals a rejected head. The exception's message is the problem's detail. */
    public static final class RejectedException extends IllegalArgumentException {
        private static final long serialVersionUID = 1;

        private final transient Problem problem;

        public RejectedException(Problem problem) {
            super(problem.detail());
            this.problem = problem;
        }

        public Problem problem() {
            return problem;
        }
    }

    /** Validates the head and combines repeated headers. Returns the error, or {@code null} if it is valid. */
    public static @Nullable Problem validate(HttpRequest request) {
        HttpHeaders headers = request.headers();
        String coding = headers.get(HttpHeaderNames.TRANSFER_ENCODING);
        if (coding != null && !coding.strip().equalsIgnoreCase("chunked")) {
            return Problem.of(501, "unsupported-header", "Transfer-Encoding: only chunked is supported");
        }
        Problem hostProblem = checkHost(headers.getAll(HttpHeaderNames.HOST), request.protocolVersion());
        String repeated = hostProblem == null ? combineRepeated(headers) : null;
        if (hostProblem != null || repeated != null) {
            return hostProblem != null ? hostProblem : malformed(repeated + " is given twice");
        }
        if (request.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            // HTTP/1.0 clients would mistake "100 Continue" for the final response.
            headers.remove(HttpHeaderNames.EXPECT);
        }
        String expected = headers.get(HttpHeaderNames.EXPECT);
        if (expected != null && !expected.strip().equalsIgnoreCase("100-continue")) {
            return Problem.of(417, "unsupported-header", "Expect: only 100-continue is supported");
        }
        String connection = headers.get(HttpHeaderNames.CONNECTION);
        if (connection != null && connection.indexOf(',') >= 0) {
            simplify(headers);
        }
        return null;
    }

    private static Problem malformed(String detail) {
        return Problem.of(400, "malformed-request", detail);
    }

    private static @Nullable Problem checkHost(List<String> hosts, HttpVersion version) {
        if (hosts.isEmpty()) {
            return version.equals(HttpVersion.HTTP_1_0)
                    ? null
                    : malformed("an HTTP/1.1 request must have a Host header");
        }
        if (hosts.size() > 1) {
            return malformed("Host is given twice");
        }
        String host = hosts.get(0);
        for (int i = 0; i < host.length(); i++) {
            char c = host.charAt(i);
            boolean alphanumeric = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!alphanumeric && HOST_PUNCTUATION.indexOf(c) < 0) {
                return malformed("the Host header is not a valid host");
            }
        }
        return null;
    }

    /** Combines repeated headers. Returns the name of a repeated single-valued header, or {@code null}. */
    private static @Nullable String combineRepeated(HttpHeaders headers) {
        Set<String> names = new HashSet<>();
        List<String> repeated = new ArrayList<>();
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (!names.add(name) && !repeated.contains(name)) {
                repeated.add(name);
                if (SINGLE_VALUED.contains(name)) {
                    return header.getKey();
                }
            }
        }
        for (String name : repeated) {
            headers.set(name, String.join(name.equals("cookie") ? "; " : ", ", headers.getAll(name)));
        }
        return null;
    }

    /** Vert.x recognises {@code close} and {@code keep-alive} only if they are the entire value. */
    private static void simplify(HttpHeaders headers) {
        if (headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE, true)) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE, true)) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
    }
}
