package io.gramme.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A seeded value survives its codec with only the documented conversions, or is refused. */
class GeneratedValuesTest {
    private static final int VALUES = 500;
    private static final List<String> PIECES =
            List.of("a", "1", "?", "é", "😀", "\uD83D", "\uDE00", "\0", "\"", "\\", "/", "~", "\uFEFF", "\uFFFD", "\n");
    private static final List<Object> KEYS = List.of("1", 1, 1L, '1', 2, true, "true", 1.5, "1.5", "a", "");

    private final Random random = new Random(1);

    record Typed(String text, long whole, double real, BigInteger big, BigDecimal exact, Map<String, Integer> map) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "kind")
    record Tagged(String kind) {}

    private String text() {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(8), 0, PIECES.size()).forEach(i -> text.append(PIECES.get(i)));
        return text.toString();
    }

    private Object key() {
        return random.nextBoolean() ? text() : KEYS.get(random.nextInt(KEYS.size()));
    }

    private double real() {
        return random.nextInt(4) == 0
                ? List.of(Double.NaN, Double.NEGATIVE_INFINITY, -0.0, 19.90).get(random.nextInt(4))
                : Double.longBitsToDouble(random.nextLong());
    }

    private Object untyped(int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 8)) {
            case 0 -> text();
            case 1 -> random.nextLong() >> random.nextInt(64);
            case 2 -> real();
            case 3 -> random.nextBoolean();
            case 4 -> new BigInteger(90, random).setBit(80);
            case 5 ->
                Stream.generate(() -> untyped(depth - 1))
                        .limit(random.nextInt(4))
                        .toList();
            default -> {
                Map<Object, Object> map = new LinkedHashMap<>();
                for (int i = random.nextInt(5); i > 0; i--) {
                    map.put(key(), untyped(depth - 1));
                }
                yield map;
            }
        };
    }

    /** Applies the documented conversions, and adds the names that occur twice in one map to a list. */
    private static Object converted(Object value, List<String> collisions) {
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> byName = new LinkedHashMap<>();
            map.forEach((key, member) -> {
                if (byName.put(key.toString(), converted(member, collisions)) != null) {
                    collisions.add(key.toString());
                }
            });
            return byName;
        }
        if (value instanceof List<?> list) {
            return list.stream().map(element -> converted(element, collisions)).toList();
        }
        if (value instanceof Long whole && whole == whole.intValue()) {
            return whole.intValue();
        }
        return value instanceof Double real && !Double.isFinite(real) ? real.toString() : value;
    }

    private static <T> T roundTrip(Codec<T> codec, T value) {
        return codec.decode(codec.encode(value), codec.contentType());
    }

    @Test
    void textIsExactOrRefused() {
        for (int i = 0; i < VALUES; i++) {
            String text = text();
            if (UTF_8.newEncoder().canEncode(text)) {
                assertThat(roundTrip(Codec.utf8(), text)).isEqualTo(text);
            } else {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> Codec.utf8().encode(text))
                        .withMessageContaining("half of a surrogate pair");
            }
        }
    }

    @Test
    void anUpdateOfTextDoesNotDamageBytesThatAreNotUtf8() {
        byte[] latin = "Liège".getBytes(ISO_8859_1);
        Function<byte[], ReplacedVersions> replacing =
                stored -> new ReplacedVersions(Context.none(), List.of(stored), Map.of(), null, 0);
        String appended = Codec.utf8().decode(latin, "") + "!";

        assertThatIllegalArgumentException()
                .isThrownBy(() -> replacing.apply(latin).encode(Codec.utf8(), appended))
                .withMessageContaining("Codec.bytes()");
        assertThat(replacing.apply(latin).encode(Codec.utf8(), "new"))
                .asString(UTF_8)
                .isEqualTo("new");
        assertThat(replacing.apply(appended.getBytes(UTF_8)).encode(Codec.utf8(), appended))
                .asString(UTF_8)
                .isEqualTo(appended);
    }

    @Test
    void numbersAndRecordsAreExact() {
        for (int i = 0; i < VALUES; i++) {
            long whole = random.nextLong() >> random.nextInt(64);
            BigInteger big = new BigInteger(200, random);
            Typed typed = new Typed(
                    text(), whole, real(), big, new BigDecimal(big, random.nextInt(90) - 20), Map.of(text(), i));
            assertThat(roundTrip(Codec.decimal(), whole)).isEqualTo(whole);
            assertThat(roundTrip(Codec.json(Typed.class), typed)).isEqualTo(typed);
        }
    }

    @Test
    void untypedJsonIsConvertedAsDocumentedUnlessKeysCollide() {
        int refused = 0;
        for (Codec<Object> codec : List.of(Codec.json(Object.class), Codec.json(new ObjectMapper(), Object.class))) {
            for (int i = 0; i < VALUES; i++) {
                Object value = untyped(3);
                List<String> collisions = new ArrayList<>();
                Object expected = converted(value, collisions);
                if (collisions.isEmpty()) {
                    assertThat(roundTrip(codec, value)).isEqualTo(expected);
                } else {
                    refused++;
                    assertThatThrownBy(() -> codec.encode(value))
                            .isInstanceOf(UncheckedIOException.class)
                            .hasMessageContaining("two keys");
                }
            }
        }
        assertThat(refused).isBetween(10, VALUES);
    }

    @Test
    void aRepeatedMapAndATypeIdThatIsAlsoAFieldAreNoCollisions() {
        Map<Integer, Integer> map = Map.of(1, 2);
        assertThat(Codec.json(Object.class).encode(List.of(map, map, new Object[] {map})))
                .isNotEmpty();
        assertThat(Codec.json(Tagged.class).encode(new Tagged("Tagged")))
                .asString(UTF_8)
                .isEqualTo("{\"kind\":\"Tagged\",\"kind\":\"Tagged\"}");
    }

    @Test
    void readsALongValueWithManyEscapesBesideALoneSurrogate() {
        Map<String, String> value = Map.of("\uD83D", "\n\"".repeat(100_000));
        assertThat(roundTrip(Codec.json(Object.class), value)).isEqualTo(value);
    }

    @Test
    void theSettingsOfAnApplicationsMapperApply() throws Exception {
        ObjectMapper mapper = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);
        Object value = Map.of(1, List.of(Map.of("a", "é😀"), 2.5));
        assertThat(Codec.json(mapper, Object.class).encode(value)).isEqualTo(mapper.writeValueAsBytes(value));
    }

    @Test
    void aPatchCarriesEveryNameAndValueExactly() throws Exception {
        for (int i = 0; i < VALUES; i++) {
            String name = text();
            String value = text();
            PatchEncoder encoder = new PatchEncoder(JsonCodec.fieldEncoder(Codec.utf8()));
            ObjectMapper mapper = JsonCodec.DEFAULT_MAPPER;
            encoder.merge(mapper.writeValueAsString(Map.of("m", value)));
            encoder.unset(Patch.path("u", name));
            encoder.set(Patch.path("s"), Map.of(name, value));
            encoder.add(Patch.path("a", name), value);

            JsonNode sent = JsonCodec.treeCodec().decode(encoder.finish().json().getBytes(UTF_8), "");
            assertThat(sent.at("/merge/m").textValue()).isEqualTo(value);
            assertThat(sent.at("/unset/0").textValue()).isEqualTo(Patch.path("u", name));
            assertThat(sent.at("/merge/s").path(name).textValue()).isEqualTo(value);
            assertThat(sent.path("add").path(Patch.path("a", name)).path(0).textValue())
                    .isEqualTo(value);
        }
    }
}
