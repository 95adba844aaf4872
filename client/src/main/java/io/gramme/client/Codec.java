package io.gramme.client;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;

/**
 * Converts keys or values to and from bytes. Implementations must be thread-safe.
 *
 * <p>A synchronous call encodes and decodes on the calling thread. An asynchronous call encodes on the calling thread
 * and decodes on the callback executor.
 */
public interface Codec<T> {
    /** Encodes a value, which is never {@code null}. */
    byte[] encode(T value);

    /**
     * Decodes a value. May throw an exception for bytes that this codec did not produce.
     *
     * @param contentType the stored content type, or an empty string if there is none
     */
    T decode(byte[] bytes, String contentType);

    /** Returns the content type to store with encoded values. */
    String contentType();

    /**
     * Returns a codec for UTF-8 text. It rejects a string with half of a surrogate pair. Bytes that are not UTF-8 are
     * read as U+FFFD, which an update refuses to write back.
     */
    static Codec<String> utf8() {
        return new Utf8Codec();
    }

    /** Returns a codec for numbers as decimal text, the form in which {@link StrongBucket#add} stores them. */
    static Codec<Long> decimal() {
        return new Codec<>() {
            @Override
            public byte[] encode(Long value) {
                return value.toString().getBytes(StandardCharsets.US_ASCII);
            }

            @Override
            public Long decode(byte[] bytes, String contentType) {
                String text = new String(bytes, StandardCharsets.UTF_8);
                // Like a node's add, accept a number from a file that was saved with a byte order mark.
                return Long.valueOf((text.startsWith("\uFEFF") ? text.substring(1) : text).strip());
            }

            @Override
            public String contentType() {
                return "text/plain";
            }
        };
    }

    /** Returns a codec that passes byte arrays through without copying them. */
    static Codec<byte[]> bytes() {
        return new Codec<>() {
            @Override
            public byte[] encode(byte[] value) {
                return value;
            }

            @Override
            public byte[] decode(byte[] bytes, String contentType) {
                return bytes;
            }

            @Override
            public String contentType() {
                return "application/octet-stream";
            }
        };
    }

    /**
     * Returns a JSON codec that uses Jackson, for records, beans and maps. It throws
     * {@link java.io.UncheckedIOException} if a value cannot be encoded or decoded. {@code java.time} values are
     * written as ISO 8601 text if {@code jackson-datatype-jsr310} is on the class path, and rejected otherwise. They
     * keep their offset, and a {@code ZonedDateTime} keeps its zone: {@code 2027-03-01T00:30:00+01:00[Europe/Berlin]}.
     *
     * <p>Map keys, NaN and the infinities are written as strings. A map whose keys have the same text is rejected.
     *
     * <p>Fields that the class lacks are ignored, so older and newer versions of a class can share a bucket. An
     * {@linkplain Bucket#update update} keeps such fields, except inside an array element that it changes; a put
     * replaces the whole document. A key class must not contain sets or maps, whose order differs between processes,
     * nor floating-point numbers, whose digits differ between Java versions.
     */
    static <T> Codec<T> json(Class<T> type) {
        return new JsonCodec<>(JsonCodec.DEFAULT_MAPPER, type);
    }

    /** Returns a JSON codec for a generic type: {@code Codec.json(new TypeReference<List<Line>>() {})}. */
    static <T> Codec<T> json(TypeReference<T> type) {
        return new JsonCodec<>(JsonCodec.DEFAULT_MAPPER, type.getType());
    }

    /** Returns a JSON codec that uses the application's mapper, with its modules and settings. */
    static <T> Codec<T> json(ObjectMapper mapper, Class<T> type) {
        return new JsonCodec<>(mapper, type);
    }

    /** Returns a JSON codec for a generic type that uses the application's mapper. */
    static <T> Codec<T> json(ObjectMapper mapper, TypeReference<T> type) {
        return new JsonCodec<>(mapper, type.getType());
    }
}
