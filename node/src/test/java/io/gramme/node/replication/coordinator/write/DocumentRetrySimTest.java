package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static io.gramme.node.app.DocumentFixture.FALLBACK;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.app.DocumentFixture.Write;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Increments that count once, and metadata that stays bounded, on complete nodes. */
@Tag("full")
class DocumentRetrySimTest {
    @Test
    void anIncrementCountsOnceHoweverLongItsFirstOwnerIsCutOff() {
        DocumentFixture fixture = new DocumentFixture(3, "repair.purgeAfter", "1m");
        Write retried = fixture.increment(1_000).id(0);
        retried.isHiddenAt(A);
        retried.succeedsAt(B);

        for (int id = 1; id <= 60; id++) {
            fixture.increment(1).id(id).succeedsAt(B);
            fixture.run(Duration.ofSeconds(10));
        }
        assertThat(fixture.countEntries(B, PatchReceipt.class)).isEqualTo(61);
        fixture.heal();

        assertThat(fixture.awaitConverged()).isEqualTo("1060");
        fixture.runUntil("the receipts are folded", () -> fixture.countEntries(A, PatchReceipt.class) < 32);
        assertThat(fixture.awaitConverged()).isEqualTo("1060");
    }

    @Test
    void aReadOfAllOwnersFindsTheOtherCopyBeforeOldReceiptsAreDropped() {
        DocumentFixture fixture = new DocumentFixture(3);
        for (int id = 1; id <= 16; id++) {
            fixture.increment(1).id(id).succeedsAt(B);
        }
        Write retried = fixture.increment(1_000).id(0);
        retried.isHiddenAt(A);
        retried.succeedsAt(B);
        fixture.run(Duration.ofSeconds(91));
        fixture.heal();

        // Increments continue until one of them has read all owners.
        int extraIncrements = 0;
        while (fixture.countEntries(B, PatchReceipt.class) > 16 && extraIncrements < 100) {
            fixture.increment(1).succeedsAt(B);
            fixture.run(Duration.ofMillis(200));
            extraIncrements++;
        }

        assertThat(fixture.countEntries(B, PatchReceipt.class)).isEqualTo(3);
        assertThat(fixture.awaitConverged()).isEqualTo(String.valueOf(1_016 + extraIncrements));
    }

    @Test
    void theTotalIsExactWhenCoordinatorsDieUnderRetries() {
        DocumentFixture fixture = new DocumentFixture(3);
        Random random = new Random(1);
        for (int node : new int[] {A, B, C}) {
            fixture.slowDownFsyncs(node, Duration.ofMillis(1 + node));
        }
        for (int round = 0; round < 30; round++) {
            int victim = random.nextInt(3);
            Write write = fixture.increment(1).sequence("sender-" + round, 1);
            if (random.nextBoolean()) {
                write.isHiddenAt(victim);
            } else {
                write.send(victim, ignored -> {});
                fixture.run(Duration.ofNanos(random.nextInt(6_000_000)));
            }
            fixture.node(victim).kill();
            fixture.heal();
            write.succeedsAt((victim + 1 + random.nextInt(2)) % 3);
            fixture.start(victim);
            fixture.run(Duration.ofSeconds(2));
        }

        assertThat(fixture.awaitConverged()).isEqualTo("30");
        assertThat(fixture.metric("gramme_document_repeats_total"))
                .as("recognised retries")
                .isPositive();
        assertThat(fixture.countEntries(A, PatchReceipt.class))
                .as("duplicated patches")
                .isGreaterThan(30);
    }

    @Test
    void aForwardedPatchGoesToASecondOwnerOnlyIfItHasAnIdempotencyKey() {
        DocumentFixture fixture = new DocumentFixture(4);
        fixture.increment(1).succeedsAt(FALLBACK);
        fixture.node(A).pause();
        List<WriteResult> results = new ArrayList<>();

        fixture.increment(10).id(1).send(FALLBACK, results::add);
        fixture.increment(100).sequence("sender", 1).send(FALLBACK, results::add);
        fixture.increment(1_000).send(FALLBACK, results::add);
        fixture.runUntil("the patches end", () -> results.size() == 3);

        assertThat(results.get(0)).isInstanceOf(WriteResult.Written.class);
        assertThat(results.subList(1, 3)).allMatch(each -> ((RequestFailure) each).outcome() == Outcome.UNKNOWN);
        assertThat(fixture.countEntries(B, PatchReceipt.class)).isEqualTo(1);
        fixture.node(A).resume();
        fixture.run(Duration.ofSeconds(5));
        assertThat(fixture.awaitConverged()).isIn("11", "111", "1011", "1111");
    }

