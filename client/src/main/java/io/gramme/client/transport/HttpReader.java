package io.gramme.client.transport;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** Reads consecutive HTTP/1.1 responses from a connection (RFC 9112). Not thread-safe. */
final class HttpReader {
    /** A node accepts 64 KiB of request headers and returns their metadata in addition to its own headers. */
    private static final int MAX_HEAD_BYTES = 128 << 10;

    private static final int FIRST_FINAL = 200;
    private static final int SWITCHING = 101;
    private static final byte[] NOTHING = {};

    private final InputStream in;
    private final byte[] bytes;
    private int at;
    private int end;
    private int headLeft;
    private boolean keepAlive = true;
    /** In a streamed body, the bytes that remain of the current chunk, or of the body if it is not chunked. */
    private long streamLeft;

    private boolean chunked;
    private boolean afterChunk;

    HttpReader(InputStream in) {
        this(in, 8 << 10);
    }

    HttpReader(InputStream in, int bufferBytes) {
        this.in = in;
        this.bytes = new byte[bufferBytes];
    }

    /** Whether the connection can be reused. It cannot if unexpected extra bytes have arrived. */
    boolean isReusable() {
        return keepAlive && at == end;
    }

    /** Returns the bytes received after the last response. */
    byte[] unreadBytes() {
        return Arrays.copyOfRange(bytes, at, end);
    }

    /** @param method the request's method; the response to a HEAD has no body */
    RawAnswer readResponse(String method) throws IOException {
        return withBody(head(), method);
    }

    /** Reads a response to a GET. If its status is 200, the body is left for {@link #readSome}. */
    RawAnswer beginStream() throws IOException {
        RawAnswer head = head();
        if (head.status() != 200) {
            return withBody(head, "GET");
        }
        String length = head.header("content-length");
        chunked = head.header("transfer-encoding") != null;
        streamLeft = chunked ? 0 : length == null ? Long.MAX_VALUE : number(length, 10);
        return head;
    }

    /** Waits for more of a streamed body and delivers what has arrived. Returns false at the end of the body. */
    boolean readSome(ResponseStream.Listener listener) throws IOException {
        if (chunked && streamLeft == 0) {
            headLeft = MAX_HEAD_BYTES;
            if (afterChunk) {
                readLine();
            }
            afterChunk = true;
            streamLeft = number(readLine(), 16);
        }
        if (streamLeft == 0) {
            return false;
        }
        if (at == end && !fill()) {
            throw new EOFException("the connection was closed in the middle of a response");
        }
        int from = at;
        at += (int) Math.min(streamLeft, end - at);
        streamLeft -= at - from;
        listener.onBytes(bytes, from, at);
        return true;
    }

    private RawAnswer head() throws IOException {
        headLeft = MAX_HEAD_BYTES;
        int status;
        Map<String, String> fields;
        do {
            String first = readLine();
            status = status(first);
            keepAlive = !first.startsWith("HTTP/1.0");
            fields = fields();
        } while (status < FIRST_FINAL && status != SWITCHING);
        keepAlive &= !"close".equalsIgnoreCase(fields.get("connection"));
        return new RawAnswer(status, fields, NOTHING);
    }

    private RawAnswer withBody(RawAnswer head, String method) throws IOException {
        int status = head.status();
        boolean hasBody = status >= FIRST_FINAL && status != 204 && status != 304 && !method.equals("HEAD");
        return hasBody ? new RawAnswer(status, head.headers(), body(head.headers())) : head;
    }

    private static int status(String line) throws IOException {
        if (line.startsWith("HTTP/1.") && line.length() >= 12) {
            int status = 0;
            for (int i = 9; i < 12; i++) {
                status = 10 * status + Character.digit(line.charAt(i), 10);
            }
            if (status >= 100) {
                return status;
            }
        }
        throw new IOException("the response is not HTTP");
    }

    private Map<String, String> fields() throws IOException {
        Map<String, String> fields = new HashMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            int colon = line.indexOf(':');
            if (colon > 0) {
                fields.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip());
            }
        }
        return fields;
    }

    private byte[] body(Map<String, String> fields) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        String length = fields.get("content-length");
        if (fields.containsKey("transfer-encoding")) {
            for (long chunk = number(readLine(), 16); chunk > 0; chunk = number(readLine(), 16)) {
                take(chunk, body);
                readLine();
                headLeft = MAX_HEAD_BYTES;
            }
            fields();
        } else if (length != null) {
            take(number(length, 10), body);
        } else {
            keepAlive = false;
            while (at < end || fill()) {
                take(end - at, body);
            }
        }
        return body.toByteArray();
    }

    private static long number(String text, int radix) throws IOException {
        int end = text.indexOf(';');
        try {
            long number = Long.parseLong((end < 0 ? text : text.substring(0, end)).strip(), radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException none) {
            // Handled below, like a negative number.
        }
        throw new IOException("the response has an invalid length: " + text);
    }

    private void take(long count, ByteArrayOutputStream to) throws IOException {
        long left = count;
        while (left > 0) {
            if (at == end && !fill()) {
                throw new EOFException("the connection was closed in the middle of a response");
            }
            int now = (int) Math.min(left, end - at);
            to.write(bytes, at, now);
            at += now;
            left -= now;
        }
    }

    /** Reads one line of the head, without its terminator. */
    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(64);
        while (true) {
            int from = at;
            while (at < end && bytes[at] != '\n') {
                at++;
            }
            line.write(bytes, from, at - from);
            headLeft -= at - from;
            if (headLeft < 0) {
                throw new IOException("the response headers exceed " + (MAX_HEAD_BYTES >> 10) + " KiB");
            }
            if (at < end) {
                at++;
                return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
            }
            if (!fill()) {
                throw new EOFException("the connection was closed without a response");
            }
        }
    }

    private boolean fill() throws IOException {
        at = 0;
        end = Math.max(0, in.read(bytes));
        return end > 0;
    }
}
