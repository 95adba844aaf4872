package io.gramme.spring.cache;

import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;

/**
 * Converts Spring cache keys, which may be any objects, to stored keys. Equal keys get the same stored key in every
 * process, and unequal keys get different ones. Thread-safe.
 *
 * <p>Strings, {@code Long}s and argument lists of these have a plain form, such as {@code SimpleKey [pears, 7]}, which
 * they share with earlier releases. Every other key, and a string that could be mistaken for one of those forms, is
 * stored as {@code \=} followed by its {@linkplain KeyEncoder typed form}. No earlier release writes that prefix. A
 * stored key that would be too long is replaced by its hash.
 */
final class CacheKeys {
    private static final String ESCAPE = "\\";
    private static final String ARGUMENTS_PREFIX = "SimpleKey [";
    private static final Pattern WHOLE_NUMBER = Pattern.compile("0|-?[1-9][0-9]{0,18}");

    private CacheKeys() {}

    /** @throws IllegalArgumentException if the key, or a part of it, cannot be compared across processes */
    static String storedKey(Object key) {
        String plain = plainForm(key);
        String text = plain != null ? plain : ESCAPE + "=" + KeyEncoder.encode(key);
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= Key.MAX_KEY_BYTES ? text : ESCAPE + "sha256 " + KeyEncoder.hash(text);
    }

    private static @Nullable String plainForm(Object key) {
        if (key instanceof String text && isPlain(text) && !text.startsWith(ARGUMENTS_PREFIX)) {
            return text.isEmpty() || text.startsWith(ESCAPE) ? ESCAPE + text : text;
        }
        if (key instanceof Long) {
            return key.toString();
        }
        return key.getClass() == SimpleKey.class ? plainArguments(KeyEncoder.arguments((SimpleKey) key)) : null;
    }

    private static @Nullable String plainArguments(@Nullable Object[] arguments) {
        if (arguments.length == 1 && "".equals(arguments[0])) {
            // The plain form would be that of no arguments.
            return null;
        }
        StringJoiner joined = new StringJoiner(", ", ARGUMENTS_PREFIX, "]");
        for (Object argument : arguments) {
            if (argument == null || argument instanceof Long) {
                joined.add(String.valueOf(argument));
            } else if (argument instanceof String text && isPlain(text)) {
                String escaped = text.replace(ESCAPE, ESCAPE + ESCAPE).replace(",", ESCAPE + ",");
                joined.add(text.equals("null") ? ESCAPE + text : escaped);
            } else {
                return null;
            }
        }
        return joined.toString();
    }

    /** Whether a string differs from every {@code Long} and survives the conversion to UTF-8. */
    private static boolean isPlain(String text) {
        return !WHOLE_NUMBER.matcher(text).matches() && text.codePoints().noneMatch(KeyEncoder::isLoneSurrogate);
    }
}
