package io.gramme.node.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.PurgeFixture;
import io.gramme.node.app.PurgeResidue;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every owner purges a dead record once the conditions for a purge hold, and not before. */
@Tag("full")
class PurgeSimTest {
    private static final Key KEY = Key.of("cart", "anna");

    @Test
    void aTombstoneIsPurgedOnEveryOwner() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(1);
        fixture.put(0, KEY, "v1");
        fixture.delete(1, KEY);
        fixture.run(Duration.ofSeconds(30));
        assertThat(fixture.storedRecord(2, KEY)).as("not yet a minute old").isNotNull();
        fixture.run(Duration.ofSeconds(90));
        assertThat(fixture.isPurged(KEY)).isTrue();
        assertThat(fixture.isInLedger(0, KEY)).isTrue();
        assertThat(fixture.get(0, KEY)).isEmpty();
    }

    @Test
    void aKeyWrittenAgainAfterItsPurgeSurvives() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(2);
        fixture.put(0, KEY, "v1");
        KeyRecord oldRecord = Objects.requireNonNull(fixture.storedRecord(0, KEY));
        fixture.delete(1, KEY);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.isPurged(KEY)).isTrue();
        fixture.put(2, KEY, "v2");
        fixture.run(Duration.ofSeconds(1));
        KeyRecord newRecord = Objects.requireNonNull(fixture.storedRecord(0, KEY));
        assertThat(newRecord.siblings()).hasSize(1);
        assertThat(newRecord.context().covers(oldRecord.context()))
                .as("it covers what was purged")
                .isTrue();
        fixture.deliverLate(1, 2, KEY, oldRecord);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        assertThat(fixture.get(1, KEY)).containsExactly("v2");
    }

    @Test
    void theLedgerEntryExpiresAndNothingRemains() throws Exception {
        PurgeFixture fixture = PurgeFixture.threeNodes(3, "repair.ledgerKeep", "2m");
        fixture.put(0, KEY, "v1");
        fixture.delete(1, KEY);
        fixture.run(Duration.ofSeconds(100));
        assertThat(fixture.isInLedger(1, KEY)).isTrue();
        fixture.run(PurgeFixture.PURGE_CYCLE);
        for (int node = 0; node < 3; node++) {
            assertThat(fixture.storedRecord(node, KEY)).isNull();
            assertThat(fixture.isInLedger(node, KEY)).isFalse();
        }
    }

    @Test
    void deletesLeaveNoKeyNoLedgerEntryNoLogAndNoIndex() throws Exception {
        List<PurgeResidue.DiskUsage> steps = new PurgeResidue(1_500, 1_000).run();
        PurgeResidue.DiskUsage afterDeletes = steps.get(2);
        PurgeResidue.DiskUsage afterLedgerExpiry = steps.get(4);
        assertThat(afterDeletes.liveKeys()).isEqualTo(3 * 1_500);
        assertThat(afterLedgerExpiry.liveKeys() + afterLedgerExpiry.ledgerEntries())
                .isZero();
        assertThat(afterDeletes.logBytes()).isGreaterThan(5L << 20);
        assertThat(afterLedgerExpiry.logBytes())
                .as("no more than the segments that are written to")
                .isLessThanOrEqualTo(3L << 20);
        assertThat(afterLedgerExpiry.indexEntries()).isLessThan(100);
    }
}
