package io.gramme.client;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonGeneratorImpl;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** A JSON codec based on Jackson. Jackson is not loaded until this class is. */
final class JsonCodec<T> implements StructuredCodec<T> {
    private static final String JAVA_TIME_MODULE = "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule";
    private static final List<Class<?>> TIME_TYPES = List.of(
            Instant.class,
            LocalDate.class,
            LocalTime.class,
            LocalDateTime.class,
            OffsetTime.class,
            OffsetDateTime.class,
            ZonedDateTime.class,
            Duration.class);

    /** Shared by all codecs, because a mapper caches type metadata and applications may create a codec per call. */
    static final ObjectMapper DEFAULT_MAPPER = defaultMapper();

    private final String typeName;
    private final ObjectMapper mapper;
    private final JavaType type;
    private final ObjectReader reader;
    private final ObjectWriter keyWriter;
    private final ObjectWriter writer;

    JsonCodec(ObjectMapper mapper, Type type) {
        this.typeName = type.getTypeName();
        this.mapper = mapper;
        this.type = mapper.constructType(type);
        this.reader = mapper.readerFor(this.type);
        // Write the elements of a list or map as their declared type, so that they can be read back.
        this.keyWriter = this.type.isContainerType() ? mapper.writerFor(this.type) : mapper.writer();
        this.writer = mapper.equals(DEFAULT_MAPPER)
                ? keyWriter.with(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                : keyWriter;
    }

    /**
     * Creates a mapper that writes {@code java.time} as ISO 8601 text if the JSR 310 module is present. Otherwise
     * Jackson's error message names the missing module. Unknown fields are ignored: they come from a newer version of
     * the class, or from a method such as {@code isEmpty()}.
     */
    private static ObjectMapper defaultMapper() {
        JsonMapper mapper = JsonMapper.builder()
                .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .build();
        try {
            Class<?> module = Class.forName(JAVA_TIME_MODULE);
            mapper.registerModule((Module) module.getDeclaredConstructor().newInstance());
            JsonFormat.Value stringFormat = JsonFormat.Value.forShape(JsonFormat.Shape.STRING);
            TIME_TYPES.forEach(timeType -> mapper.configOverride(timeType).setFormat(stringFormat));
        } catch (ReflectiveOperationException e) {
            return mapper;
        }
        return mapper;
    }

    /** Returns a codec for trees whose decimal numbers keep their digits. */
    static Codec<JsonNode> treeCodec() {
        return Trees.CODEC;
    }

    /** Initialized on first use. */
    private static final class Trees {
        static final Codec<JsonNode> CODEC = new JsonCodec<>(
                defaultMapper()
                        .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                        .configure(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES, false),
                JsonNode.class);
    }

    /** Returns a function that encodes a field of any type in the way that the codec encodes whole documents. */
    static Function<Object, byte[]> fieldEncoder(Codec<?> documentCodec) {
        ObjectMapper mapper = documentCodec instanceof JsonCodec<?> json ? json.mapper : DEFAULT_MAPPER;
        return value -> {
            ObjectWriter writer = mapper.equals(DEFAULT_MAPPER)
                    ? mapper.writer(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
                    : mapper.writer().without(SerializationFeature.WRAP_ROOT_VALUE);
            byte[] json = write(
                    writer.without(JsonWriteFeature.WRITE_NAN_AS_STRINGS),
                    value,
                    value.getClass().getTypeName());
            String text = new String(json, StandardCharsets.UTF_8);
            if ((text.contains("NaN") || text.contains("Infinity")) && !Arrays.equals(json, write(writer, value, ""))) {
                throw new IllegalArgumentException(
                        "a value of the patch is or contains NaN or an infinity, which JSON cannot hold; use a string");
            }
            return json;
        };
    }

    /**
     * @param subject the name of the text in the error message
     * @throws IllegalArgumentException if the text is not JSON, or has a duplicate member
     */
    static void checkSyntax(String subject, String text) {
        try {
            JsonNode tree = DEFAULT_MAPPER
                    .reader()
                    .with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                    .readTree(text);
            if (tree.isMissingNode()) {
                throw new IOException("it is empty");
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(subject + " is not valid JSON: " + describe(e), e);
        }
    }

    @Override
    public byte[] encode(T value) {
        // The type arguments of a generic class decide how its fields are written, and its instance lacks them.
        boolean generic = type.hasGenericTypes() && value.getClass() == type.getRawClass();
        return write(generic ? writer.forType(type) : writer, value, typeName);
    }

    @Override
    public byte[] encodeKey(T key) {
        return write(keyWriter, key, typeName);
    }

    private static byte[] write(ObjectWriter objectWriter, Object value, String typeName) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            try (JsonGenerator generator = objectWriter.createGenerator(bytes)) {
                // The serializers of another format, such as XML, may need their own class of generator.
                boolean isJson = generator instanceof JsonGeneratorImpl;
                objectWriter.writeValue(isJson ? new DistinctKeysGenerator(generator) : generator, value);
            }
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(typeName + " cannot be written as JSON: " + describe(e), e);
        }
    }

    @Override
    public byte[] encodeReplacing(T value, List<byte[]> stored) {
        byte[] encoded = encode(value);
        try {
            byte[] merged = encoded;
            for (byte[] old : stored) {
                byte[] reencoded = encode(decode(old, ""));
                if (!Arrays.equals(old, reencoded)) {
                    merged = mapper.writeValueAsBytes(
                            JsonMerge.merge(readTree(old), readTree(reencoded), readTree(merged)));
                }
            }
            // A restored field, such as an alias, must not change the value that readers get.
            boolean decodesEqually =
                    Arrays.equals(merged, encoded) || decodedTree(merged).equals(decodedTree(encoded));
            return decodesEqually ? merged : encoded;
        } catch (IOException | UncheckedIOException e) {
            return encoded;
        }
    }

    private JsonNode decodedTree(byte[] bytes) throws IOException {
        return readTree(encode(decode(bytes, "")));
    }

    private JsonNode readTree(byte[] bytes) throws IOException {
        ObjectReader treeReader = mapper.readerFor(JsonNode.class)
                .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
        return (JsonNode) read(treeReader, bytes);
    }

    private static Object read(ObjectReader objectReader, byte[] bytes) throws IOException {
        try {
            return objectReader.readValue(bytes);
        } catch (JsonProcessingException e) {
            try (JsonParser parser = SurrogateNamesParser.open(objectReader, bytes)) {
                if (parser == null) {
                    throw e;
                }
                return objectReader.readValue(parser);
            }
        }
    }

    @Override
    public T decode(byte[] bytes, String contentType) {
        try {
            @SuppressWarnings("unchecked") // The reader is for the type T.
            T value = (T) read(reader, bytes);
            if (value == null) {
                throw new IOException("it is null");
            }
            return value;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "the stored value is not valid JSON for " + typeName + ": " + describe(e), e);
        }
    }

    private static String describe(IOException e) {
        return e instanceof JsonProcessingException json ? json.getOriginalMessage() : String.valueOf(e.getMessage());
    }

    @Override
    public String contentType() {
        return "application/json";
    }
}
