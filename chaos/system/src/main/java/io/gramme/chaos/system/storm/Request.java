package io.gramme.chaos.system.storm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A request whose body consists of views of shared arrays, so that hundreds of large ones cost little.
 *
 * @param onSuccess receives the {@linkplain Response#outline outline} of a successful response
 */
record Request(
        String method, String target, Map<String, String> headers, List<ByteBuffer> body, Consumer<String> onSuccess) {
    static final Map<String, String> JSON = Map.of("Content-Type", "application/json");

    static Request get(String target, Map<String, String> headers) {
        return new Request("GET", target, headers, List.of(), response -> {});
    }

    Request withTarget(String other) {
        return new Request(method, other, headers, body, onSuccess);
    }

    Request withParameter(String parameter) {
        return withTarget(target + (target.contains("?") ? "&" : "?") + parameter);
    }

    Request withHeaders(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(headers);
        all.putAll(more);
        return new Request(method, target, all, body, onSuccess);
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
