package io.gramme.chaos.system.storm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.gramme.chaos.system.storm.Mix.Pace;
import io.gramme.chaos.system.storm.Mix.Protocol;
import io.gramme.chaos.system.storm.Mix.Style;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Speaks HTTP or the stream protocol on a blocking socket, at a given pace. An interrupt ends its pauses. */
final class Connection {
    private static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH");
    private static final int REQUEST_FRAME = 1;
    private static final int RESPONSE_FRAME = 2;
    private static final int FRAME_HEADER_BYTES = 5;
    private static final Map<Integer, String> FIELDS = Map.of(2, "etag", 3, "content-type", 19, "retry-after");
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int CHUNK_BYTES = 64 << 10;
    /** Longer strings are values, because a cursor must fit into a request line. */
    private static final int OUTLINED_STRING_BYTES = 16 << 10;

    private static final int SLOW_STEPS = 30;
    private static final int SLOW_STEP_MILLIS = 100;

    private final Style style;
    private final DataInputStream in;
    private final OutputStream out;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final Map<Integer, Request> pending = new HashMap<>();
    private int sent;
    private int received;
    private String etag = "\"none\"";
    private long linkIdleNanos = System.nanoTime();
    private int stringBytes;
    private boolean isReusable = true;
    private boolean isInResponse;

    Connection(InputStream in, OutputStream out, Style style) {
        this.style = style;
        this.in = new DataInputStream(new BufferedInputStream(in, BUFFER_BYTES));
        this.out = new BufferedOutputStream(out, BUFFER_BYTES);
    }

    /** Upgrades the connection to a client stream, and returns the status. */
    int upgrade() throws IOException {
        out.write("GET /v1/stream HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: Upgrade\r\nUpgrade: gramme/1\r\n\r\n"
                .getBytes(ISO_8859_1));
        out.flush();
        int status = readStatus();
        readHeaders();
        return status;
    }

    /** Returns the latest ETag that a response had. */
    String etag() {
        return etag;
    }

    /** Whether another request may follow, because no upload was abandoned and no response announced the end. */
    boolean isReusable() {
        return isReusable;
    }

    /** Whether a response has begun and not ended. */
    boolean isInResponse() {
        return isInResponse;
    }

    void send(Request request) throws IOException, InterruptedException {
        pending.put(++sent, request);
        List<ByteBuffer> parts = style.protocol() == Protocol.STREAM ? frame(request) : message(request);
        int length = Request.length(parts);
        int step = switch (request.body().isEmpty() ? Pace.FAST : style.pace()) {
            case FAST -> Integer.MAX_VALUE;
            case SLOW -> length / SLOW_STEPS + 1;
            case HUNG -> length - 1;
            case STEADY -> Math.min(CHUNK_BYTES, style.bytesPerSecond() / 10);
        };
        int untilPause = step;
        for (ByteBuffer part : parts) {
            for (int done = 0; done < part.remaining() && isReusable; ) {
                int count = Math.min(untilPause, part.remaining() - done);
                out.write(part.array(), part.arrayOffset() + part.position() + done, count);
                done += count;
                length -= count;
                untilPause -= count;
                if (untilPause == 0 && length > 0) {
                    pauseUpload(step);
                    untilPause = step;
                }
            }
        }
        occupyLink(step - untilPause);
    }

    private void pauseUpload(int sentBytes) throws IOException, InterruptedException {
        out.flush();
        if (style.pace() == Pace.STEADY) {
            occupyLink(sentBytes);
            isReusable = style.protocol() == Protocol.STREAM || pending.size() > 1 || in.available() == 0;
        } else {
            Thread.sleep(style.pace() == Pace.HUNG ? Long.MAX_VALUE : SLOW_STEP_MILLIS);
        }
    }

    /** Waits for as long as a steady link needs for these bytes. It makes up for a pause that lasted too long. */
    private void occupyLink(int bytes) throws InterruptedException {
        if (style.pace() == Pace.STEADY) {
            long idleNanos = Math.min(System.nanoTime() - linkIdleNanos, MILLISECONDS.toNanos(SLOW_STEP_MILLIS));
            long waitNanos = SECONDS.toNanos(bytes) / style.bytesPerSecond() - idleNanos;
            linkIdleNanos = System.nanoTime() + waitNanos;
            NANOSECONDS.sleep(waitNanos);
        }
    }

    private List<ByteBuffer> message(Request request) {
        StringBuilder head = new StringBuilder(request.method() + " " + request.target() + " HTTP/1.1\r\n");
        request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        head.append("Host: 127.0.0.1\r\n");
        List<ByteBuffer> parts = new ArrayList<>();
        if (style.protocol() == Protocol.HTTP || request.body().isEmpty()) {
            parts.add(Request.text(head + "Content-Length: " + Request.length(request.body()) + "\r\n\r\n"));
            parts.addAll(request.body());
            return parts;
        }
        parts.add(Request.text(head + "Transfer-Encoding: chunked\r\n"));
        for (ByteBuffer part : request.body()) {
            for (int at = part.position(); at < part.limit(); at += CHUNK_BYTES) {
                int count = Math.min(CHUNK_BYTES, part.limit() - at);
                parts.add(Request.text("\r\n" + Integer.toHexString(count) + "\r\n"));
                parts.add(part.slice(at, count));
            }
        }
        parts.add(Request.text("\r\n0\r\n\r\n"));
        return parts;
    }

