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
    private static final List<Long> LONGS =
            List.of(Long.MIN_VALUE, Long.MIN_VALUE + 1, -1L, 0L, 9L, 10L, Long.MAX_VALUE);
    private static final List<Double> DOUBLES = List.of(
            Double.NEGATIVE_INFINITY,
            -Double.MIN_VALUE,
            -0.0,
            0.0,
            Double.MIN_VALUE,
            Double.POSITIVE_INFINITY,
            Double.NaN);
    private static final List<Instant> INSTANTS = List.of(
            Instant.parse("0000-01-01T00:00:00Z"),
            Instant.EPOCH.minusNanos(1),
            Instant.EPOCH,
            Instant.EPOCH.plusMillis(1),
            Instant.parse("9999-12-31T23:59:59.999999999Z"));

    private static <T> T pick(SplittableRandom random, List<T> edges, T other) {
        return random.nextBoolean() ? edges.get(random.nextInt(edges.size())) : other;
    }

    private static long aLong(SplittableRandom random) {
        return pick(random, LONGS, random.nextLong() >> random.nextInt(64));
    }

    private static Instant anInstant(SplittableRandom random) {
        long second = random.nextLong(-60_000_000_000L, 250_000_000_000L) >> random.nextInt(40);
        return pick(random, INSTANTS, Instant.ofEpochSecond(second, random.nextInt(1_000_000_000)));
    }

    /** Short text of the characters that separate and escape the parts of a pair. */
    private static String aText(SplittableRandom random) {
        StringBuilder text = new StringBuilder();
        random.ints(random.nextInt(4), 0, 6).forEach(i -> text.append("\0\1\2_aé".charAt(i)));
        return text.toString();
    }

    private static <A extends Comparable<A>, B> Comparator<Pair<A, B>> byParts(Comparator<B> second) {
        return Comparator.<Pair<A, B>, A>comparing(Pair::first).thenComparing(Pair::second, second);
    }

    private static <T> void assertOrdered(Codec<T> codec, Comparator<T> order, Function<SplittableRandom, T> values) {
        for (int seed = 0; seed < 5_000; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            T a = values.apply(random);
            T b = values.apply(random);
            assertThat(Integer.signum(Arrays.compareUnsigned(codec.encode(a), codec.encode(b))))
                    .as("seed %d: %s and %s", seed, a, b)
                    .isEqualTo(Integer.signum(order.compare(a, b)));
            assertThat(codec.decode(codec.encode(a), "")).as("seed %d", seed).isEqualTo(a);
        }
    }

    @Test
    void numbersAndInstantsKeepTheirOrder() {
        assertOrdered(SortKeys.longs(), Long::compare, SortKeysTest::aLong);
        assertOrdered(
                SortKeys.doubles(), Double::compare, r -> pick(r, DOUBLES, Double.longBitsToDouble(r.nextLong())));
        assertOrdered(SortKeys.instants(), Instant::compareTo, SortKeysTest::anInstant);
    }

    @Test
    void pairsAreOrderedByTheirFirstPartAndThenTheirSecond() {
        assertOrdered(
                SortKeys.pair(SortKeys.instants(), Codec.utf8()),
                byParts(String::compareTo),
                r -> new Pair<>(anInstant(r), aText(r)));
        assertOrdered(
                SortKeys.pair(Codec.utf8(), Codec.utf8()),
                byParts(String::compareTo),
                r -> new Pair<>(aText(r), aText(r)));
        assertOrdered(
                SortKeys.pair(Codec.utf8(), SortKeys.pair(SortKeys.longs(), Codec.utf8())),
                byParts(SortKeysTest.<Long, String>byParts(String::compareTo)),
                r -> new Pair<>(aText(r), new Pair<>(aLong(r), aText(r))));
    }

    @Test
    void aLeadingPartIsAPrefixAndABoundOfExactlyItsPairs() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            String bound = aText(random);
            Pair<String, String> pair = new Pair<>(aText(random), aText(random));
            byte[] leading = SortKeys.leading(Codec.utf8()).encode(bound);
            byte[] whole = SortKeys.pair(Codec.utf8(), Codec.utf8()).encode(pair);
            assertThat(new String(whole, UTF_8).startsWith(new String(leading, UTF_8)))
                    .isEqualTo(pair.first().equals(bound));
            assertThat(Arrays.compareUnsigned(whole, leading) >= 0)
                    .isEqualTo(pair.first().compareTo(bound) >= 0);
        }
    }

    /** Stored collections depend on these encodings. */
    @Test
    void encodingsAreStable() {
        Instant ten = Instant.parse("2026-03-01T10:00:00Z");
        assertThat(SortKeys.longs().encode(42L)).asString(UTF_8).isEqualTo("0000000000000000042");
        assertThat(SortKeys.longs().encode(-1L)).asString(UTF_8).isEqualTo("-9223372036854775807");
        assertThat(SortKeys.doubles().encode(1.0)).asString(UTF_8).isEqualTo("bff0000000000000");
        assertThat(SortKeys.pair(SortKeys.instants(), Codec.utf8()).encode(new Pair<>(ten, "order-17")))
                .asString(UTF_8)
                .isEqualTo("2026-03-01T10:00:00.000000000Z_order-17");
        assertThat(SortKeys.pair(Codec.utf8(), Codec.utf8()).encode(new Pair<>("a\0", "b")))
                .containsExactly('a', 0, 2, 0, 1, 'b');
    }

    @Test
    void rejectsInstantsThatWouldSortWronglyAndSortKeysOfOtherCodecs() {
        for (Instant outside : List.of(
                Instant.MIN,
                Instant.MAX,
                INSTANTS.get(0).minusNanos(1),
                INSTANTS.get(4).plusNanos(1))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> SortKeys.instants().encode(outside))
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
            String bound = aText(random);
            Pair<String, String> pair = new Pair<>(random.nextBoolean() ? bound : aText(random), aText(random));
            byte[] whole = SortKeys.pair(Codec.utf8(), Codec.utf8()).encode(pair);
            assertThat(admits(Range.all().after(bound, SortKeys.leading(Codec.utf8())), whole))
                    .isEqualTo(pair.first().compareTo(bound) > 0);
        }
        for (Codec<Long> codec : List.of(SortKeys.longs(), SortKeys.leading(SortKeys.longs()))) {
            for (long first = 6; first <= 8; first++) {
                byte[] whole = SortKeys.pair(SortKeys.longs(), Codec.utf8()).encode(new Pair<>(first, "~"));
                assertThat(admits(Range.all().after(7L, codec), whole)).isEqualTo(first > 7);
            }
            assertThat(Range.all().after(7L, codec).to(7L, codec))
                    .isEqualTo(Range.all().from(7L, codec).to(7L, codec));
        }
    }

    private static boolean admits(Range range, byte[] sort) {
        String from = URLDecoder.decode(range.selection().substring("from=".length()), ISO_8859_1);
        return Arrays.compareUnsigned(sort, from.getBytes(ISO_8859_1)) >= 0;
    }
}
