package io.gramme.chaos.system.storm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A request whose body consists of views of shared arrays, so that hundreds of large ones cost little.
 *
 * @param onSuccess receives the start of the body of a 2xx response
 */
record Request(
        String method, String target, Map<String, String> headers, List<ByteBuffer> body, Consumer<String> onSuccess) {
    static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    static Request get(String target, Map<String, String> headers) {
        return new Request("GET", target, headers, List.of(), response -> {});
    }

    static ByteBuffer text(String text) {
        return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
    }

    static int length(List<ByteBuffer> parts) {
        return parts.stream().mapToInt(ByteBuffer::remaining).sum();
    }

    static byte[] join(List<ByteBuffer> parts) {
        ByteBuffer joined = ByteBuffer.allocate(length(parts));
        parts.forEach(part -> joined.put(part.duplicate()));
        return joined.array();
    }
}
