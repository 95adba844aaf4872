package io.gramme.spring.session;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.regex.Pattern;

/**
 * Issues the ids that lookups return in place of session ids, whose secrets are not stored. Thread-safe.
 *
 * <p>A handle is derived from the session's key, so it is the same in every process. Because anyone who can list the
 * bucket can derive it too, its text must not open the session. Only the {@code String} object that a lookup returned
 * does, and a cookie or a header is never that object. Handles are forgotten when the application drops them.
 */
final class SessionHandles {
    private static final String PREFIX = "handle-";
    private static final Pattern FORMAT = Pattern.compile(PREFIX + "[A-Za-z0-9_-]{22}");

    private final Map<String, WeakReference<String>> issued = new WeakHashMap<>();

    /** Returns the session's key if the text is a handle, wherever it came from. */
    static Optional<String> key(String text) {
        return FORMAT.matcher(text).matches() ? Optional.of(text.substring(PREFIX.length())) : Optional.empty();
    }

    /** Returns the handle of a session: the same object for as long as the application holds on to it. */
    synchronized String issue(String key) {
        String handle = PREFIX + key;
        WeakReference<String> reference = issued.get(handle);
        String existing = reference == null ? null : reference.get();
        if (existing != null) {
            return existing;
        }
        issued.put(handle, new WeakReference<>(handle));
        return handle;
    }

    /** Whether this very object came from {@link #issue}. */
    @SuppressWarnings("ReferenceEquality")
    synchronized boolean isIssued(String handle) {
        WeakReference<String> reference = issued.get(handle);
        return reference != null && reference.get() == handle;
    }
}