    private List<ByteBuffer> frame(Request request) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream head = new DataOutputStream(bytes);
        head.writeByte(REQUEST_FRAME);
        head.writeInt(sent);
        head.writeByte(METHODS.indexOf(request.method()) + 1);
        head.writeUTF(request.target());
        head.writeByte(request.headers().size());
        for (Map.Entry<String, String> header : request.headers().entrySet()) {
            // A literal name is a zero byte and a length of one byte, which is how writeUTF begins a short text.
            head.writeUTF(header.getKey());
            head.writeUTF(header.getValue());
        }
        List<ByteBuffer> parts = new ArrayList<>();
        parts.add(ByteBuffer.allocate(Integer.BYTES).putInt(0, bytes.size() + Request.length(request.body())));
        parts.add(ByteBuffer.wrap(bytes.toByteArray()));
        parts.addAll(request.body());
        return parts;
    }

    void flush() throws IOException, InterruptedException {
        out.flush();
        if (style.pace() == Pace.HUNG) {
            Thread.sleep(Long.MAX_VALUE);
        }
    }

    /** Reads the next response, and passes a success to its request. */
    Response receive(boolean isOutlined) throws IOException, InterruptedException {
        StringBuilder outline = isOutlined ? new StringBuilder() : null;
        stringBytes = 0;
        Response response = style.protocol() == Protocol.STREAM ? receiveFrame(outline) : receiveMessage(outline);
        isInResponse = false;
        etag = response.headers().getOrDefault("etag", etag);
        Request request = pending.remove(response.id());
        if (request != null && response.isSuccess()) {
            request.onSuccess().accept(response.outline());
        }
        return response;
    }

    private Response receiveMessage(@Nullable StringBuilder outline) throws IOException, InterruptedException {
        int status = readStatus();
        isInResponse = true;
        Map<String, String> headers = readHeaders();
        isReusable &= !"close".equalsIgnoreCase(headers.get("connection"));
        Request request = pending.get(++received);
        boolean hasBody = status != 304 && (request == null || !request.method().equals("HEAD"));
        if (hasBody && headers.containsKey("transfer-encoding")) {
            for (int count; (count = Integer.parseInt(readLine(), 16)) > 0; readLine()) {
                readBody(count, outline);
            }
            readHeaders();
        } else if (hasBody) {
            readBody(Integer.parseInt(headers.getOrDefault("content-length", "0")), outline);
        }
        return new Response(received, status, headers, Objects.toString(outline, ""));
    }

    private Response receiveFrame(@Nullable StringBuilder outline) throws IOException, InterruptedException {
        int remaining = in.readInt() - FRAME_HEADER_BYTES;
        while (in.readByte() != RESPONSE_FRAME) {
            in.skipNBytes(Integer.BYTES + (long) remaining);
            remaining = in.readInt() - FRAME_HEADER_BYTES;
        }
        isInResponse = true;
        int id = in.readInt();
        int status = in.readUnsignedShort();
        remaining -= 3;
        Map<String, String> headers = new HashMap<>();
        for (int fields = in.readUnsignedByte(); fields > 0; fields--) {
            int code = in.readUnsignedByte();
            int nameBytes = code == 0 ? 2 + in.readNBytes(in.readUnsignedByte()).length : 1;
            byte[] value = in.readNBytes(in.readUnsignedShort());
            if (FIELDS.containsKey(code)) {
                headers.put(FIELDS.get(code), new String(value, ISO_8859_1));
            }
            remaining -= nameBytes + Short.BYTES + value.length;
        }
        readBody(remaining, outline);
        return new Response(id, status, headers, Objects.toString(outline, ""));
    }

    private void readBody(int length, @Nullable StringBuilder outline) throws IOException, InterruptedException {
        for (int remaining = length; remaining > 0; remaining -= BUFFER_BYTES) {
            int count = Math.min(remaining, BUFFER_BYTES);
            in.readFully(buffer, 0, count);
            if (outline != null) {
                appendOutline(new String(buffer, 0, count, ISO_8859_1), outline);
            }
            if (style.pace() == Pace.SLOW) {
                Thread.sleep((long) SLOW_STEP_MILLIS * count / BUFFER_BYTES);
            }
            occupyLink(count);
        }
    }

    /** Cuts the text at its quotation marks, and omits each piece that is too long. */
    private void appendOutline(String text, StringBuilder outline) {
        for (int start = 0; start < text.length(); ) {
            int quote = text.indexOf('"', start);
            int end = quote < 0 ? text.length() : quote;
            if (stringBytes + end - start <= OUTLINED_STRING_BYTES) {
                outline.append(text, start, end);
            } else if (stringBytes <= OUTLINED_STRING_BYTES) {
                outline.setLength(Math.max(0, outline.length() - stringBytes));
            }
            stringBytes = quote < 0 ? stringBytes + end - start : 0;
            outline.append(quote < 0 ? "" : "\"");
            start = end + 1;
        }
    }

    private int readStatus() throws IOException {
        return Integer.parseInt(readLine().split(" ", -1)[1]);
    }

    private Map<String, String> readHeaders() throws IOException {
        Map<String, String> headers = new HashMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String[] header = line.split(":", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1].strip());
        }
        return headers;
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }
}
