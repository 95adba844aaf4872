package io.gramme.node.store.document;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntryCountsTest {
    private static KeyRecord incremented(long actor, long millis, PatchTag tag) throws InvalidPatchException {
        Patch patch = Patch.parse(Patch.Format.OPERATIONS, ValueBytes.of("{\"inc\":{\"\":1}}"));
        DocumentEditor editor = new DocumentEditor(KeyRecord.empty(SiblingsMode.KEEP), actor, millis, true);
        editor.apply(new DocumentEditor.Edit(patch, null, tag, 0, 1_000), HybridClock.of(millis));
        return editor.buildRecord();
    }

    @Test
    void countsAPatchThatSeveralOwnersAppliedAsOneDoubledPatch() throws InvalidPatchException {
        PatchTag retried = new PatchTag(1, 1, 1);
        KeyRecord merged = Stream.of(
                        incremented(1, 3_000, retried), incremented(2, 2_000, retried), incremented(3, 4_000, retried))
                .reduce(incremented(4, 5_000, new PatchTag(2, 1, 1)), KeyRecord::merge);
        assertThat(EntryCounts.of(merged)).isEqualTo(new EntryCounts(0, 0, 4, 0, 4, 1, 0, 2_000));
    }
}
