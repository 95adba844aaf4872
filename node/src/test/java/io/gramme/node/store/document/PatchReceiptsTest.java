package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.edit;
import static io.gramme.node.store.document.DocumentReplica.exchange;
import static io.gramme.node.store.document.DocumentReplica.idTag;
import static io.gramme.node.store.document.DocumentReplica.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.document.DocumentEditor.Duplicate;
import io.gramme.node.store.document.DocumentEditor.Reason;
import io.gramme.node.store.document.Patch.Format;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Retries of patches, and the release, ageing and eviction of their receipts. */
class PatchReceiptsTest {
    private static final String INCREMENT = "{'inc':{'/n':1}}";
    private static final Patch INCREMENT_PATCH = parse(Format.OPERATIONS, INCREMENT);

    private final DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
    private final DocumentReplica a = new DocumentReplica(0, clock);
    private final DocumentReplica b = new DocumentReplica(1, clock);
    private final DocumentReplica c = new DocumentReplica(2, clock);

    private static PatchTag sequence(long sender, long number) {
        return new PatchTag(sender, number, 0);
    }

    /** Commits increments with consecutive ids together, and returns the editor. */
    private DocumentEditor commit(KeyRecord base, int firstId, int count) {
        DocumentEditor editor = new DocumentEditor(base, 7, clock.millis, true);
        for (int i = 0; i < count; i++) {
            editor.apply(edit(INCREMENT_PATCH, null, idTag(firstId + i)), editor.timestampFloor() + 1);
        }
        return editor;
    }

    @Test
    void anOwnerThatHasTheReceiptRecognisesARetry() {
        b.receive(a.patch(INCREMENT, idTag(1)).mergePatch("{'n':100}"));

        assertThat(b.tryPatch(INCREMENT, idTag(1))).isInstanceOf(Duplicate.class);
        assertThat(b.record()).isEqualTo(a.record());
    }

    @Test
    void aDifferentPatchWithTheSameIdIsANewPatch() {
        a.patch(INCREMENT, new PatchTag(1, 0, 1)).patch("{'inc':{'/n':5}}", new PatchTag(1, 0, 2));

        assertThat(a.get()).isEqualTo("{'n':6}");
    }

    @Test
    void aPatchThatThreeOwnersAppliedCountsOnce() {
        for (DocumentReplica owner : new DocumentReplica[] {a, b, c}) {
            owner.patch("{'inc':{'/n':100,'/m':-1}}", idTag(1)).patch(INCREMENT);
        }

        assertThat(a.receive(b).get()).isEqualTo("{'m':-1,'n':102}");
        assertThat(a.receive(c).get()).isEqualTo("{'m':-1,'n':103}");
    }

    @Test
    void aRemovalFromOneCopyOfAPatchPersists() {
        String patch = "{'merge':{'gone':1,'kept':1},'add':{'/s':['gone','kept']},'inc':{'/n':100}}";
        c.receive(a.patch(patch, idTag(1))).patch("{'merge':{'gone':null,'n':null},'remove':{'/s':['gone']}}");
        b.patch(INCREMENT).patch(patch, idTag(1));

        exchange(a, b, c);

        assertThat(a.get()).isEqualTo("{'kept':1,'n':1,'s':['kept']}");
    }

    @Test
    void twoDoubledPatchesThatOverwroteEachOtherKeepTheirFieldAndElement() {
        String first = "{'merge':{'t':1},'add':{'/s':['e']}}";
        String second = "{'merge':{'t':2},'add':{'/s':['e']}}";
        c.receive(a.patch(first, idTag(1))).patch(second, idTag(2));
        clock.millis += 1_000;
        b.patch(second, idTag(2)).patch(first, idTag(1));

        assertThat(c.receive(b).get()).isEqualTo("{'s':['e'],'t':2}");
    }

    @Test
    void aFieldIsKeptIfAPatchCameBetweenTwoDoubledPatchesThatOverwroteEachOther() {
        String first = "{'merge':{'t':1}}";
        String second = "{'merge':{'t':2}}";
        a.patch(first, idTag(1)).patch(second, idTag(2));
        b.patch(second, idTag(2)).mergePatch("{'t':3}");
        c.receive(a).receive(b).mergePatch("{'other':0}");
        b.patch(first, idTag(1));

        assertThat(c.receive(b).get()).isIn("{'other':0,'t':1}", "{'other':0,'t':2}");
    }

    @Test
    void aFieldThatTwoDoubledPatchesSetStaysRemoved() {
        String first = "{'merge':{'kept':0,'t':1}}";
        String second = "{'merge':{'t':2}}";
        a.patch(first, idTag(1)).patch(second, idTag(2)).mergePatch("{'t':null}");
        b.patch(first, idTag(1));
        c.patch(second, idTag(2));

        assertThat(a.receive(b).receive(c).get()).isEqualTo("{'kept':0}");
    }

    @Test
    void aLateRetryDoesNotOverwriteALaterWrite() {
        a.patch("{'merge':{'t':'first'}}", idTag(1)).mergePatch("{'t':'second'}");
        clock.millis += 1_000;
        b.patch("{'merge':{'t':'first'}}", idTag(1));

        assertThat(a.receive(b).get()).isEqualTo("{'t':'second'}");
    }

