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

    private static final int MIN_FINAL_STATUS = 200;
    private static final int SWITCHING_PROTOCOLS = 101;
    private static final byte[] NO_BODY = {};

    private final InputStream in;
    private final byte[] bytes;
    private int position;
    private int limit;
    private int headBytesRemaining;
    private boolean keepAlive = true;
    /** In a streamed body, the bytes that remain of the current chunk, or of the body if it is not chunked. */
    private long streamBytesRemaining;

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
        return keepAlive && position == limit;
    }

    /** Returns the bytes received after the last response. */
    byte[] unreadBytes() {
        return Arrays.copyOfRange(bytes, position, limit);
    }

    /** @param method the request's method; the response to a HEAD has no body */
    RawAnswer readResponse(String method) throws IOException {
        return withBody(readHead(), method);
    }

    /** Reads a response to a GET. If its status is 200, the body is left for {@link #readSome}. */
    RawAnswer beginStream() throws IOException {
        RawAnswer head = readHead();
        if (head.status() != 200) {
            return withBody(head, "GET");
        }
        String length = head.header("content-length");
        chunked = head.header("transfer-encoding") != null;
        streamBytesRemaining = chunked ? 0 : length == null ? Long.MAX_VALUE : parseLength(length, 10);
        return head;
    }

    /** Waits for more of a streamed body and delivers what has arrived. Returns false at the end of the body. */
    boolean readSome(ResponseStream.Listener listener) throws IOException {
        if (chunked && streamBytesRemaining == 0) {
            headBytesRemaining = MAX_HEAD_BYTES;
            if (afterChunk) {
                readLine();
            }
            afterChunk = true;
            streamBytesRemaining = parseLength(readLine(), 16);
        }
        if (streamBytesRemaining == 0) {
            return false;
        }
        if (position == limit && !fill()) {
            throw new EOFException("the connection was closed in the middle of a response");
        }
        int from = position;
        position += (int) Math.min(streamBytesRemaining, limit - position);
        streamBytesRemaining -= position - from;
        listener.onBytes(bytes, from, position);
        return true;
    }

    private RawAnswer readHead() throws IOException {
        headBytesRemaining = MAX_HEAD_BYTES;
        int status;
        Map<String, String> fields;
        do {
            String statusLine = readLine();
            status = parseStatus(statusLine);
            keepAlive = !statusLine.startsWith("HTTP/1.0");
            fields = readHeaders();
        } while (status < MIN_FINAL_STATUS && status != SWITCHING_PROTOCOLS);
        keepAlive &= !"close".equalsIgnoreCase(fields.get("connection"));
        return new RawAnswer(status, fields, NO_BODY);
    }

    private RawAnswer withBody(RawAnswer head, String method) throws IOException {
        int status = head.status();
        boolean hasBody = status >= MIN_FINAL_STATUS && status != 204 && status != 304 && !method.equals("HEAD");
        return hasBody ? new RawAnswer(status, head.headers(), readBody(head.headers())) : head;
    }

    private static int parseStatus(String line) throws IOException {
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

    private Map<String, String> readHeaders() throws IOException {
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

    private byte[] readBody(Map<String, String> fields) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        String length = fields.get("content-length");
        if (fields.containsKey("transfer-encoding")) {
            for (long chunkBytes = parseLength(readLine(), 16);
                    chunkBytes > 0;
                    chunkBytes = parseLength(readLine(), 16)) {
                copyBytes(chunkBytes, body);
                readLine();
                headBytesRemaining = MAX_HEAD_BYTES;
            }
            readHeaders();
        } else if (length != null) {
            copyBytes(parseLength(length, 10), body);
        } else {
            keepAlive = false;
            while (position < limit || fill()) {
                copyBytes(limit - position, body);
            }
        }
        return body.toByteArray();
    }

    private static long parseLength(String text, int radix) throws IOException {
        int end = text.indexOf(';');
        try {
            long number = Long.parseLong((end < 0 ? text : text.substring(0, end)).strip(), radix);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Handled below, like a negative number.
        }
        throw new IOException("the response has an invalid length: " + text);
    }

    private void copyBytes(long count, ByteArrayOutputStream out) throws IOException {
        long remaining = count;
        while (remaining > 0) {
            if (position == limit && !fill()) {
                throw new EOFException("the connection was closed in the middle of a response");
            }
            int length = (int) Math.min(remaining, limit - position);
            out.write(bytes, position, length);
            position += length;
            remaining -= length;
        }
    }

    /** Reads one line of the head, without its terminator. */
    private String readLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream(64);
        while (true) {
            int from = position;
            while (position < limit && bytes[position] != '\n') {
                position++;
            }
            line.write(bytes, from, position - from);
            headBytesRemaining -= position - from;
            if (headBytesRemaining < 0) {
                throw new IOException("the response headers exceed " + (MAX_HEAD_BYTES >> 10) + " KiB");
            }
            if (position < limit) {
                position++;
                return line.toString(StandardCharsets.ISO_8859_1).stripTrailing();
            }
            if (!fill()) {
                throw new EOFException("the connection was closed without a response");
            }
        }
    }

    private boolean fill() throws IOException {
        position = 0;
        limit = Math.max(0, in.read(bytes));
        return limit > 0;
    }
}
