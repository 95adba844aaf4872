package io.gramme.client.transport;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An unprocessed HTTP response with any status.
 *
 * @param status the HTTP status
 * @param headers the headers, by lower-case name
 * @param body may be empty; shared, not copied
 */
public record RawAnswer(int status, Map<String, String> headers, byte[] body) {
    /** Returns the value of a header, ignoring the case of its name, or {@code null}. */
    public @Nullable String header(String name) {
        return headers.get(name.toLowerCase(Locale.ROOT));
    }
}
