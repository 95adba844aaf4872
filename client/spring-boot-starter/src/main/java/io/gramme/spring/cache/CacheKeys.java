package io.gramme.spring.cache;

import io.gramme.ring.Key;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;

/**
 * Converts Spring cache keys, which may be any objects, to strings that are unique per key and identical in every
 * process. A backslash escapes the ambiguous cases: a comma within an argument, the empty string, and the hash of a
 * string that is too long for a key.
 */
final class CacheKeys {
    private static final String MARK = "\\";

    private CacheKeys() {}

    /** @throws IllegalArgumentException if the key's string form would differ between processes */
    static String text(Object key) {
        String plain = plain(key);
        String text = plain.isEmpty() || plain.startsWith(MARK) ? MARK + plain : plain;
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= Key.MAX_KEY_BYTES ? text : MARK + "sha256 " + hash(bytes);
    }

    private static String hash(byte[] bytes) {
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static String plain(Object key) {
        if (key instanceof CharSequence text) {
            return text.toString();
        }
        if (key instanceof SimpleKey several) {
            return "SimpleKey " + all(Stream.of(Arguments.of(several)));
        }
        if (key instanceof List<?> list) {
            return all(list.stream());
        }
        if (key instanceof Object[] array) {
            return all(Stream.of(array));
        }
        if (key.getClass().isArray()) {
            String inner = Arrays.deepToString(new Object[] {key});
            return inner.substring(1, inner.length() - 1);
        }
        String text = key.toString();
        if (text.equals(key.getClass().getName() + "@" + Integer.toHexString(key.hashCode()))) {
            throw new IllegalArgumentException(
                    "a cache key of type " + key.getClass().getName()
                            + " needs a toString() based on its value; add one, or specify a string key with"
                            + " @Cacheable(key = ...)");
        }
        return text;
    }

    private static String all(Stream<?> parts) {
        return parts.map(CacheKeys::part).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String part(@Nullable Object part) {
        if (part == null) {
            return "null";
        }
        String text = plain(part);
        return text.equals("null")
                ? MARK + text
                : text.replace(MARK, MARK + MARK).replace(",", MARK + ",");
    }

    /** Extracts the method arguments from a {@link SimpleKey}, which exposes them only through serialization. */
    private static final class Arguments extends ObjectOutputStream {
        private Object[] found = {};

        private Arguments() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        static Object[] of(SimpleKey key) {
            try (Arguments arguments = new Arguments()) {
                arguments.writeObject(key);
                return arguments.found;
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        @Override
        protected @Nullable Object replaceObject(Object field) {
            if (field instanceof Object[] all) {
                found = all;
                return null;
            }
            return field;
        }
    }
}
