package io.gramme.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gramme.client.SortKeys.Pair;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class SortKeysTest {
    private static final List<Long> EDGE_LONGS =
            List.of(Long.MIN_VALUE, Long.MIN_VALUE + 1, -1L, 0L, 9L, 10L, Long.MAX_VALUE);
    private static final List<Double> EDGE_DOUBLES = List.of(
            Double.NEGATIVE_INFINITY,
            -Double.MIN_VALUE,
            -0.0,
            0.0,
            Double.MIN_VALUE,
            Double.POSITIVE_INFINITY,
            Double.NaN);
    private static final List<Instant> EDGE_INSTANTS = List.of(
            Instant.parse("0000-01-01T00:00:00Z"),
            Instant.EPOCH.minusNanos(1),
            Instant.EPOCH,
            Instant.EPOCH.plusMillis(1),
            Instant.parse("9999-12-31T23:59:59.999999999Z"));

    private static <T> T edgeOrElse(SplittableRandom random, List<T> edges, T other) {
        return random.nextBoolean() ? edges.get(random.nextInt(edges.size())) : other;
    }

    private static long randomLong(SplittableRandom random) {
        return edgeOrElse(random, EDGE_LONGS, random.nextLong() >> random.nextInt(64));
    }

    private static Instant randomInstant(SplittableRandom random) {
        long epochSecond = random.nextLong(-60_000_000_000L, 250_000_000_000L) >> random.nextInt(40);
        return edgeOrElse(random, EDGE_INSTANTS, Instant.ofEpochSecond(epochSecond, random.nextInt(1_000_000_000)));
    }

    /** Short text of the characters that separate and escape the parts of a pair. */
    private static String randomText(SplittableRandom random) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(4), 0, 6).forEach(i -> text.append("\0\1\2_aé".charAt(i)));
        return text.toString();
    }

    private static <A extends Comparable<A>, B> Comparator<Pair<A, B>> byParts(Comparator<B> secondOrder) {
        return Comparator.<Pair<A, B>, A>comparing(Pair::first).thenComparing(Pair::second, secondOrder);
    }

    private static <T> void assertOrdered(
            Codec<T> codec, Comparator<T> order, Function<SplittableRandom, T> generator) {
        for (int seed = 0; seed < 5_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            T a = generator.apply(random);
            T b = generator.apply(random);
            assertThat(Integer.signum(Arrays.compareUnsigned(codec.encode(a), codec.encode(b))))
                    .as("seed %d: %s and %s", seed, a, b)
                    .isEqualTo(Integer.signum(order.compare(a, b)));
            assertThat(codec.decode(codec.encode(a), "")).as("seed %d", seed).isEqualTo(a);
        }
    }

    @Test
    void numbersAndInstantsKeepTheirOrder() {
        assertOrdered(SortKeys.longs(), Long::compare, SortKeysTest::randomLong);
        assertOrdered(
                SortKeys.doubles(),
                Double::compare,
                r -> edgeOrElse(r, EDGE_DOUBLES, Double.longBitsToDouble(r.nextLong())));
        assertOrdered(SortKeys.instants(), Instant::compareTo, SortKeysTest::randomInstant);
    }

    @Test
    void pairsAreOrderedByTheirFirstPartAndThenTheirSecond() {
        assertOrdered(
                SortKeys.pair(SortKeys.instants(), Codec.utf8()),
                byParts(String::compareTo),
                r -> new Pair<>(randomInstant(r), randomText(r)));
        assertOrdered(
                SortKeys.pair(Codec.utf8(), Codec.utf8()),
                byParts(String::compareTo),
                r -> new Pair<>(randomText(r), randomText(r)));
        assertOrdered(
                SortKeys.pair(Codec.utf8(), SortKeys.pair(SortKeys.longs(), Codec.utf8())),
                byParts(SortKeysTest.<Long, String>byParts(String::compareTo)),
                r -> new Pair<>(randomText(r), new Pair<>(randomLong(r), randomText(r))));
    }

    @Test
    void aLeadingPartIsAPrefixAndABoundOfExactlyItsPairs() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            String bound = randomText(random);
            Pair<String, String> pair = new Pair<>(randomText(random), randomText(random));
            byte[] leading = SortKeys.leading(Codec.utf8()).encode(bound);
            byte[] encodedPair = SortKeys.pair(Codec.utf8(), Codec.utf8()).encode(pair);
            assertThat(new String(encodedPair, UTF_8).startsWith(new String(leading, UTF_8)))
                    .isEqualTo(pair.first().equals(bound));
            assertThat(Arrays.compareUnsigned(encodedPair, leading) >= 0)
                    .isEqualTo(pair.first().compareTo(bound) >= 0);
        }
    }

    /** Stored collections depend on these encodings. */
    @Test
    void encodingsAreStable() {
        Instant instant = Instant.parse("2026-03-01T10:00:00Z");
        assertThat(SortKeys.longs().encode(42L)).asString(UTF_8).isEqualTo("0000000000000000042");
        assertThat(SortKeys.longs().encode(-1L)).asString(UTF_8).isEqualTo("-9223372036854775807");
        assertThat(SortKeys.doubles().encode(1.0)).asString(UTF_8).isEqualTo("bff0000000000000");
        assertThat(SortKeys.pair(SortKeys.instants(), Codec.utf8()).encode(new Pair<>(instant, "order-17")))
                .asString(UTF_8)
                .isEqualTo("2026-03-01T10:00:00.000000000Z_order-17");
        assertThat(SortKeys.pair(Codec.utf8(), Codec.utf8()).encode(new Pair<>("a\0", "b")))
                .containsExactly('a', 0, 2, 0, 1, 'b');
    }

    @Test
    void rejectsInstantsThatWouldSortWronglyAndSortKeysOfOtherCodecs() {
        for (Instant outOfRange : List.of(
                Instant.MIN,
                Instant.MAX,
                EDGE_INSTANTS.get(0).minusNanos(1),
                EDGE_INSTANTS.get(4).plusNanos(1))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SortKeys.instants().encode(outOfRange))
                    .withMessageContaining("outside the years 0 to 9999");
        }
        for (Codec<?> codec : List.of(
                SortKeys.longs(), SortKeys.doubles(), SortKeys.instants(), SortKeys.pair(Codec.utf8(), Codec.utf8()))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> codec.decode("42".getBytes(UTF_8), ""))
                    .withMessageContaining("the sort key '42' was not written by SortKeys.");
        }
    }

    @Test
    void afterExcludesExactlyThePairsUpToItsFirstPart() {
        SplittableRandom random = new SplittableRandom(2);
        for (int i = 0; i < 2_000; i++) {
            String bound = randomText(random);
            Pair<String, String> pair =
                    new Pair<>(random.nextBoolean() ? bound : randomText(random), randomText(random));
            byte[] encodedPair = SortKeys.pair(Codec.utf8(), Codec.utf8()).encode(pair);
            assertThat(includes(Range.all().after(bound, SortKeys.leading(Codec.utf8())), encodedPair))
                    .isEqualTo(pair.first().compareTo(bound) > 0);
        }
        for (Codec<Long> codec : List.of(SortKeys.longs(), SortKeys.leading(SortKeys.longs()))) {
            for (long first = 6; first <= 8; first++) {
                byte[] encodedPair =
                        SortKeys.pair(SortKeys.longs(), Codec.utf8()).encode(new Pair<>(first, "~"));
                assertThat(includes(Range.all().after(7L, codec), encodedPair)).isEqualTo(first > 7);
            }
            assertThat(Range.all().after(7L, codec).to(7L, codec))
                    .isEqualTo(Range.all().from(7L, codec).to(7L, codec));
        }
    }

    private static boolean includes(Range range, byte[] sortKey) {
        String from = URLDecoder.decode(range.selectionQuery().substring("from=".length()), ISO_8859_1);
        return Arrays.compareUnsigned(sortKey, from.getBytes(ISO_8859_1)) >= 0;
    }
}
