package io.gramme.client.transport;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Builds the request line and headers of an HTTP/1.1 request. */
final class HttpHead {
    private final StringBuilder text = new StringBuilder(256);

    /** @throws IllegalArgumentException if the method or target contains a space, control or non-ASCII character */
    HttpHead(String method, String target, URI node) {
        appendToken(method);
        text.append(' ');
        appendToken(target);
        text.append(" HTTP/1.1\r\n");
        Authority authority = Authority.of(node);
        int defaultPort = "https".equalsIgnoreCase(node.getScheme()) ? 443 : 80;
        field("Host", authority.port() == defaultPort ? authority.host() : authority.host() + ":" + authority.port());
    }

    private void appendToken(String token) {
        for (int i = 0; i < token.length(); i++) {
            if (token.charAt(i) <= ' ' || token.charAt(i) > '~') {
                throw new IllegalArgumentException("the request path is not percent-encoded: " + token);
            }
        }
        text.append(token);
    }

    /** @throws IllegalArgumentException if the value contains a control character or is not ISO 8859-1 */
    HttpHead field(String name, String value) {
        appendToken(name);
        text.append(": ");
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if ((c < ' ' && c != '\t') || c > 0xff) {
                throw new IllegalArgumentException("invalid character in the header " + name);
            }
        }
        text.append(value).append("\r\n");
        return this;
    }

    HttpHead fields(Map<String, String> fields) {
        for (Map.Entry<String, String> field : fields.entrySet()) {
            field(field.getKey(), field.getValue());
        }
        return this;
    }

    /** Returns the complete request: the head, the blank line and the body. */
    byte[] with(byte[] body) {
        byte[] head = text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
        byte[] request = new byte[head.length + body.length];
        System.arraycopy(head, 0, request, 0, head.length);
        System.arraycopy(body, 0, request, head.length, body.length);
        return request;
    }
}
