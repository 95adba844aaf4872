package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.edit;
import static io.gramme.node.store.document.DocumentReplica.exchange;
import static io.gramme.node.store.document.DocumentReplica.id;
import static io.gramme.node.store.document.DocumentReplica.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.document.DocumentEditor.Obstacle;
import io.gramme.node.store.document.DocumentEditor.Repeated;
import io.gramme.node.store.document.Patch.Format;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Retries of patches, and the release, ageing and eviction of their receipts. */
class PatchReceiptsTest {
    private static final String INCREMENT = "{'inc':{'/n':1}}";
    private static final Patch PARSED = parse(Format.OPERATIONS, INCREMENT);

    private final DocumentReplica.Time time = new DocumentReplica.Time();
    private final DocumentReplica a = new DocumentReplica(0, time);
    private final DocumentReplica b = new DocumentReplica(1, time);
    private final DocumentReplica c = new DocumentReplica(2, time);

    private static PatchTag sequence(long sender, long number) {
        return new PatchTag(sender, number, 0);
    }

    /** Commits increments with consecutive ids together, and returns the editor. */
    private DocumentEditor commit(KeyRecord base, int firstId, int count) {
        DocumentEditor editor = new DocumentEditor(base, 7, time.millis, true);
        for (int i = 0; i < count; i++) {
            editor.apply(edit(PARSED, null, id(firstId + i)), editor.stampFloor() + 1);
        }
        return editor;
    }

    @Test
    void anOwnerThatHasTheReceiptRecognisesARetry() {
        b.receive(a.patch(INCREMENT, id(1)).merge("{'n':100}"));

        assertThat(b.attempt(INCREMENT, id(1))).isInstanceOf(Repeated.class);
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
            owner.patch("{'inc':{'/n':100,'/m':-1}}", id(1)).patch(INCREMENT);
        }

