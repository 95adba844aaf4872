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
import static io.gramme.history.StrongReply.lockHeld;
import static io.gramme.history.StrongReply.refused;
import static io.gramme.history.StrongReply.value;
import static io.gramme.history.StrongReply.versionMismatch;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.history.CheckResult.Linearizable;
import io.gramme.history.CheckResult.NotLinearizable;
import io.gramme.history.ReferenceKey.Workload;
import io.gramme.history.StrongReply.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("full")
class StrongModelTest {
    private final StrongHistory history = new StrongHistory(HistoryWriter.discarding());
    private long now;

    /** Appends an operation, which must keep the history linearizable. */
    private void assertAccepts(StrongCall call, StrongReply reply) {
        history.invoke("k", "c", call, ++now).recordReply(reply, ++now);
        assertThat(history.check()).isEqualTo(new Linearizable());
    }

    /** Checks that an operation cannot come next, without appending it. */
    private void assertRejects(StrongCall call, StrongReply reply) {
        List<Operation<StrongAction>> operations = new ArrayList<>(history.operations());
        Operation<StrongAction> wrong = new Operation<>("k", "c", new StrongAction(call, reply), now + 1, now + 2);
        operations.add(wrong);
        assertThat(Linearizability.check(new StrongModel(), operations))
                .as("%s", wrong)
                .isInstanceOfSatisfying(
                        NotLinearizable.class,
                        result -> assertThat(result.unexplained()).isEqualTo(List.of(wrong)));
    }

    private void appendUnknown(StrongCall call) {
        history.invoke("k", "c", call, ++now).recordUnknown("quorum-timeout", ++now);
    }

    @Test
    void readsReturnTheLastValueWithItsVersion() {
        assertAccepts(get(), absent());
        assertAccepts(put("a"), applied(10));
        assertAccepts(put("b"), applied(20));
        assertRejects(get(), value("a", 10));
        assertRejects(get(), value("b", 21));
        assertRejects(get(), absent());
        assertAccepts(get(), value("b", 20));
    }

    @Test
    void versionsGrowAcrossDeletes() {
        assertAccepts(put("a"), applied(10));
        assertRejects(put("b"), applied(10));
        assertRejects(delete(), applied(9));
        assertAccepts(delete(), applied(19));
        assertRejects(delete(), applied(19));
        assertAccepts(delete(), applied(20));
        assertRejects(get(), value("a", 10));
        assertRejects(put("b"), applied(15));
    }

    @Test
    void onlyOneCreateWins() {
        assertRejects(put("a").ifAbsent(), refused(Status.PRECONDITION_FAILED));
        assertRejects(put("a").ifPresent(), applied(10));
        assertAccepts(put("a").ifAbsent(), applied(10));
        assertRejects(put("b").ifAbsent(), applied(20));
        assertRejects(put("b").ifAbsent(), versionMismatch(11));
        assertAccepts(put("b").ifAbsent(), versionMismatch(10));
    }

    @Test
    void compareAndSetNeedsTheCurrentVersion() {
        assertAccepts(put("a"), applied(10));
        assertRejects(put("b").ifVersion(10), refused(Status.PRECONDITION_FAILED));
        assertAccepts(put("b").ifVersion(10), applied(20));
        assertRejects(put("c").ifVersion(10), applied(30));
        assertRejects(delete().ifVersion(10), applied(30));
    }

    @Test
    void anAddAppliesExactlyOnce() {
        assertAccepts(add(5), value("5", 10));
        assertRejects(add(1), value("7", 20));
        appendUnknown(add(1));
        assertRejects(add(1), value("8", 20));
        assertAccepts(add(1), value("7", 20));
        assertRejects(add(1), value("9", 30));
        assertRejects(add(1), refused(Status.NOT_A_NUMBER));
        assertAccepts(add(Long.MAX_VALUE), refused(Status.NOT_A_NUMBER));
        assertAccepts(put("text"), applied(30));
        assertRejects(add(1), value("1", 40));
    }

    @Test
    void anUnknownWriteMayAppearLateButOnlyOnceAndWithOneVersion() {
        appendUnknown(put("late"));
        assertAccepts(put("a"), applied(10));
        assertRejects(get(), value("late", 5));
        assertAccepts(get(), value("late", 20));
        assertRejects(get(), value("late", 21));
        assertRejects(get(), value("a", 10));
        assertAccepts(put("b").ifVersion(20), applied(30));
        assertRejects(get(), value("late", 40));
    }

    @Test
    void aWriteWithTheOutcomeNoneNeverAppears() {
        history.invoke("k", "c", put("a"), ++now).recordFailure("no-majority", ++now);
        assertRejects(get(), value("a", 10));
        assertThat(history.rejectedWrite("k", "a")).isNotNull();
        assertAccepts(put("b"), applied(10));
        assertThat(history.rejectedWrite("k", "b")).isNull();
    }

    @Test
    void aWriteThatHasNotEndedMayAppear() {
        history.invoke("k", "c", put("a"), ++now);
        assertAccepts(get(), value("a", 10));
    }

    @Test
    void aStaleFencingTokenIsRefusedWhileTheKeyExists() {
        assertAccepts(put("a").withFencingToken(7), applied(10));
        assertAccepts(put("b"), applied(20));
        assertRejects(put("c").withFencingToken(6), applied(30));
        assertRejects(delete().withFencingToken(6), applied(30));
        assertRejects(put("c").withFencingToken(7), refused(Status.FENCED));
        assertAccepts(put("c").withFencingToken(6), refused(Status.FENCED));
        assertAccepts(delete(), applied(30));
        assertAccepts(put("d").withFencingToken(6), refused(Status.FENCED));
        assertAccepts(put("e").withFencingToken(6), applied(40));
    }

