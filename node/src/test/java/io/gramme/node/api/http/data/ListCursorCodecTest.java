package io.gramme.node.api.http.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListPosition.Order;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.NameRange;
import io.gramme.ring.Key;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The encoding of cursors, which clients may keep across an upgrade. */
class ListCursorCodecTest {
    private static final byte[] EMPTY = {};
    private static final byte[] SECRET = bytes("the context key");

    private final ListCursorCodec cursors = new ListCursorCodec(List.of(SECRET));

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static Selection bucketSelection(String bucket, String prefix, boolean items) {
        return new Selection.OfBucket(bytes(bucket), bytes(prefix), items);
    }

    private void assertEncodes(Selection selection, ListPosition position, String cursor) {
        assertThat(cursors.encode(selection, position)).isEqualTo(cursor);
        assertThat(cursors.decode(selection, cursor)).usingRecursiveComparison().isEqualTo(position);
    }

    /** The expected cursors were made by the class in release 0.3.0. */
    @Test
    void aPositionByHashHasTheCursorOfEarlierReleases() {
        assertEncodes(
                bucketSelection("chat", "", false),
                ListPosition.atHash(0x0123456789abcdefL),
                "AQEjRWeJq83vGdtnh021Cns");
        assertEncodes(
                bucketSelection("b".repeat(128), "p".repeat(300), false),
                ListPosition.atHash(-1),
                "Af__________ljqhDNqZyvk");
    }

    @Test
    void theLongestCursorHasAtMost1700CharactersAndSurvivesARotationOfTheSecret() {
        Key longest = Key.of("b", "k".repeat(1_017)).item("1234567");
        NameRange range = NameRange.ofItems(longest.bucket(), EMPTY);
        ListPosition position =
                new ListPosition(Order.ITEMS, -1, range.stripSharedPrefix(range.after(KeyNames.of(longest))));

        String cursor = cursors.encode(bucketSelection("b", "", true), position);

        assertThat(cursor).hasSizeBetween(1_500, 1_700);
        assertThat(new ListCursorCodec(List.of(bytes("a newer key"), SECRET))
                        .decode(bucketSelection("b", "", true), cursor))
                .usingRecursiveComparison()
                .isEqualTo(position);
    }

    @Test
    void aCursorIsValidOnlyUnchangedAndForItsSelection() {
        Key collection = Key.of("chat", "room7");
        NameRange all = NameRange.ofCollection(collection, EMPTY, EMPTY, EMPTY);
        List<Selection> selections = List.of(
                bucketSelection("chat", "", false),
                bucketSelection("chat", "", true),
                bucketSelection("cha", "t", true),
                new Selection.OfCollection(collection, all),
                new Selection.OfCollection(collection, all.reversed()),
                new Selection.OfCollection(collection, NameRange.ofCollection(collection, EMPTY, bytes("a"), EMPTY)));
        for (Selection issuedFor : selections) {
            String cursor = cursors.encode(issuedFor, new ListPosition(Order.ITEMS, 0, bytes("name")));

            assertThat(selections)
                    .filteredOn(other -> cursors.decode(other, cursor) != null)
                    .containsExactly(issuedFor);
            for (int position = 0; position < cursor.length() - 1; position++) {
                String alteredPrefix = cursor.substring(0, position) + (cursor.charAt(position) == 'A' ? 'B' : 'A');
                assertThat(cursors.decode(issuedFor, alteredPrefix + cursor.substring(position + 1)))
                        .isNull();
                assertThat(cursors.decode(issuedFor, cursor.substring(0, position)))
                        .isNull();
            }
        }
    }
}
