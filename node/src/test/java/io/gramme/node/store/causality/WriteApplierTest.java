package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteApplierTest {
    private final ScenarioNode a = new ScenarioNode(1);
    private final ScenarioNode b = new ScenarioNode(2);
    private static final RequestId ID = new RequestId(1, 2);

    @Test
    void manyBlindWritesLeaveExactlyTheConcurrentVersions() {
        for (int i = 0; i < 99; i++) {
            a.put("v" + i, CausalContext.EMPTY);
        }
        assertThat(a.record().siblings()).hasSize(99);
    }

    @Test
    void theHundredAndFirstSiblingIsRefusedWithTheContextAndNoDot() {
        for (int i = 0; i < 100; i++) {
            a.put("v" + i, CausalContext.EMPTY);
        }
        KeyRecord before = a.record();
        LocalWriteResult refused = a.write("more", CausalContext.EMPTY, null);
        assertThat(refused).isEqualTo(new LocalWriteResult.TooManySiblings(101, 0, before.context()));
        assertThat(a.put("all in one", before.context()).stored().record().siblings())
                .hasSize(1);
    }

    @Test
    void refusesAWriteBeyondSixteenMebibytesButAllowsAMerge() {
        String overHalfLimit = "x".repeat(9 << 20);
        a.put(overHalfLimit, CausalContext.EMPTY);
        b.put(overHalfLimit, CausalContext.EMPTY);
        LocalWriteResult refused = a.write(overHalfLimit, CausalContext.EMPTY, null);
        assertThat(refused).isInstanceOf(LocalWriteResult.TooManySiblings.class);
        assertThat(((LocalWriteResult.TooManySiblings) refused).recordBytes()).isGreaterThan(16 << 20);
        assertThat(a.receive(b).record().siblings()).hasSize(2);
    }

    @Test
    void thePutContextNeverCoversASiblingItsWriterDidNotSee() {
        a.put("unseen", CausalContext.EMPTY);
        CausalContext putContext = a.put("mine", CausalContext.EMPTY).context();
        assertThat(putContext.isolated()).hasSize(1);
        a.put("mine again", putContext);
        assertThat(a.values()).containsExactly("mine again", "unseen");
    }

    @Test
    void pastSixtyFourIsolatedDotsThePutContextLeavesOutOldReplacedOnes() {
        CausalContext mine = CausalContext.EMPTY;
        CausalContext theirs = CausalContext.EMPTY;
        for (int i = 0; i < 200; i++) {
            theirs = a.put("theirs" + i, theirs).context();
            mine = a.put("mine" + i, mine).context();
            assertThat(mine.isolated()).hasSizeLessThanOrEqualTo(WriteApplier.MAX_ISOLATED_DOTS);
        }
        assertThat(a.values()).containsExactly("mine199", "theirs199");
        b.receive(a).put("one", mine);
        assertThat(b.values()).containsExactly("one", "theirs199");
    }

    @Test
    void aRecognisedRetryCreatesNoDot() {
        LocalWriteResult.Accepted first = (LocalWriteResult.Accepted) a.write("v", CausalContext.EMPTY, ID);
        b.receive(a);
        LocalWriteResult retry = b.write("v", CausalContext.EMPTY, ID);
        assertThat(retry).isEqualTo(new LocalWriteResult.Duplicate(b.record(), first.dot(), first.context()));
    }

    /** A reply is lost, the write is overwritten and then retried on another node, and finally all replicas merge. */
    @Test
    void aRetryElsewhereAfterAnOverwriteStaysDead() {
        a.write("v", CausalContext.EMPTY, ID);
        a.put("after", a.get());
        b.write("v", CausalContext.EMPTY, ID);
        assertThat(b.values()).containsExactly("v");
        KeyRecord merged = KeyRecord.merge(a.record(), b.record());
        assertThat(ScenarioNode.values(merged)).containsExactly("after");
        assertThat(KeyRecord.merge(b.record(), a.record())).isEqualTo(merged);
        LocalWriteResult retry = a.receive(b).write("v", CausalContext.EMPTY, ID);
        assertThat(retry).isInstanceOf(LocalWriteResult.Duplicate.class);
    }

    @Test
    void twoLiveDotsOfOneRequestBecomeTheSmallestWithTheOtherAsAlias() {
        LocalWriteResult.Accepted one = (LocalWriteResult.Accepted) a.write("v", CausalContext.EMPTY, ID);
        LocalWriteResult.Accepted two = (LocalWriteResult.Accepted) b.write("v", CausalContext.EMPTY, ID);
        a.receive(b);
        assertThat(a.record().siblings()).hasSize(1);
        assertThat(a.record().siblings().get(0).dot()).isEqualTo(one.dot());
        assertThat(a.record().siblings().get(0).aliases()).containsExactly(two.dot());
        a.put("next", two.context());
        assertThat(a.values()).containsExactly("next");
        assertThat(b.receive(a).values()).containsExactly("next");
    }

    /** A retry with a newer context makes two writes overwrite each other. The newest survives on all replicas. */
    @Test
    void nonEmptyRecordsNeverMergeToAnEmptyOne() {
        LocalWriteResult.Accepted first = (LocalWriteResult.Accepted) a.write("v", CausalContext.EMPTY, ID);
        LocalWriteResult.Accepted second =
                (LocalWriteResult.Accepted) b.receive(a).write("w", first.context(), new RequestId(3, 4));
        ScenarioNode c = new ScenarioNode(3);
        c.write("v", CausalContext.of(second.dot(), second.context().hlc()), ID);
        KeyRecord merged = KeyRecord.merge(b.record(), c.record());
        assertThat(ScenarioNode.values(merged)).containsExactly("v");
        assertThat(KeyRecord.merge(c.record(), b.record())).isEqualTo(merged);
    }

    @Test
    void anEqualIdWithAnotherValueStaysASibling() {
        a.write("v", CausalContext.EMPTY, ID);
        a.write("another", CausalContext.EMPTY, ID);
        assertThat(a.values()).containsExactly("another", "v");
    }

    @Test
    void theEightNewestRetiredRequestsAreRemembered() {
        List<Dot> dots = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            LocalWriteResult outcome = a.write("v" + i, a.get(), new RequestId(9, i));
            dots.add(((LocalWriteResult.Accepted) outcome).dot());
        }
        assertThat(a.record().retiredRequests()).hasSize(KeyRecord.MAX_RETIRED_WITHOUT_MARKS);
        assertThat(a.record().retiredRequests().get(0).dot()).isEqualTo(dots.get(10));
    }

    @Test
    void lastWriterWinsCountsOnlyDiscardedConcurrentVersions() {
        ScenarioNode lww = new ScenarioNode(1, SiblingsMode.LWW);
        lww.put("v1", CausalContext.EMPTY);
        assertThat(lww.put("v2", CausalContext.EMPTY).discarded()).isEqualTo(1);
        assertThat(lww.put("v3", lww.get()).discarded()).isZero();
        assertThat(lww.values()).containsExactly("v3");
    }

    @Test
    void aMergeOfKeepAndLastWriterWinsRecordsHasModeKeep() {
        ScenarioNode lww = new ScenarioNode(3, SiblingsMode.LWW);
        lww.put("v1", CausalContext.EMPTY);
        a.put("v2", CausalContext.EMPTY);
        assertThat(lww.receive(a).record().mode()).isEqualTo(SiblingsMode.KEEP);
        assertThat(lww.values()).containsExactly("v1", "v2");
        lww.put("v3", CausalContext.EMPTY);
        assertThat(lww.values()).as("a write where the last writer wins").containsExactly("v3");
        assertThat(lww.record().mode()).isEqualTo(SiblingsMode.KEEP);
    }

    @Test
    void aTimestampMustExceedThoseOfTheRecordAndTheContext() {
        a.put("v1", CausalContext.EMPTY);
        Write write = new Write(Content.deletion(1), a.get(), null, SiblingsMode.KEEP);
        assertThatThrownBy(() -> a.replica.coordination.write(
                        a.replica.applied, write, a.record().hlc()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void oneDotWithTwoValuesIsReportedAndResolvedDeterministically() {
        a.put("v", CausalContext.EMPTY);
        Sibling original = a.record().siblings().get(0);
        Content forged = Content.value(
                ValueBytes.of("w"), "text/plain", original.content().lastModifiedMillis());
        Sibling sameDot = new Sibling(original.dot(), original.hlc(), forged, null, List.of());
        KeyRecord other = new KeyRecord(a.get(), List.of(sameDot), SiblingsMode.KEEP, List.of());
        KeyRecord.Merged merged = KeyRecord.mergeWithCounts(a.record(), other);
        assertThat(merged.duplicateDots()).isEqualTo(1);
        assertThat(merged.record()).isEqualTo(KeyRecord.merge(other, a.record()));
    }

    @Test
    void anEqualRecordMergesToItself() {
        a.put("v1", CausalContext.EMPTY);
        b.receive(a);
        assertThat(KeyRecord.merge(a.record(), b.record())).isSameAs(a.record());
    }
}
