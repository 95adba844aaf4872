package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON values, with the default mapper and with the application's own mapper and types. */
class JsonCodecTest {
    /** A line of an order. */
    record Line(String itemName, int count) {}

    /** A polymorphic type, whose subtype must be serialized with it. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
    interface Shape {}

    /** A subtype. */
    record Circle(int radius) implements Shape {}

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @Test
    void roundTripsAGenericType() {
        Codec<Map<String, List<Line>>> codec = Codec.json(new TypeReference<>() {});
        Map<String, List<Line>> orders = Map.of("a", List.of(new Line("book", 2)));
        byte[] bytes = codec.encode(orders);
        assertThat(text(bytes)).isEqualTo("{\"a\":[{\"itemName\":\"book\",\"count\":2}]}");
        assertThat(codec.decode(bytes, "")).isEqualTo(orders);
    }

    @Test
    void elementsOfAListAreWrittenWithTheirKind() {
        ObjectMapper mapper = JsonMapper.builder().build();
        mapper.registerSubtypes(Circle.class);
        Codec<List<Shape>> codec = Codec.json(mapper, new TypeReference<>() {});
        byte[] bytes = codec.encode(List.of(new Circle(3)));
        assertThat(text(bytes)).contains("@type");
        assertThat(codec.decode(bytes, "")).containsExactly(new Circle(3));
    }

    @Test
    void theApplicationsMapperDeterminesTheFormat() {
        ObjectMapper mapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .build();
        Codec<Line> codec = Codec.json(mapper, Line.class);
        assertThat(text(codec.encode(new Line("book", 2)))).isEqualTo("{\"item_name\":\"book\",\"count\":2}");
    }

    @Test
    void invalidJsonFailsWithTheTargetTypeInTheMessage() {
        Codec<Line> codec = Codec.json(Line.class);
        assertThatThrownBy(() -> codec.decode("<html>".getBytes(StandardCharsets.UTF_8), ""))
                .hasMessageContaining("is not valid JSON for io.gramme.client.JsonCodecTest$Line");
    }

    @Test
    void javaTimeWithoutItsModuleNamesTheModule() {
        Codec<Instant> codec = Codec.json(new ObjectMapper(), Instant.class);
        assertThatThrownBy(() -> codec.encode(Instant.EPOCH)).hasMessageContaining("jackson-datatype-jsr310");
    }

    record Basket(List<String> items) {
        public boolean isEmpty() {
            return items.isEmpty();
        }
    }

    record Times(ZonedDateTime zoned, OffsetDateTime offset) {}

    record Box<T>(T content) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface Animal {}

    record Cat(String name) implements Animal {}

    private static <T> void assertRoundTrip(Codec<T> codec, T value) {
        assertThat(codec.decode(codec.encode(value), "")).isEqualTo(value);
    }

    @Test
    void readsBackDerivedPropertiesTimeZonesAndGenericClasses() {
        assertRoundTrip(Codec.json(Basket.class), new Basket(List.of("x")));
        ZonedDateTime berlin = ZonedDateTime.parse("2027-03-01T00:30+01:00[Europe/Berlin]");
        assertRoundTrip(Codec.json(Times.class), new Times(berlin, berlin.toOffsetDateTime()));
        assertRoundTrip(Codec.json(new TypeReference<Box<List<Animal>>>() {}), new Box<>(List.of(new Cat("Tom"))));
    }

    @Test
    void encodesKeysWithoutTheZoneAsEarlierReleasesDid() {
        var codec = (StructuredCodec<ZonedDateTime>) Codec.json(ZonedDateTime.class);
        assertThat(text(codec.encodeKey(ZonedDateTime.parse("2027-03-01T00:30+01:00[Europe/Berlin]"))))
                .isEqualTo("\"2027-03-01T00:30:00+01:00\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "{\"count\":1}{\"count\":2}"})
    void rejectsNullAndSeveralDocuments(String stored) {
        assertThatThrownBy(() -> Codec.json(Line.class).decode(stored.getBytes(StandardCharsets.UTF_8), ""))
                .hasMessageContaining("is not valid JSON for");
    }
}