    @Test
    void aFallbackCountsTowardsTheQuorumButNeverCoordinates() {
        DocumentFixture fixture = new DocumentFixture(4);
        fixture.node(B).kill();
        fixture.node(C).kill();
        assertThat(fixture.increment(1).succeedsAt(A).achievedQuorum().hinted()).isEqualTo(1);
        fixture.node(A).kill();
        fixture.run(Duration.ofSeconds(30));

        fixture.increment(10).w(1).failsAt(FALLBACK);
        fixture.put("100").w(1).failsAt(FALLBACK);
        List.of(A, B, C).forEach(fixture::start);
        fixture.run(Duration.ofSeconds(30));

        assertThat(fixture.awaitConverged()).isEqualTo("1");
    }

    @Test
    @Tag("slow")
    void aCounterThatIsNeverIdleIsFolded() {
        DocumentFixture fixture = new DocumentFixture(3, "repair.purgeAfter", "1m");
        for (int restart = 1; restart <= 40; restart++) {
            fixture.restart(A);
            fixture.increment(1).sequence("sender", restart).succeedsAt(A);
        }
        assertThat(fixture.countEntries(A, Share.class)).isEqualTo(40);
        // The record now always waits for an fsync, and a second has hundreds of increments instead of 25,000.
        List.of(A, B, C).forEach(node -> fixture.slowDownFsyncs(node, Duration.ofMillis(5)));
        AtomicLong sent = new AtomicLong(40);
        AtomicBoolean busy = new AtomicBoolean(true);
        for (int caller = 0; caller < 3; caller++) {
            incrementWhile(busy, fixture, sent);
        }

        // Four passes: closing the shares and combining them take up to two each.
        fixture.run(Duration.ofSeconds(20));

        assertThat(fixture.countEntries(A, Share.class)).isLessThan(4);
        busy.set(false);
        fixture.run(Duration.ofSeconds(1));
        assertThat(fixture.awaitConverged()).isEqualTo(sent.toString());
    }

    private static void incrementWhile(AtomicBoolean busy, DocumentFixture fixture, AtomicLong sent) {
        sent.incrementAndGet();
        fixture.increment(1).w(1).send(A, result -> {
            if (busy.get()) {
                incrementWhile(busy, fixture, sent);
            }
        });
    }

    @Test
    @Tag("slow")
    void aCounterStaysExactAndSmallThrough300Restarts() {
        DocumentFixture fixture = new DocumentFixture(3, "repair.purgeAfter", "1m");
        int maxRecordBytes = 0;
        for (int restart = 1; restart <= 300; restart++) {
            int node = restart % 3;
            fixture.restart(node);
            fixture.increment(restart).sequence("sender", restart).w(1).succeedsAt(node);
            if (restart % 25 == 0) {
                fixture.run(Duration.ofSeconds(40));
                assertThat(fixture.awaitConverged()).isEqualTo(String.valueOf(restart * (restart + 1) / 2));
                assertThat(fixture.countEntries(A, Share.class)).isLessThan(36);
                maxRecordBytes =
                        Math.max(maxRecordBytes, RecordCodec.encode(requireNonNull(fixture.localRecord(A))).length);
            }
        }

        assertThat(fixture.metric("gramme_document_folds_total")).isPositive();
        assertThat(requireNonNull(fixture.localRecord(A)).context().size()).isLessThanOrEqualTo(200);
        assertThat(maxRecordBytes).isLessThan(4_000);
    }

    @Test
    void aPatchIsRejectedIfItsRecordExceedsTheMessageLimit() {
        DocumentFixture fixture = new DocumentFixture(3, "limits.maxValue", "8MiB", "storage.segment", "32MiB");
        String largeArray = "['" + "x".repeat(6 << 20) + "']";
        fixture.put(largeArray).w(3).succeedsAt(A);
        fixture.patch("{'remove':{'':" + largeArray + "}}").w(3).succeedsAt(A);

        RequestFailure failure = fixture.patch("{'add':{'':" + largeArray.replace('x', 'y') + "}}")
                .failsAt(A);

        assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.DOCUMENT_TOO_LARGE);
        assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
        fixture.put("[1]").succeedsAt(A);
        assertThat(fixture.awaitConverged()).isEqualTo("[1]");
    }

    @Test
    void anOwnerThatMissedARenewalDoesNotDropTheDocumentAsExpired() {
        DocumentFixture fixture = new DocumentFixture(3);
        fixture.increment(5).ttl(Duration.ofSeconds(2)).w(3).succeedsAt(A);
        fixture.isolate(B);
        fixture.patch("{'renew':true}").ttl(Duration.ofHours(1)).succeedsAt(A);
        fixture.run(Duration.ofSeconds(2));
        fixture.heal();

        fixture.increment(1).succeedsAt(B);

        assertThat(fixture.awaitConverged()).isEqualTo("6");
    }
}
