package io.gramme.chaos.system.storm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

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

/** Speaks HTTP or the stream protocol on a blocking socket, at a given pace. An interrupt ends its pauses. */
final class Connection {
    private static final List<String> METHODS = List.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH");
    private static final int REQUEST_FRAME = 1;
    private static final int RESPONSE_FRAME = 2;
    private static final int FRAME_HEADER_BYTES = 5;
    private static final int ETAG_FIELD = 2;
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int CHUNK_BYTES = 64 << 10;
    /** Enough for the results of a batch of puts. */
    private static final int KEPT_BODY_BYTES = 512 << 10;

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

    void send(Request request) throws IOException, InterruptedException {
        pending.put(++sent, request);
        List<ByteBuffer> parts = style.protocol() == Protocol.STREAM ? frame(request) : message(request);
        int length = Request.length(parts);
        Pace pace = request.body().isEmpty() ? Pace.FAST : style.pace();
        int step = pace == Pace.SLOW ? length / SLOW_STEPS + 1 : pace == Pace.HUNG ? length - 1 : Integer.MAX_VALUE;
        int untilPause = step;
        for (ByteBuffer part : parts) {
            for (int done = 0; done < part.remaining(); ) {
                if (untilPause == 0) {
                    out.flush();
                    Thread.sleep(pace == Pace.HUNG ? Long.MAX_VALUE : SLOW_STEP_MILLIS);
                    untilPause = step;
                }
                int count = Math.min(untilPause, part.remaining() - done);
                out.write(part.array(), part.arrayOffset() + part.position() + done, count);
                done += count;
                untilPause -= count;
            }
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

    /** Reads the next response, passes a success to its request, and returns the status. */
    int receive() throws IOException, InterruptedException {
        if (style.protocol() == Protocol.STREAM) {
            return receiveFrame();
        }
        int status = readStatus();
        Map<String, String> headers = readHeaders();
        etag = headers.getOrDefault("etag", etag);
        StringBuilder body = new StringBuilder();
        if (headers.containsKey("transfer-encoding")) {
            for (int count; (count = Integer.parseInt(readLine(), 16)) > 0; readLine()) {
                readBody(count, received + 1, body);
            }
            readHeaders();
        } else if (status != 304) {
            readBody(Integer.parseInt(headers.getOrDefault("content-length", "0")), received + 1, body);
        }
        return complete(++received, status, body);
    }

    private int receiveFrame() throws IOException, InterruptedException {
        int remaining = in.readInt() - FRAME_HEADER_BYTES;
        while (in.readByte() != RESPONSE_FRAME) {
            in.skipNBytes(Integer.BYTES + (long) remaining);
            remaining = in.readInt() - FRAME_HEADER_BYTES;
        }
        int id = in.readInt();
        int status = in.readUnsignedShort();
        remaining -= 3;
        for (int fields = in.readUnsignedByte(); fields > 0; fields--) {
            int code = in.readUnsignedByte();
            int nameBytes = code == 0 ? 2 + in.readNBytes(in.readUnsignedByte()).length : 1;
            byte[] value = in.readNBytes(in.readUnsignedShort());
            etag = code == ETAG_FIELD ? new String(value, ISO_8859_1) : etag;
            remaining -= nameBytes + Short.BYTES + value.length;
        }
        StringBuilder body = new StringBuilder();
        readBody(remaining, id, body);
        return complete(id, status, body);
    }

    private int complete(int id, int status, StringBuilder body) {
        Request request = pending.remove(id);
        if (request != null && status / 100 == 2) {
            request.onSuccess().accept(body.toString());
        }
        return status;
    }

    private void readBody(int length, int id, StringBuilder kept) throws IOException, InterruptedException {
        boolean isWanted = pending.containsKey(id) && pending.get(id).method().equals("POST");
        for (int remaining = length; remaining > 0; remaining -= BUFFER_BYTES) {
            int count = Math.min(remaining, BUFFER_BYTES);
            in.readFully(buffer, 0, count);
            if (isWanted && kept.length() < KEPT_BODY_BYTES) {
                kept.append(new String(buffer, 0, count, ISO_8859_1));
            }
            if (style.pace() == Pace.SLOW) {
                Thread.sleep((long) SLOW_STEP_MILLIS * count / BUFFER_BYTES);
            }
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
