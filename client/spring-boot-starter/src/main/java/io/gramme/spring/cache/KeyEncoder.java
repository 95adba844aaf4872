package io.gramme.spring.cache;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;

/**
 * Writes a cache key as text that includes its types, such as {@code List("a",Integer("1"))}. Every part is quoted or
 * enclosed in parentheses, so the text can be read in only one way. Sets and maps are sorted.
 *
 * <p>The text follows {@code equals}, with one extension: an array or string builder that is the key itself, an
 * argument or a list element is compared by content, as Spring compares array arguments.
 *
 * <p>The format must not change, because instances with different formats would miss each other's evictions.
 */
final class KeyEncoder {
    private static final int MAX_DEPTH = 64;

    private final Object key;

    private KeyEncoder(Object key) {
        this.key = key;
    }

    /** @throws IllegalArgumentException if the key, or a part of it, cannot be compared across processes */
    static String encode(Object key) {
        return new KeyEncoder(key).encode(key, true, 0);
    }

    private String encode(@Nullable Object part, boolean byContent, int depth) {
        if (part == null) {
            return "null";
        }
        if (part instanceof String text) {
            return quoted(text);
        }
        if (depth > MAX_DEPTH) {
            throw unsupported(part, "it contains itself or is nested more than " + MAX_DEPTH + " levels deep");
        }
        JdkValues.Value value = JdkValues.of(part);
        if (value != null) {
            return group(value.type(), value.parts().stream().map(text -> encode(text, false, depth)));
        }
        if (KeyFields.classDeclaringEquals(part.getClass()) == Object.class || part instanceof IdentityHashMap) {
            return encodeByContent(part, byContent, depth + 1);
        }
        return encodeComposite(part, byContent, depth + 1);
    }

    /** Encodes an object whose {@code equals} compares identities. */
    private String encodeByContent(Object part, boolean byContent, int depth) {
        Class<?> type = part.getClass();
        if (type.isArray() && byContent) {
            // Arrays.deepEquals distinguishes the primitive element types, but not the others.
            String name = part instanceof Object[] ? "Object[]" : type.getSimpleName();
            IntStream indexes = IntStream.range(0, Array.getLength(part));
            return group(name, indexes.mapToObj(index -> encode(Array.get(part, index), true, depth)));
        }
        if (byContent && (part instanceof StringBuilder || part instanceof StringBuffer)) {
            return group(type.getSimpleName(), Stream.of(quoted(part.toString())));
        }
        throw unsupported(
                part,
                type.isArray()
                        ? "this array is compared by identity, unlike a List"
                        : "it has no equals() that compares values");
    }

    private String encodeComposite(Object part, boolean byContent, int depth) {
        if (part.getClass() == SimpleKey.class) {
            return group("SimpleKey", encodeEach(Arrays.stream(arguments((SimpleKey) part)), true, depth));
        }
        if (part instanceof List<?> list) {
            return group("List", encodeEach(list.stream(), byContent, depth));
        }
        if (part instanceof Set<?> set) {
            return group("Set", encodeEach(set.stream(), false, depth).sorted());
        }
        if (part instanceof Map<?, ?> map) {
            return group(
                    "Map",
                    map.entrySet().stream()
                            .map(entry -> encodeEntry(entry, depth))
                            .sorted());
        }
        if (part instanceof Map.Entry<?, ?> entry && !(part instanceof Record)) {
            return group("Entry", Stream.of(encodeEntry(entry, depth)));
        }
        if (part instanceof Optional<?> optional) {
            return group("Optional", encodeEach(optional.stream(), false, depth));
        }
        KeyFields.ComparedFields compared = KeyFields.of(part, reason -> unsupported(part, reason));
        String fields = compared.fields().stream()
                .map(field -> field.name() + "=" + encode(field.value(), field.byContent(), depth))
                .collect(Collectors.joining(","));
        // Hashed, because a class may keep a field such as a password out of its toString().
        return group(quoted(compared.type().getName()), Stream.of(hash(fields)));
    }

    /** Returns the SHA-256 hash of a text in URL-safe Base64. */
    static String hash(String text) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private Stream<String> encodeEach(Stream<?> parts, boolean byContent, int depth) {
        return parts.map(part -> encode(part, byContent, depth));
    }

    private String encodeEntry(Map.Entry<?, ?> entry, int depth) {
        return encode(entry.getKey(), false, depth) + "=" + encode(entry.getValue(), false, depth);
    }

    private static String group(String type, Stream<String> parts) {
        return parts.collect(Collectors.joining(",", type + "(", ")"));
    }

    private static String quoted(String text) {
        StringBuilder out = new StringBuilder("\"");
        text.codePoints().forEach(codePoint -> {
            if (isLoneSurrogate(codePoint)) {
                out.append("\\u").append(Integer.toHexString(codePoint));
            } else {
                out.append(codePoint == '"' || codePoint == '\\' ? "\\" : "").appendCodePoint(codePoint);
            }
        });
        return out.append('"').toString();
    }

    /** Whether a code point is half of a surrogate pair, which UTF-8 cannot represent. */
    static boolean isLoneSurrogate(int codePoint) {
        return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
    }

    private IllegalArgumentException unsupported(Object part, String reason) {
        String type = part.getClass().getTypeName();
        String keyType = key.getClass().getTypeName();
        return new IllegalArgumentException("cannot use " + type
                + (type.equals(keyType) ? " as a cache key" : " in a cache key of type " + keyType) + ": " + reason
                + "; use a record or a class with equals(), or select the identifying values, as in"
                + " @Cacheable(key = \"#order.id\")");
    }

    /** Returns the method arguments in a {@link SimpleKey}, which exposes them only through serialization. */
    static @Nullable Object[] arguments(SimpleKey key) {
        try (Arguments arguments = new Arguments()) {
            arguments.writeObject(key);
            return arguments.captured;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Arguments extends ObjectOutputStream {
        private Object[] captured = {};

        private Arguments() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        @Override
        protected @Nullable Object replaceObject(Object field) {
            if (field instanceof Object[] array) {
                captured = array;
                return null;
            }
            return field;
        }
    }
}