    @Test
    void aPatchReleasesOnlyTheEarlierReceiptsOfItsOwnSender() {
        a.patch(INCREMENT, sequence(2, 1)).patch(INCREMENT, idTag(3));
        for (int number = 1; number <= 100; number++) {
            a.patch(INCREMENT, sequence(1, number));
        }

        assertThat(a.countEntries(PatchReceipt.class)).isEqualTo(3);
        assertThat(a.tryPatch(INCREMENT, sequence(1, 100))).isInstanceOf(Duplicate.class);
        assertThat(a.tryPatch(INCREMENT, sequence(2, 1))).isInstanceOf(Duplicate.class);
        assertThat(a.tryPatch(INCREMENT, idTag(3))).isInstanceOf(Duplicate.class);
    }

    @Test
    void aNumberBelowTheSendersReceiptIsAConflict() {
        a.patch(INCREMENT, sequence(1, 1)).patch(INCREMENT, sequence(1, 2));

        assertThat(a.assertRefused(edit(INCREMENT_PATCH, null, sequence(1, 1))).reason())
                .isEqualTo(Reason.OLD_SEQUENCE);
    }

    @Test
    void aSenderCannotReleaseTheReceiptsOfADoubledPatch() {
        a.patch(INCREMENT, sequence(1, 1)).receive(b.patch(INCREMENT, sequence(1, 1)));

        assertThat(a.patch(INCREMENT, sequence(1, 2)).get()).isEqualTo("{'n':2}");
    }

    @Test
    void aReadOfAllOwnersIsDueWhenSixteenReceiptsAreNinetySecondsOld() {
        for (int i = 0; i < 15; i++) {
            a.patch(INCREMENT, idTag(i));
        }
        clock.millis += 1_000;
        a.patch(INCREMENT, idTag(15));

        assertThat(PatchReceipts.needsCleanup(a.record(), clock.millis + 89_999))
                .isFalse();
        assertThat(PatchReceipts.needsCleanup(a.record(), clock.millis + 90_000))
                .isTrue();
    }

    @Test
    void dropsOldReceiptsOnlyAfterAReadOfAllOwnersUnlessThePatchIsDoubled() {
        a.patch(INCREMENT, idTag(1)).patch(INCREMENT, idTag(2)).receive(b.patch(INCREMENT, idTag(2)));
        clock.millis++;
        a.patch(INCREMENT, idTag(3));
        clock.millis += 89_999;

        assertThat(a.patch(INCREMENT).countEntries(PatchReceipt.class)).isEqualTo(5);
        a.apply(edit(INCREMENT_PATCH, null, null), true);

        assertThat(a.countEntries(PatchReceipt.class)).isEqualTo(4);
        assertThat(a.tryPatch(INCREMENT, idTag(3))).isInstanceOf(Duplicate.class);
        assertThat(a.get()).isEqualTo("{'n':5}");
    }

    @Test
    void theOldestReceiptIsEvictedAndCountedBeyond1024() {
        DocumentEditor full = commit(a.record(), 0, 1_024);
        KeyRecord recordAtLimit = full.buildRecord();
        DocumentEditor overLimit = commit(recordAtLimit, 1_024, 1);
        DocumentEditor afterEviction = commit(overLimit.buildRecord(), 0, 0);

        assertThat(full.evictedReceiptCount()).isZero();
        assertThat(commit(recordAtLimit, 0, 0).containsPatch(idTag(0), Patch.DELETE))
                .isTrue();
        assertThat(overLimit.evictedReceiptCount()).isEqualTo(1);
        assertThat(afterEviction.containsPatch(idTag(0), Patch.DELETE)).isFalse();
        assertThat(afterEviction.containsPatch(idTag(1), Patch.DELETE)).isTrue();
    }

    @Test
    void aDoubledPatchStillCountsOnceAfterNewerReceiptsWereEvicted() {
        a.patch("{'inc':{'/n':10000}}", idTag(-1)).receive(b.patch("{'inc':{'/n':10000}}", idTag(-1)));

        DocumentEditor editor = commit(a.record(), 0, 1_100);

        assertThat(DocumentReplica.view(editor.buildRecord(), clock.millis)).isEqualTo("{'n':11100}");
        assertThat(editor.evictedReceiptCount()).isEqualTo(76);
    }

    @Test
    void receiptsOfLargePatchesAreBoundedInBytes() {
        String name = "x".repeat(500);
        Patch large = parse(
                Format.OPERATIONS,
                IntStream.range(0, 200)
                        .mapToObj(i -> "'/" + name + i + "':1")
                        .collect(Collectors.joining(",", "{'inc':{", "}}")));

        for (int i = 0; i < 30; i++) {
            a.apply(edit(large, null, idTag(i)));
        }

        assertThat(a.evictedReceipts).isPositive();
        assertThat(RecordCodec.encode(a.record()).length).isLessThan(2 << 20);
        assertThat(a.apply(edit(large, null, idTag(29)))).isInstanceOf(Duplicate.class);
    }
}
