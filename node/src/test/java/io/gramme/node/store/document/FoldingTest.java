package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.ABSENT;
import static io.gramme.node.store.document.DocumentReplica.edit;
import static io.gramme.node.store.document.DocumentReplica.exchange;
import static io.gramme.node.store.document.DocumentReplica.idTag;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.document.DocumentEditor.Duplicate;
import io.gramme.node.store.document.DocumentEditor.Reason;
import org.junit.jupiter.api.Test;

class FoldingTest {
    private static final String INCREMENT = "{'inc':{'':1}}";

    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final DocumentReplica a = new DocumentReplica(0, clock);
    private final DocumentReplica b = new DocumentReplica(1, clock);

    private void addShares(int count) {
        for (int i = 0; i < count; i++) {
            a.restart().patch(INCREMENT);
        }
        exchange(a, b);
    }

    private void foldBoth() {
        exchange(a, b);
        a.fold();
        b.fold();
    }

    @Test
    void startsAt32SharesBeyondTheUsualFour() {
        addShares(35);
        assertThat(Folding.fold(a.record(), clock.millis)).isNull();

        addShares(1);
        assertThat(Folding.fold(a.record(), clock.millis)).isNotNull();
    }

    @Test
    void closesSharesInOneRoundAndCombinesThemInTheNext() {
        addShares(40);

        foldBoth();
        assertThat(a.countEntries(Share.class)).isEqualTo(40);
        foldBoth();

        assertThat(a.countEntries(Share.class)).isEqualTo(1);
        assertThat(a.record()).isEqualTo(b.record());
        assertThat(a.get()).isEqualTo("40");
        assertThat(Folding.fold(a.record(), clock.millis)).isNull();
    }

    @Test
    void closingSharesChangesTheVersionSoThatRepairSpreadsIt() {
        addShares(2);
        SipHash key = SipHash.withKey(1, 2);

        a.fold();

        assertThat(a.record().hasSameVersions(b.record())).isFalse();
        assertThat(a.record().versionHash(key)).isNotEqualTo(b.record().versionHash(key));
        assertThat(b.receive(a).record()).isEqualTo(a.record());
    }

    @Test
    void anOwnerThatMissedTheRoundMayContinueItsShare() {
        addShares(3);

        b.fold();
        a.patch(INCREMENT);
        foldBoth();
        b.fold();
        a.patch(INCREMENT);

        assertThat(a.receive(b).get()).isEqualTo("5");
    }

    @Test
    void aRemovalAtAnOwnerThatMissedTheRoundRemovesTheCombinedShare() {
        addShares(3);
        foldBoth();

        a.fold();
        b.delete();

        assertThat(a.receive(b).get()).isEqualTo(ABSENT);
    }

    @Test
    void aDelayedCopyFromBeforeTheRoundsRestoresNoShare() {
        addShares(3);
        KeyRecord delayed = a.record();
        foldBoth();
        foldBoth();
        a.trim();
        KeyRecord folded = a.record();

        a.receive(delayed);

        assertThat(a.record().siblings()).isEqualTo(folded.siblings());
        assertThat(folded.context().vector().size()).isEqualTo(1);
    }

    @Test
    void aResetIsSubtractedBeforeItIsDropped() {
        b.receive(a.patch("{'inc':{'':5}}")).delete();
        a.patch("{'inc':{'':3}}");

        foldBoth();

        assertThat(a.countEntries(Reset.class)).isZero();
        assertThat(a.patch(INCREMENT).get()).isEqualTo("4");
    }

    @Test
    void aDoubledPatchKeepsOneReceiptOnceItsSharesAreClosed() {
        a.patch(INCREMENT, idTag(1));
        b.patch(INCREMENT, idTag(1));

        foldBoth();
        assertThat(a.countEntries(PatchReceipt.class)).isEqualTo(2);
        foldBoth();

        assertThat(a.countEntries(PatchReceipt.class)).isEqualTo(1);
        assertThat(a.tryPatch(INCREMENT, idTag(1))).isInstanceOf(Duplicate.class);
        assertThat(a.get()).isEqualTo("1");
    }

    @Test
    void dropsOldReceiptsExceptTheNewest() {
        for (int i = 0; i < 40; i++) {
            a.patch(INCREMENT, idTag(i));
        }

        assertThat(Folding.fold(a.record(), clock.millis + 89_999)).isNull();
        clock.millis += 90_000;

        assertThat(Folding.fold(a.record(), clock.millis)).isNotNull();
        assertThat(a.fold().countEntries(PatchReceipt.class)).isEqualTo(1);
    }

    @Test
    void aContextThatSawOnlySomeOfTheCombinedSharesCannotRemoveThem() {
        b.patch(INCREMENT);
        clock.millis++;
        CausalContext readContext = a.patch(INCREMENT).record().context();
        foldBoth();
        foldBoth();

        assertThat(a.assertRefused(edit(Patch.DELETE, readContext, null)).reason())
                .isEqualTo(Reason.CONFLICT);
        a.apply(edit(Patch.DELETE, a.record().context(), null));
        assertThat(a.get()).isEqualTo(ABSENT);
    }

    @Test
    void dropsTheHiddenCopyOfADeletedPutSoThatTheKeyCanBePurged() {
        Patch put = DocumentReplica.parse(Patch.Format.REPLACEMENT, "{'title':'Hi'}");
        a.apply(edit(put, null, idTag(1)));
        b.apply(edit(put, null, idTag(1)));
        assertThat(Folding.fold(KeyRecord.merge(a.record(), b.record()), clock.millis))
                .isNull();

        KeyRecord deleted = a.delete().receive(b).record();
        assertThat(a.get()).isEqualTo(ABSENT);
        assertThat(deleted.hasOnlyTombstones()).isFalse();
        assertThat(Folding.fold(deleted, clock.millis)).isNotNull();
        assertThat(a.fold().receive(b).record().hasOnlyTombstones()).isTrue();
        assertThat(Folding.fold(a.record(), clock.millis)).isNull();
    }
}
