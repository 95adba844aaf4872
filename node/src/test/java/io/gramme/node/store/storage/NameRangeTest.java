package io.gramme.node.store.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares names and their ranges with the keys that they represent. */
class NameRangeTest {
    /** The bytes that the encoding itself uses, and both extremes. */
    private static final byte[] ALPHABET = {0, 0, 1, 8, 9, -1, -1};

    private final Random random = new Random(5);
    private final List<Key> keys =
            Stream.generate(this::randomKey).limit(1_500).distinct().toList();

    private byte[] bytes(int minLength, int maxLength) {
        byte[] bytes = new byte[minLength + random.nextInt(maxLength - minLength + 1)];
        // Mostly equal bytes, so that long keys are often prefixes of each other.
        Arrays.fill(bytes, ALPHABET[random.nextInt(ALPHABET.length)]);
        if (bytes.length > 0) {
            bytes[bytes.length - 1] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return bytes;
    }

    private Key randomKey() {
        Key key = Key.of(bytes(1, 1), random.nextBoolean() ? bytes(1, 2) : bytes(7, 17));
        return random.nextInt(4) == 0 ? key : key.item(bytes(1, 3));
    }

    private static boolean startsWith(byte[] bytes, byte[] prefix) {
        return bytes.length >= prefix.length && Arrays.equals(bytes, 0, prefix.length, prefix, 0, prefix.length);
    }

    @Test
    void theLayoutNeverChanges() {
        assertThat(HexFormat.of().formatHex(KeyNames.of(Key.of("b", "key")))).isEqualTo("0162006b6579");
        assertThat(HexFormat.of().formatHex(KeyNames.of(Key.of("b", "123456789").item("s"))))
                .isEqualTo("016201" + "313233343536373809" + "390000000000000001" + "73");
    }

    @Test
    void namesDecodeToTheirKeysAndSortLikeThem() {
        Comparator<byte[]> unsigned = Arrays::compareUnsigned;
        Comparator<Key> expected = Comparator.comparing(Key::bucket, unsigned)
                .thenComparing(Key::isItem)
                .thenComparing(Key::name, unsigned)
                .thenComparing(Key::sort, unsigned);
        assertThat(keys.stream()
                        .map(KeyNames::of)
                        .sorted(unsigned)
                        .map(new KeyNames.Decoder()::key)
                        .toList())
                .isEqualTo(keys.stream().sorted(expected).toList());
    }

    @Test
    void everyPositionFitsTheLimit() {
        for (int keyBytes = 1; keyBytes < Key.MAX_KEY_BYTES; keyBytes++) {
            Key item = Key.of(new byte[128], new byte[keyBytes]).item(new byte[Key.MAX_KEY_BYTES - keyBytes]);
            assertThat(IndexKey.after(KeyNames.of(item)).length).isLessThanOrEqualTo(KeyNames.MAX_BYTES);
        }
    }

    @Test
    void rangesContainExactlyTheSelectedKeys() {
        for (int round = 0; round < 150; round++) {
            Key sampleKey = keys.get(random.nextInt(keys.size()));
            byte[] prefix = Arrays.copyOf(sampleKey.name(), random.nextInt(sampleKey.name().length + 1));
            Predicate<Key> inBucket = key -> Arrays.equals(key.bucket(), sampleKey.bucket());
            Predicate<Key> matches = inBucket.and(key -> startsWith(key.name(), prefix));
            assertSelects(NameRange.ofKeys(sampleKey.bucket(), prefix), matches.and(key -> !key.isItem()));
            assertSelects(NameRange.ofItems(sampleKey.bucket(), prefix), matches.and(Key::isItem));

            byte[] sortPrefix = bytes(0, 1);
            byte[] from = bytes(0, 2);
            byte[] to = bytes(0, 2);
            assertSelects(
                    NameRange.ofCollection(Key.of(sampleKey.bucket(), sampleKey.name()), sortPrefix, from, to),
                    inBucket.and(key -> key.isItem()
                            && Arrays.equals(key.name(), sampleKey.name())
                            && startsWith(key.sort(), sortPrefix)
                            && Arrays.compareUnsigned(key.sort(), from) >= 0
                            && (to.length == 0 || Arrays.compareUnsigned(key.sort(), to) < 0)));
        }
    }

    private void assertSelects(NameRange forward, Predicate<Key> selected) {
        List<Key> inside =
                keys.stream().filter(key -> forward.contains(KeyNames.of(key))).toList();
        assertThat(inside).isEqualTo(keys.stream().filter(selected).toList());
        if (inside.isEmpty()) {
            return;
        }
        byte[] middle = KeyNames.of(inside.get(random.nextInt(inside.size())));
        for (NameRange range : List.of(forward, forward.reversed())) {
            NameRange after =
                    range.remainderAfter(range.restoreSharedPrefix(range.stripSharedPrefix(range.after(middle))));
            NameRange from =
                    range.remainderAfter(range.restoreSharedPrefix(range.stripSharedPrefix(range.before(middle))));
            for (Key key : inside) {
                byte[] name = KeyNames.of(key);
                assertThat(after.contains(name)).isEqualTo(range.compare(name, middle) > 0);
                assertThat(from.contains(name)).isEqualTo(range.compare(name, middle) >= 0);
            }
        }
    }
}
