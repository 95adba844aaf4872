package io.gramme.client;

import io.gramme.common.text.AccessTokenText;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the {@code Authorization} header of a token that is rotated in its file. At most one request per second
 * reads the file, and the others do not wait for it. Thread-safe.
 */
final class TokenFile implements Supplier<Map<String, String>> {
    private static final long REFRESH_NANOS = 1_000_000_000L;

    private final Path file;
    private final LongSupplier clockNanos;
    private final AtomicLong readNanos;
    private volatile Map<String, String> headers;

    /** @param headers the result of an earlier {@link #read} */
    TokenFile(Path file, Map<String, String> headers, LongSupplier clockNanos) {
        this.file = file;
        this.headers = headers;
        this.clockNanos = clockNanos;
        // A builder may be used long after it has read the file.
        this.readNanos = new AtomicLong(clockNanos.getAsLong() - REFRESH_NANOS);
    }

    /** Returns the headers that carry a token, or none if it is {@code null} or blank. */
    static Map<String, String> headersOf(@Nullable String secret) {
        String token = secret == null ? "" : AccessTokenText.normalize(secret, false);
        return token.isEmpty() ? Map.of() : Map.of("Authorization", "Bearer " + token);
    }

    static Map<String, String> read(Path file) throws IOException {
        return headersOf(TextDecoding.decode(Files.readAllBytes(file)));
    }

    @Override
    public Map<String, String> get() {
        long lastNanos = readNanos.get();
        long nowNanos = clockNanos.getAsLong();
        if (nowNanos - lastNanos >= REFRESH_NANOS && readNanos.compareAndSet(lastNanos, nowNanos)) {
            headers = readOrKeep();
        }
        return headers;
    }

    /** A file that is being replaced may be missing, empty or incomplete. A second read of a pipe could block. */
    private Map<String, String> readOrKeep() {
        try {
            Map<String, String> current = Files.isRegularFile(file) ? read(file) : Map.of();
            return current.isEmpty() ? headers : current;
        } catch (IOException | IllegalArgumentException unusable) {
            return headers;
        }
    }
}