    @Test
    void aValueExpiresNoEarlierThanItsTimeAndStaysGone() {
        assertAccepts(add(1).expiringFrom(100), value("1", 10));
        assertAccepts(add(1).expiringFrom(0), value("2", 20));
        assertRejects(get(), absent());
        now = 200;
        assertAccepts(get(), value("2", 20));
        assertAccepts(get(), absent());
        assertRejects(get(), value("2", 20));
        assertAccepts(put("a").expiringFrom(300), applied(30));
        assertAccepts(put("b"), applied(40));
        now = 400;
        assertRejects(get(), absent());
    }

    @Test
    void aLockHasOneHolderUntilItsLeaseEnds() {
        assertAccepts(acquire("a", 100), applied(10));
        assertRejects(acquire("b", 200), applied(20));
        assertRejects(renew(10, 200), refused(Status.LOCK_LOST));
        assertRejects(put("x"), applied(20));
        assertRejects(get(), lockHeld("b", 10));
        assertAccepts(renew(10, 200), applied(20));
        assertRejects(get(), lockHeld("a", 20));
        assertAccepts(get(), lockHeld("a", 10));
        now = 150;
        assertRejects(acquire("b", 300), applied(30));
        now = 200;
        assertRejects(acquire("b", 300), applied(15));
        assertAccepts(acquire("b", 300), applied(30));
        assertRejects(renew(10, 400), applied(40));
        assertRejects(release(10), applied(40));
    }

    @Test
    void aLockCanBeBrokenAtTheVersionOfARenewalWithoutAResponse() {
        assertAccepts(acquire("a", 100), applied(10));
        assertRejects(delete().ifVersion(20), applied(30));
        appendUnknown(renew(10, 200));
        assertAccepts(get(), lockHeld("a", 10));
        assertRejects(delete().ifVersion(5), applied(30));
        assertRejects(delete().ifVersion(20), applied(15));
        assertAccepts(delete().ifVersion(20), applied(30));
    }

    @Test
    void aLockIsFreeAfterAReleaseOrBreak() {
        assertAccepts(acquire("a", 100), applied(10));
        assertAccepts(release(10), applied(0));
        assertRejects(acquire("b", 100), refused(Status.LOCK_HELD));
        assertRejects(acquire("b", 100), applied(10));
        assertAccepts(acquire("b", 100), applied(20));
        assertAccepts(delete(), applied(30));
        assertAccepts(renew(20, 100), refused(Status.LOCK_LOST));
        assertAccepts(put("x"), applied(40));
        assertRejects(acquire("c", 100), applied(50));
        assertAccepts(acquire("c", 100), refused(Status.CONFLICT));
    }

    @Test
    void anUnknownAcquireMayHoldTheLock() {
        appendUnknown(acquire("a", 100));
        assertAccepts(acquire("b", 100), refused(Status.LOCK_HELD));
        assertAccepts(get(), lockHeld("a", 10));
        assertRejects(get(), lockHeld("a", 11));
        assertAccepts(release(10), applied(20));
    }

    @Test
    void unknownAddsThatDifferOnlyInTheirTtlNeedNoLargeSearch() {
        assertAccepts(StrongCall.add(1), StrongReply.value("1", 10));
        for (int i = 0; i < 40; i++) {
            appendUnknown(StrongCall.add(1).expiringFrom(1_000 + i));
        }
        assertAccepts(StrongCall.get(), StrongReply.value("41", 20));
        assertRejects(StrongCall.get(), StrongReply.value("42", 30));
    }

    @Test
    void theUnknownAddThatExpiresFirstIsKeptForCreatingTheKey() {
        assertAccepts(StrongCall.add(1), StrongReply.value("1", 10));
        appendUnknown(StrongCall.add(1).expiringFrom(1_000));
        appendUnknown(StrongCall.add(1));
        assertAccepts(StrongCall.get(), StrongReply.value("2", 20));
        assertAccepts(StrongCall.delete(), StrongReply.applied(30));
        assertAccepts(StrongCall.get(), StrongReply.value("1", 40));
        now = 1_000;
        assertAccepts(StrongCall.get(), StrongReply.absent());
    }

    @ParameterizedTest
    @EnumSource(Workload.class)
    void agreesWithTryingEveryOrder(Workload workload) {
        BruteForce<StrongModel.State, StrongAction> bruteForce = new BruteForce<>(new StrongModel());
        int violations = 0;
        for (long seed = 0; seed < 2000; seed++) {
            List<Operation<StrongAction>> operations = new ReferenceKey(seed, workload).run(8, 2, 2);
            assertThat(bruteForce.isLinearizable(operations))
                    .as("seed %d", seed)
                    .isTrue();
            SplittableRandom random = new SplittableRandom(seed);
            Operation<StrongAction> moved = operations.remove(random.nextInt(operations.size()));
            long start = 1000 + random.nextInt(80);
            operations.add(new Operation<>("k", "moved", moved.action(), start, Math.max(start, moved.end())));
            boolean expected = bruteForce.isLinearizable(operations);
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
                        result -> assertThat(result.unexplained()).isEqualTo(List.of(stale)));
    }
}
