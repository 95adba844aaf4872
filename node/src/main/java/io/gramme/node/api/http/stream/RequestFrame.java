package io.gramme.node.api.http.stream;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.exchange.HttpText;
import io.gramme.node.api.http.exchange.Problem;
import org.jspecify.annotations.Nullable;

/** Validates a request frame before routing, as the HTTP decoder does for HTTP requests. */
final class RequestFrame {
    private RequestFrame() {}

    /** Returns the error, or {@code null} if the frame is valid. */
    static @Nullable Problem validate(Frame.Request request) {
        if (!isValidTarget(request.target())) {
            return malformed(
                    "the target must be a path that starts with a slash, with an optional query and no spaces");
        }
        Fields fields = request.fields();
        for (int i = 0; i < fields.size(); i++) {
            String name = fields.name(i);
            if (!HttpText.isToken(name) || !HttpText.isFieldValue(fields.value(i))) {
                return malformed("field " + i + " is not a valid header field");
            }
            for (int earlier = 0; earlier < i; earlier++) {
                if (fields.name(earlier).equalsIgnoreCase(name)) {
                    return malformed(name + " is given twice");
                }
            }
        }
        return null;
    }

    private static Problem malformed(String detail) {
        return Problem.of(400, "malformed-request", detail);
    }

    private static boolean isValidTarget(String target) {
        for (int i = 0; i < target.length(); i++) {
            if (target.charAt(i) <= ' ' || target.charAt(i) == 0x7f) {
                return false;
            }
        }
        return target.startsWith("/");
    }
}
