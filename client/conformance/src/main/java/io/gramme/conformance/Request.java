package io.gramme.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * An HTTP/1.1 request for one node.
 *
 * @param headers by lower-case name
 * @param body one character for each byte
 */
record Request(int node, String method, String target, Map<String, String> headers, String body) {
    /** @throws EOFException if the client has closed the connection */
    static Request read(int node, InputStream in) throws IOException {
        String[] start = readLine(in).split(" ", 3);
        if (start.length < 3) {
            throw new IOException("not an HTTP request");
        }
        Map<String, String> headers = new TreeMap<>();
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            int colon = line.indexOf(':');
            headers.merge(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip(),
                    (first, second) -> first + ", " + second);
        }
        StringBuilder body = new StringBuilder();
        if (headers.containsKey("transfer-encoding")) {
            int size;
            do {
                size = Integer.parseInt(readLine(in), 16);
                body.append(readText(in, size));
                readLine(in);
            } while (size > 0);
        } else {
            body.append(readText(in, Integer.parseInt(headers.getOrDefault("content-length", "0"))));
        }
        return new Request(node, start[0], start[1], headers, body.toString());
    }

    private static String readText(InputStream in, int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException();
        }
        return new String(bytes, ISO_8859_1);
    }

    private static String readLine(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException();
            }
            line.append((char) b);
        }
        return line.toString().strip();
    }

    /** Whether the regular expression occurs in "METHOD target". */
    boolean matches(String regex) {
        return Pattern.compile(regex).matcher(method + " " + target).find();
    }

    /** Whether a client sends this at times of its own choice, so that most cases must not depend on it. */
    boolean isForRingOrStream() {
        return matches("^GET /v1/(ring|stream)");
    }

    Request toNode(int other) {
        return new Request(other, method, target, headers, body);
    }

    /** Returns the headers and the other properties that a case can check. */
    ObjectNode describe() {
        ObjectNode fields = Messages.JSON.valueToTree(headers);
        String id = headers.getOrDefault("gramme-sequence", headers.get("idempotency-key"));
        return fields.put("node", node)
                .put("target", target)
                .put("body", body)
                .put("id", id)
                .put("sender", id == null ? null : id.replaceFirst(":\\d+$", ""));
    }
}
