package io.gramme.history;

import static io.gramme.history.StrongCall.acquire;
import static io.gramme.history.StrongCall.add;
import static io.gramme.history.StrongCall.delete;
import static io.gramme.history.StrongCall.get;
import static io.gramme.history.StrongCall.put;
import static io.gramme.history.StrongCall.release;
import static io.gramme.history.StrongCall.renew;
import static io.gramme.history.StrongReply.absent;
import static io.gramme.history.StrongReply.applied;
import static io.gramme.history.StrongReply.held;
import static io.gramme.history.StrongReply.mismatch;
import static io.gramme.history.StrongReply.refused;
import static io.gramme.history.StrongReply.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.history.Finding.Linearizable;
import io.gramme.history.Finding.NotLinearizable;
import io.gramme.history.ReferenceKey.Workload;
import io.gramme.history.StrongReply.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class StrongModelTest {
    private final StrongHistory history = new StrongHistory(HistoryWriter.discarding());
    private long now;

    /** Appends an operation, which must keep the history linearizable. */
    private void accepts(StrongCall call, StrongReply reply) {
        history.invoke("k", "c", call, ++now).completed(reply, ++now);
        assertThat(history.check()).isEqualTo(new Linearizable());
    }

    /** Checks that an operation cannot come next, without appending it. */
    private void rejects(StrongCall call, StrongReply reply) {
        List<Operation<StrongAction>> operations = new ArrayList<>(history.operations());
        Operation<StrongAction> wrong = new Operation<>("k", "c", new StrongAction(call, reply), now + 1, now + 2);
        operations.add(wrong);
        assertThat(Linearizability.check(new StrongModel(), operations))
                .as("%s", wrong)
                .isInstanceOfSatisfying(
                        NotLinearizable.class,
                        finding -> assertThat(finding.stuck()).isEqualTo(List.of(wrong)));
    }

    private void unknown(StrongCall call) {
        history.invoke("k", "c", call, ++now).unknown("quorum-timeout", ++now);
    }

    @Test
    void readsReturnTheLastValueWithItsVersion() {
        accepts(get(), absent());
        accepts(put("a"), applied(10));
        accepts(put("b"), applied(20));
        rejects(get(), value("a", 10));
        rejects(get(), value("b", 21));
        rejects(get(), absent());
        accepts(get(), value("b", 20));
    }

    @Test
    void versionsGrowAcrossDeletes() {
        accepts(put("a"), applied(10));
        rejects(put("b"), applied(10));
        rejects(delete(), applied(9));
        accepts(delete(), applied(19));
        rejects(delete(), applied(19));
        accepts(delete(), applied(20));
        rejects(get(), value("a", 10));
        rejects(put("b"), applied(15));
    }

    @Test
    void onlyOneCreateWins() {
        rejects(put("a").ifAbsent(), refused(Status.PRECONDITION_FAILED));
        rejects(put("a").ifPresent(), applied(10));
        accepts(put("a").ifAbsent(), applied(10));
        rejects(put("b").ifAbsent(), applied(20));
        rejects(put("b").ifAbsent(), mismatch(11));
        accepts(put("b").ifAbsent(), mismatch(10));
    }

    @Test
    void compareAndSetNeedsTheCurrentVersion() {
        accepts(put("a"), applied(10));
        rejects(put("b").ifVersion(10), refused(Status.PRECONDITION_FAILED));
        accepts(put("b").ifVersion(10), applied(20));
        rejects(put("c").ifVersion(10), applied(30));
        rejects(delete().ifVersion(10), applied(30));
    }

    @Test
    void anAddAppliesExactlyOnce() {
        accepts(add(5), value("5", 10));
        rejects(add(1), value("7", 20));
        unknown(add(1));
        rejects(add(1), value("8", 20));
        accepts(add(1), value("7", 20));
        rejects(add(1), value("9", 30));
        rejects(add(1), refused(Status.NOT_A_NUMBER));
        accepts(add(Long.MAX_VALUE), refused(Status.NOT_A_NUMBER));
        accepts(put("text"), applied(30));
        rejects(add(1), value("1", 40));
    }

    @Test
    void anUnknownWriteMayAppearLateButOnlyOnceAndWithOneVersion() {
        unknown(put("late"));
        accepts(put("a"), applied(10));
        rejects(get(), value("late", 5));
        accepts(get(), value("late", 20));
        rejects(get(), value("late", 21));
        rejects(get(), value("a", 10));
        accepts(put("b").ifVersion(20), applied(30));
        rejects(get(), value("late", 40));
    }

    @Test
    void aWriteWithTheOutcomeNoneNeverAppears() {
        history.invoke("k", "c", put("a"), ++now).failed("no-majority", ++now);
        rejects(get(), value("a", 10));
        assertThat(history.rejectedWrite("k", "a")).isNotNull();
        accepts(put("b"), applied(10));
        assertThat(history.rejectedWrite("k", "b")).isNull();
    }

    @Test
    void aWriteThatHasNotEndedMayAppear() {
        history.invoke("k", "c", put("a"), ++now);
        accepts(get(), value("a", 10));
    }

    @Test
    void aStaleFencingTokenIsRefusedWhileTheKeyExists() {
        accepts(put("a").fenced(7), applied(10));
        accepts(put("b"), applied(20));
        rejects(put("c").fenced(6), applied(30));
        rejects(delete().fenced(6), applied(30));
        rejects(put("c").fenced(7), refused(Status.FENCED));
        accepts(put("c").fenced(6), refused(Status.FENCED));
        accepts(delete(), applied(30));
        accepts(put("d").fenced(6), refused(Status.FENCED));
        accepts(put("e").fenced(6), applied(40));
    }

    @Test
    void aValueExpiresNoEarlierThanItsTimeAndStaysGone() {
        accepts(add(1).expiringFrom(100), value("1", 10));
        accepts(add(1).expiringFrom(0), value("2", 20));
        rejects(get(), absent());
        now = 200;
        accepts(get(), value("2", 20));
        accepts(get(), absent());
        rejects(get(), value("2", 20));
        accepts(put("a").expiringFrom(300), applied(30));
        accepts(put("b"), applied(40));
        now = 400;
        rejects(get(), absent());
    }

    @Test
    void aLockHasOneHolderUntilItsLeaseEnds() {
        accepts(acquire("a", 100), applied(10));
        rejects(acquire("b", 200), applied(20));
        rejects(renew(10, 200), refused(Status.LOCK_LOST));
        rejects(put("x"), applied(20));
        rejects(get(), held("b", 10));
        accepts(renew(10, 200), applied(20));
        rejects(get(), held("a", 20));
        accepts(get(), held("a", 10));
        now = 150;
        rejects(acquire("b", 300), applied(30));
        now = 200;
        rejects(acquire("b", 300), applied(15));
        accepts(acquire("b", 300), applied(30));
        rejects(renew(10, 400), applied(40));
        rejects(release(10), applied(40));
    }

    @Test
    void aLockCanBeBrokenAtTheVersionOfARenewalWithoutAResponse() {
        accepts(acquire("a", 100), applied(10));
        rejects(delete().ifVersion(20), applied(30));
        unknown(renew(10, 200));
        accepts(get(), held("a", 10));
        rejects(delete().ifVersion(5), applied(30));
        rejects(delete().ifVersion(20), applied(15));
        accepts(delete().ifVersion(20), applied(30));
    }

    @Test
    void aLockIsFreeAfterAReleaseOrBreak() {
        accepts(acquire("a", 100), applied(10));
        accepts(release(10), applied(0));
        rejects(acquire("b", 100), refused(Status.LOCK_HELD));
        rejects(acquire("b", 100), applied(10));
        accepts(acquire("b", 100), applied(20));
        accepts(delete(), applied(30));
        accepts(renew(20, 100), refused(Status.LOCK_LOST));
        accepts(put("x"), applied(40));
        rejects(acquire("c", 100), applied(50));
        accepts(acquire("c", 100), refused(Status.CONFLICT));
    }

    @Test
    void anUnknownAcquireMayHoldTheLock() {
        unknown(acquire("a", 100));
        accepts(acquire("b", 100), refused(Status.LOCK_HELD));
        accepts(get(), held("a", 10));
        rejects(get(), held("a", 11));
        accepts(release(10), applied(20));
    }

    @Test
    void unknownAddsThatDifferOnlyInTheirTtlNeedNoLargeSearch() {
        accepts(StrongCall.add(1), StrongReply.value("1", 10));
        for (int i = 0; i < 40; i++) {
            unknown(StrongCall.add(1).expiringFrom(1_000 + i));
        }
        accepts(StrongCall.get(), StrongReply.value("41", 20));
        rejects(StrongCall.get(), StrongReply.value("42", 30));
    }

    @Test
    void theUnknownAddThatExpiresFirstIsKeptForCreatingTheKey() {
        accepts(StrongCall.add(1), StrongReply.value("1", 10));
        unknown(StrongCall.add(1).expiringFrom(1_000));
        unknown(StrongCall.add(1));
        accepts(StrongCall.get(), StrongReply.value("2", 20));
        accepts(StrongCall.delete(), StrongReply.applied(30));
        accepts(StrongCall.get(), StrongReply.value("1", 40));
        now = 1_000;
        accepts(StrongCall.get(), StrongReply.absent());
    }

    @ParameterizedTest
    @EnumSource(Workload.class)
    void agreesWithTryingEveryOrder(Workload workload) {
        BruteForce<StrongModel.State, StrongAction> definition = new BruteForce<>(new StrongModel());
        int violations = 0;
        for (long seed = 0; seed < 2000; seed++) {
            List<Operation<StrongAction>> operations = new ReferenceKey(seed, workload).run(8, 2, 2);
            assertThat(definition.isLinearizable(operations))
                    .as("seed %d", seed)
                    .isTrue();
            SplittableRandom random = new SplittableRandom(seed);
            Operation<StrongAction> moved = operations.remove(random.nextInt(operations.size()));
            long start = 1000 + random.nextInt(80);
            operations.add(new Operation<>("k", "moved", moved.action(), start, Math.max(start, moved.end())));
            boolean expected = definition.isLinearizable(operations);
            assertThat(Linearizability.check(new StrongModel(), operations) instanceof Linearizable)
                    .as("seed %d: %s", seed, operations)
                    .isEqualTo(expected);
            violations += expected ? 0 : 1;
        }
        assertThat(violations).isBetween(200, 1800);
    }

    @ParameterizedTest
    @EnumSource(Workload.class)
    void passesLongHistoriesWithDozensOfUnknownOutcomesInASmallSearch(Workload workload) {
        for (long seed = 0; seed < 10; seed++) {
            List<Operation<StrongAction>> operations = new ReferenceKey(seed, workload).run(4000, 16, 50);
            assertThat(operations).filteredOn(Operation::isPending).hasSizeGreaterThan(24);
            assertThat(Linearizability.check(new StrongModel(), operations, 100_000))
                    .as("seed %d", seed)
                    .isEqualTo(new Linearizable());
        }
    }

    @ParameterizedTest
    @EnumSource(Workload.class)
    void findsAStaleReadAtTheEndOfALongHistory(Workload workload) {
        List<Operation<StrongAction>> operations = new ReferenceKey(1, workload).run(2000, 8, 30);
        Operation<StrongAction> stale = operations.stream()
                .filter(each -> !each.isPending() && each.action().call().equals(get()))
                .filter(each -> each.action().reply().value() != null)
                .map(each -> new Operation<>("k", "stale", each.action(), 9000, 9001))
                .findFirst()
                .orElseThrow();
        operations.add(stale);
        assertThat(Linearizability.check(new StrongModel(), operations))
                .isInstanceOfSatisfying(
                        NotLinearizable.class,
                        finding -> assertThat(finding.stuck()).isEqualTo(List.of(stale)));
    }
}