        assertThat(a.receive(b).get()).isEqualTo("{'m':-1,'n':102}");
        assertThat(a.receive(c).get()).isEqualTo("{'m':-1,'n':103}");
    }

    @Test
    void aRemovalFromOneCopyOfAPatchLasts() {
        String patch = "{'merge':{'gone':1,'kept':1},'add':{'/s':['gone','kept']},'inc':{'/n':100}}";
        c.receive(a.patch(patch, id(1))).patch("{'merge':{'gone':null,'n':null},'remove':{'/s':['gone']}}");
        b.patch(INCREMENT).patch(patch, id(1));

        exchange(a, b, c);

        assertThat(a.get()).isEqualTo("{'kept':1,'n':1,'s':['kept']}");
    }

    @Test
    void twoDoubledPatchesThatOverwroteEachOtherKeepTheirFieldAndElement() {
        String first = "{'merge':{'t':1},'add':{'/s':['e']}}";
        String second = "{'merge':{'t':2},'add':{'/s':['e']}}";
        c.receive(a.patch(first, id(1))).patch(second, id(2));
        time.millis += 1_000;
        b.patch(second, id(2)).patch(first, id(1));

        assertThat(c.receive(b).get()).isEqualTo("{'s':['e'],'t':2}");
    }

    @Test
    void aFieldIsKeptIfAPatchCameBetweenTwoDoubledPatchesThatOverwroteEachOther() {
        String first = "{'merge':{'t':1}}";
        String second = "{'merge':{'t':2}}";
        a.patch(first, id(1)).patch(second, id(2));
        b.patch(second, id(2)).merge("{'t':3}");
        c.receive(a).receive(b).merge("{'other':0}");
        b.patch(first, id(1));

        assertThat(c.receive(b).get()).isIn("{'other':0,'t':1}", "{'other':0,'t':2}");
    }

    @Test
    void aFieldThatTwoDoubledPatchesSetStaysRemoved() {
        String first = "{'merge':{'kept':0,'t':1}}";
        String second = "{'merge':{'t':2}}";
        a.patch(first, id(1)).patch(second, id(2)).merge("{'t':null}");
        b.patch(first, id(1));
        c.patch(second, id(2));

        assertThat(a.receive(b).receive(c).get()).isEqualTo("{'kept':0}");
    }

    @Test
    void aLateRetryDoesNotOverwriteALaterWrite() {
        a.patch("{'merge':{'t':'first'}}", id(1)).merge("{'t':'second'}");
        time.millis += 1_000;
        b.patch("{'merge':{'t':'first'}}", id(1));

        assertThat(a.receive(b).get()).isEqualTo("{'t':'second'}");
    }

    @Test
    void aPatchReleasesOnlyTheEarlierReceiptsOfItsOwnSender() {
        a.patch(INCREMENT, sequence(2, 1)).patch(INCREMENT, id(3));
        for (int number = 1; number <= 100; number++) {
            a.patch(INCREMENT, sequence(1, number));
        }

        assertThat(a.count(PatchReceipt.class)).isEqualTo(3);
        assertThat(a.attempt(INCREMENT, sequence(1, 100))).isInstanceOf(Repeated.class);
        assertThat(a.attempt(INCREMENT, sequence(2, 1))).isInstanceOf(Repeated.class);
        assertThat(a.attempt(INCREMENT, id(3))).isInstanceOf(Repeated.class);
    }

    @Test
    void aNumberBelowTheSendersReceiptIsAConflict() {
        a.patch(INCREMENT, sequence(1, 1)).patch(INCREMENT, sequence(1, 2));

        assertThat(a.refuse(edit(PARSED, null, sequence(1, 1))).obstacle()).isEqualTo(Obstacle.CONFLICT);
    }

    @Test
    void aSenderCannotReleaseTheReceiptsOfADoubledPatch() {
        a.patch(INCREMENT, sequence(1, 1)).receive(b.patch(INCREMENT, sequence(1, 1)));

        assertThat(a.patch(INCREMENT, sequence(1, 2)).get()).isEqualTo("{'n':2}");
    }

    @Test
    void aReadOfAllOwnersIsDueWhenSixteenReceiptsAreNinetySecondsOld() {
        for (int i = 0; i < 15; i++) {
            a.patch(INCREMENT, id(i));
        }
        time.millis += 1_000;
        a.patch(INCREMENT, id(15));

        assertThat(PatchReceipts.areDue(a.record(), time.millis + 89_999)).isFalse();
        assertThat(PatchReceipts.areDue(a.record(), time.millis + 90_000)).isTrue();
    }

    @Test
    void oldReceiptsGoOnlyAfterAReadOfAllOwnersAndOnlyIfTheirPatchIsNotDoubled() {
        a.patch(INCREMENT, id(1)).patch(INCREMENT, id(2)).receive(b.patch(INCREMENT, id(2)));
        time.millis++;
        a.patch(INCREMENT, id(3));
        time.millis += 89_999;

        assertThat(a.patch(INCREMENT).count(PatchReceipt.class)).isEqualTo(5);
        a.apply(edit(PARSED, null, null), true);

        assertThat(a.count(PatchReceipt.class)).isEqualTo(4);
        assertThat(a.attempt(INCREMENT, id(3))).isInstanceOf(Repeated.class);
        assertThat(a.get()).isEqualTo("{'n':5}");
    }

    @Test
    void theOldestReceiptIsEvictedAndCountedBeyond1024() {
        DocumentEditor full = commit(a.record(), 0, 1_024);
        KeyRecord atTheBound = full.record();
        DocumentEditor beyond = commit(atTheBound, 1_024, 1);
        DocumentEditor after = commit(beyond.record(), 0, 0);

        assertThat(full.evicted()).isZero();
        assertThat(commit(atTheBound, 0, 0).knows(id(0))).isTrue();
        assertThat(beyond.evicted()).isEqualTo(1);
        assertThat(after.knows(id(0))).isFalse();
        assertThat(after.knows(id(1))).isTrue();
    }

    @Test
    void aDoubledPatchStillCountsOnceAfterNewerReceiptsWereEvicted() {
        a.patch("{'inc':{'/n':10000}}", id(-1)).receive(b.patch("{'inc':{'/n':10000}}", id(-1)));

        DocumentEditor editor = commit(a.record(), 0, 1_100);

        assertThat(DocumentReplica.view(editor.record(), time.millis)).isEqualTo("{'n':11100}");
        assertThat(editor.evicted()).isEqualTo(76);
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
            a.apply(edit(large, null, id(i)));
        }

        assertThat(a.evicted).isPositive();
        assertThat(RecordCodec.encode(a.record()).length).isLessThan(2 << 20);
        assertThat(a.apply(edit(large, null, id(29)))).isInstanceOf(Repeated.class);
    }
}
