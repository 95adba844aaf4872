package io.gramme.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.List;

/** A JSON codec based on Jackson. Jackson is not loaded until this class is. */
final class JsonCodec<T> implements Codec<T> {
    private static final String JAVA_TIME = "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule";
    private static final List<Class<?>> TIMES = List.of(
            Instant.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetTime.class,
            OffsetDateTime.class,
            ZonedDateTime.class,
            Duration.class);

    /** Shared by all codecs, because a mapper caches type metadata and applications may create a codec per call. */
    static final ObjectMapper USUAL = usual();

    private final String name;
    private final ObjectReader reader;
    private final ObjectWriter writer;

    JsonCodec(ObjectMapper mapper, Type type) {
        JavaType known = mapper.constructType(type);
        name = type.getTypeName();
        reader = mapper.readerFor(known);
        // Write the elements of a list or map as their declared type, so that they can be read back.
        writer = known.isContainerType() ? mapper.writerFor(known) : mapper.writer();
    }

    /**
     * Creates a mapper that writes {@code java.time} as ISO 8601 text if the JSR 310 module is present. Otherwise
     * Jackson's error message names the missing module.
     */
    private static ObjectMapper usual() {
        JsonMapper mapper = JsonMapper.builder().build();
        try {
            Class<?> module = Class.forName(JAVA_TIME);
            mapper.registerModule((Module) module.getDeclaredConstructor().newInstance());
            JsonFormat.Value text = JsonFormat.Value.forShape(JsonFormat.Shape.STRING);
            TIMES.forEach(time -> mapper.configOverride(time).setFormat(text));
        } catch (ReflectiveOperationException none) {
            return mapper;
        }
        return mapper;
    }

    @Override
    public byte[] encode(T value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (IOException wrong) {
            throw new UncheckedIOException(name + " cannot be written as JSON: " + words(wrong), wrong);
        }
    }

    @Override
    public T decode(byte[] bytes, String contentType) {
        try {
            return reader.readValue(bytes);
        } catch (IOException wrong) {
            throw new UncheckedIOException(
                    "the stored value is not valid JSON for " + name + ": " + words(wrong), wrong);
        }
    }

    private static String words(IOException wrong) {
        return wrong instanceof JsonProcessingException json
                ? json.getOriginalMessage()
                : String.valueOf(wrong.getMessage());
    }

    @Override
    public String contentType() {
        return "application/json";
    }
}
