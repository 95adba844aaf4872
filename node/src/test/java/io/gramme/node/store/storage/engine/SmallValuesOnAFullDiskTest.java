package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.WriteKind;
import io.gramme.ring.Key;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A tombstone is nearly as large as a small value, and the index of such values nearly as large as their log. */
@Tag("slow")
class SmallValuesOnAFullDiskTest {
    private static final int DISK_BYTES = 100 << 20;

    private final SimFiles files = SimFiles.empty();
    private EngineFixture fixture;

    /** Waits while the store is overloaded, and returns whether it has accepted the write. */
    private boolean write(int number, WriteKind kind, int flags, int bytes) {
        Key key = EngineFixture.key(String.format("user-%012d", number));
        Storage storage = fixture.storage(key);
        if (number % 200 == 0) {
            fixture.loops.advance(20);
        }
        Storage.ReserveOutcome outcome = storage.reserve(kind, bytes);
        for (int i = 0; i < 100 && outcome.equals(new Storage.Refused(Storage.RefusalReason.OVERLOADED)); i++) {
            fixture.loops.advance(1_000);
            outcome = storage.reserve(kind, bytes);
        }
        if (outcome instanceof Storage.Reserved reserved) {
            Storage.Entry entry = new Storage.Entry(new Header(number + bytes, flags, number, 0), new byte[bytes]);
            storage.write(reserved.reservation(), KeySpace.LIVE, key, entry, durability -> {});
        }
        return outcome instanceof Storage.Reserved;
    }

    @Test
    void deletesLeaveTheSpaceThatCompactionNeeds() {
        files.setCapacity(DISK_BYTES);
        EngineSettings small = EngineFixture.settings(1);
        fixture = new EngineFixture(
                files,
                1,
                EngineSettings.of(small.partitions(), small.treeKey(), 1).scaledToVolume(DISK_BYTES));
        int count = 0;
        while (write(count, WriteKind.ORDINARY, 0, 140)) {
            count++;
        }
        assertThat(count).isGreaterThan(300_000);

        for (int number = 0; number < count; number += 7) {
            assertThat(write(number, WriteKind.RELIEF, Header.TOMBSTONE, 70))
                    .as("delete %d of %d", number, count)
                    .isTrue();
        }
    }
}
