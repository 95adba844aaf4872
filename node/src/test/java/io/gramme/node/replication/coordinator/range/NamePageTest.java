package io.gramme.node.replication.coordinator.range;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.replication.coordinator.range.NamePage.Entry;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The wire format of an owner's page of names. */
class NamePageTest {
    private static final Key ROOM = Key.of("chat", "room7");
    private static final byte[] NONE = {};
    private static final NameRange COLLECTION = NameRange.ofCollection(ROOM, NONE, NONE, NONE);
    private static final NameRange BUCKET = NameRange.ofItems(ROOM.bucket(), NONE);

    private static byte[] name(String sortKey) {
        return KeyNames.of(ROOM.item(sortKey));
    }

    private static Entry entry(byte[] name) {
        return new Entry(name, 1, 1, true, null);
    }

    private static NamePage sample() {
        return new NamePage(
                List.of(
                        new Entry(name("a"), -2, 300, true, new byte[] {7, 8}),
                        new Entry(name("bb"), 5, 9, false, null)),
                name("c"));
    }

    private static void assertRoundTrip(NamePage page, NameRange range) throws MalformedRecordException {
        assertThat(NamePage.decode(page.encode(range), range))
                .usingRecursiveComparison()
                .isEqualTo(page);
    }

    private static void assertRejected(NamePage page, NameRange range, String reason) {
        byte[] body = page.encode(range);
        assertThatThrownBy(() -> NamePage.decode(body, range))
                .isInstanceOf(MalformedRecordException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void matchesItsGoldenBytes() throws MalformedRecordException {
        assertThat(HexFormat.of().formatHex(sample().encode(COLLECTION)))
                .isEqualTo("0101" + "020563" + "02"
                        + "020561" + "fffffffffffffffe" + "ac02" + "03" + "020708"
                        + "03056262" + "0000000000000005" + "09" + "00");
        assertThat(NamePage.decode(new byte[] {1, 0}, COLLECTION)).isNull();
    }

    @Test
    void survivesARoundTrip() throws MalformedRecordException {
        assertRoundTrip(sample(), COLLECTION);
        assertRoundTrip(sample(), BUCKET);
        assertRoundTrip(new NamePage(List.of(), COLLECTION.end()), COLLECTION);
        assertRoundTrip(
                new NamePage(List.of(entry(name("b")), entry(name("a"))), COLLECTION.from()), COLLECTION.reversed());

        byte[] longest = KeyNames.of(Key.of("b".repeat(128), "k".repeat(1_017)).item("1234567"));
        NameRange range = NameRange.ofItems("b".repeat(128).getBytes(UTF_8), NONE);
        assertRoundTrip(new NamePage(List.of(entry(longest)), range.after(longest)), range);
    }

    @Test
    void rejectsAPageThatDoesNotFitItsRange() {
        NameRange subrange = NameRange.ofCollection(ROOM, NONE, "b".getBytes(UTF_8), "m".getBytes(UTF_8));
        assertRejected(new NamePage(List.of(), name("b")), subrange, "makes no progress");
        assertRejected(new NamePage(List.of(), name("m")), subrange.reversed(), "makes no progress");
        assertRejected(new NamePage(List.of(), name("n")), subrange, "ends beyond its range");
        assertRejected(new NamePage(List.of(entry(name("a"))), name("m")), subrange, "out of order");
        assertRejected(new NamePage(List.of(entry(name("d")), entry(name("c"))), name("m")), subrange, "out of order");
        assertRejected(new NamePage(List.of(entry(name("c")), entry(name("c"))), name("m")), subrange, "out of order");
    }

    @Test
    void rejectsANameThatBelongsToNoKey() {
        NamePage emptySortKey = new NamePage(List.of(entry(COLLECTION.from())), COLLECTION.end());

        assertRejected(emptySortKey, COLLECTION, "invalid name");
    }

    @Test
    void rejectsEveryTruncationAndTrailingBytes() {
        byte[] body = sample().encode(COLLECTION);
        for (int length = 0; length <= body.length + 1; length++) {
            byte[] resized = Arrays.copyOf(body, length);
            if (length != body.length) {
                assertThatThrownBy(() -> NamePage.decode(resized, COLLECTION))
                        .isInstanceOf(MalformedRecordException.class);
            }
        }
    }

    @Test
    void aDamagedPageIsRejectedOrNamesOnlyKeysOfItsRange() {
        byte[] body = sample().encode(BUCKET);
        Random random = new Random(180);
        int rejected = 0;
        for (int round = 0; round < 10_000; round++) {
            byte[] damaged = body.clone();
            for (int remaining = 1 + random.nextInt(3); remaining > 0; remaining--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            }
            try {
                for (Entry entry :
                        Objects.requireNonNull(NamePage.decode(damaged, BUCKET)).entries()) {
                    assertThat(KeyNames.key(entry.name()).bucket()).isEqualTo(ROOM.bucket());
                }
            } catch (MalformedRecordException expected) {
                rejected++;
            }
        }
        assertThat(rejected).isBetween(1_000, 9_000);
    }
}
