package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.DocumentEditor;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.node.store.storage.Header;
import org.junit.jupiter.api.Test;

class FoldThenTrimSimTest {
    private static final int ACTORS = Header.MAX_UNTRIMMED_ENTRIES + 10;
    private static final int FORMER_MEMBER = 9;

    private final DocumentFixture fixture = new DocumentFixture(3, "repair.purgeAfter", "1m");

    @Test
    void aFoldedRecordStillCoversTheSharesThatItHasCombined() throws InvalidPatchException {
        KeyRecord unfolded = counterWithOneSharePerActor();
        fixture.deliver(B, A, unfolded);
        fixture.deliver(A, B, unfolded);
        fixture.deliver(A, C, unfolded);

        fixture.runUntil("B has combined the shares", () -> fixture.countEntries(B, Share.class) == 1);

        // Otherwise, a merge with an owner that missed the round would count them again.
        assertThat(requireNonNull(fixture.localRecord(B)).context().covers(unfolded.context()))
                .isTrue();
        fixture.runUntil(
                "a later round has trimmed the vector",
                () -> requireNonNull(fixture.localRecord(B)).context().size() < ACTORS);
        assertThat(fixture.awaitConverged()).isEqualTo(String.valueOf(ACTORS));
    }

    private KeyRecord counterWithOneSharePerActor() throws InvalidPatchException {
        Patch increment = Patch.parse(Patch.Format.OPERATIONS, ValueBytes.of("{\"inc\":{\"\":1}}"));
        long nowMillis = fixture.node(A).clock.wallMillis();
        KeyRecord record = KeyRecord.empty(SiblingsMode.KEEP);
        for (int i = 1; i <= ACTORS; i++) {
            DocumentEditor editor = new DocumentEditor(record, Actor.of(FORMER_MEMBER, 0, i), nowMillis, true);
            editor.apply(new DocumentEditor.Edit(increment, null, null, 0, 1_000), HybridClock.of(nowMillis) + 2 * i);
            record = editor.buildRecord();
        }
        return record;
    }
}
