package io.gramme.node.app;

import static io.gramme.node.app.DocumentScene.A;
import static io.gramme.node.app.DocumentScene.B;
import static io.gramme.node.app.DocumentScene.C;
import static io.gramme.node.app.DocumentScene.FALLBACK;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentScene.Write;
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
class DocumentRetrySimTest {
    @Test
    void anIncrementCountsOnceHoweverLongItsFirstOwnerIsCutOff() {
        DocumentScene scene = new DocumentScene(3, "repair.purgeAfter", "1m");
        Write retried = scene.increment(1_000).id(0);
        scene.isolate(A);
        assertThat(retried.failsAt(A).outcome()).isEqualTo(Outcome.UNKNOWN);
        retried.at(B);

        for (int id = 1; id <= 60; id++) {
            scene.increment(1).id(id).at(B);
            scene.run(Duration.ofSeconds(10));
        }
        assertThat(scene.count(B, PatchReceipt.class)).isEqualTo(61);
        scene.heal();

        assertThat(scene.converged()).isEqualTo("1060");
        scene.until("the receipts are folded", () -> scene.count(A, PatchReceipt.class) < 32);
        assertThat(scene.converged()).isEqualTo("1060");
    }

    @Test
    void aReadOfAllOwnersFindsTheOtherCopyBeforeOldReceiptsAreDropped() {
        DocumentScene scene = new DocumentScene(3);
        for (int id = 1; id <= 16; id++) {
            scene.increment(1).id(id).at(B);
        }
        Write retried = scene.increment(1_000).id(0);
        scene.isolate(A);
        retried.failsAt(A);
        retried.at(B);
        scene.run(Duration.ofSeconds(91));
        scene.heal();

        // Increments continue until one of them has read all owners.
        int more = 0;
        while (scene.count(B, PatchReceipt.class) > 16 && more < 100) {
            scene.increment(1).at(B);
            scene.run(Duration.ofMillis(200));
            more++;
        }

        assertThat(scene.count(B, PatchReceipt.class)).isEqualTo(3);
        assertThat(scene.converged()).isEqualTo(String.valueOf(1_016 + more));
    }

    @Test
    void theTotalIsExactWhenCoordinatorsDieUnderRetries() {
        DocumentScene scene = new DocumentScene(3);
        Random random = new Random(1);
        for (int node : new int[] {A, B, C}) {
            scene.slowDownFsyncs(node, Duration.ofMillis(1 + node));
        }
        for (int round = 0; round < 30; round++) {
            int dying = random.nextInt(3);
            Write write = scene.increment(1).sequence("sender-" + round, 1);
            if (random.nextBoolean()) {
                scene.isolate(dying);
            }
            write.send(dying, ignored -> {});
            scene.run(Duration.ofNanos(random.nextInt(6_000_000)));
            scene.node(dying).kill();
            scene.heal();
            write.at((dying + 1 + random.nextInt(2)) % 3);
            scene.start(dying);
            scene.run(Duration.ofSeconds(2));
        }

        assertThat(scene.converged()).isEqualTo("30");
        assertThat(scene.metric("gramme_document_repeats_total"))
                .as("recognised retries")
                .isPositive();
        assertThat(scene.count(A, PatchReceipt.class)).as("doubled patches").isGreaterThan(30);
    }

    @Test
    void evictedReceiptsAreCounted() {
        DocumentScene scene = new DocumentScene(3);
        List<WriteResult> results = new ArrayList<>();
        for (int id = 1; id <= 1_030; id++) {
            scene.increment(1).id(id).send(A, results::add);
            int sent = id;
            if (sent % 103 == 0) {
                scene.until("the patches end", () -> results.size() == sent);
            }
        }

        assertThat(scene.converged()).isEqualTo("1030");
        assertThat(scene.metric("gramme_document_receipts_evicted_total")).isEqualTo(6);
    }

    @Test
    void aForwardedPatchGoesToASecondOwnerOnlyIfItHasAnIdempotencyKey() {
        DocumentScene scene = new DocumentScene(4);
        scene.increment(1).at(FALLBACK);
        scene.node(A).pause();
        List<WriteResult> results = new ArrayList<>();

        scene.increment(10).id(1).send(FALLBACK, results::add);
        scene.increment(100).sequence("sender", 1).send(FALLBACK, results::add);
        scene.increment(1_000).send(FALLBACK, results::add);
        scene.until("the patches end", () -> results.size() == 3);

        assertThat(results.get(0)).isInstanceOf(WriteResult.Written.class);
        assertThat(results.subList(1, 3)).allMatch(each -> ((RequestFailure) each).outcome() == Outcome.UNKNOWN);
        assertThat(scene.count(B, PatchReceipt.class)).isEqualTo(1);
        scene.node(A).resume();
        scene.run(Duration.ofSeconds(5));
        assertThat(scene.converged()).isIn("11", "111", "1011", "1111");
    }

    @Test
    void aFallbackCountsTowardsTheQuorumButNeverCoordinates() {
        DocumentScene scene = new DocumentScene(4);
        scene.node(B).kill();
        scene.node(C).kill();
        assertThat(scene.increment(1).at(A).achieved().hinted()).isEqualTo(1);
        scene.node(A).kill();
        scene.run(Duration.ofSeconds(30));

        scene.increment(10).w(1).failsAt(FALLBACK);
        scene.put("100").w(1).failsAt(FALLBACK);
        List.of(A, B, C).forEach(scene::start);
        scene.run(Duration.ofSeconds(30));

        assertThat(scene.converged()).isEqualTo("1");
    }

    @Test
    @Tag("slow")
    void aCounterThatIsNeverIdleIsFolded() {
        DocumentScene scene = new DocumentScene(3, "repair.purgeAfter", "1m");
        for (int restart = 1; restart <= 40; restart++) {
            scene.restart(A);
            scene.increment(1).sequence("sender", restart).at(A);
        }
        assertThat(scene.count(A, Share.class)).isEqualTo(40);
        AtomicLong sent = new AtomicLong(40);
        AtomicBoolean busy = new AtomicBoolean(true);
        for (int caller = 0; caller < 3; caller++) {
            incrementWhile(busy, scene, sent);
        }

        scene.until("the shares are folded", () -> scene.count(A, Share.class) < 4);

        busy.set(false);
        scene.run(Duration.ofSeconds(1));
        assertThat(scene.converged()).isEqualTo(sent.toString());
    }

    private static void incrementWhile(AtomicBoolean busy, DocumentScene scene, AtomicLong sent) {
        sent.incrementAndGet();
        scene.increment(1).w(1).send(A, result -> {
            if (busy.get()) {
                incrementWhile(busy, scene, sent);
            }
        });
    }

    @Test
    @Tag("slow")
    void aCounterStaysExactAndSmallThrough300Restarts() {
        DocumentScene scene = new DocumentScene(3, "repair.purgeAfter", "1m");
        int largest = 0;
        for (int restart = 1; restart <= 300; restart++) {
            int node = restart % 3;
            scene.restart(node);
            scene.increment(restart).sequence("sender", restart).w(1).at(node);
            if (restart % 25 == 0) {
                scene.run(Duration.ofSeconds(40));
                assertThat(scene.converged()).isEqualTo(String.valueOf(restart * (restart + 1) / 2));
                assertThat(scene.count(A, Share.class)).isLessThan(36);
                largest = Math.max(largest, RecordCodec.encode(requireNonNull(scene.localRecord(A))).length);
            }
        }

        assertThat(scene.metric("gramme_document_folds_total")).isPositive();
        assertThat(requireNonNull(scene.localRecord(A)).context().size()).isLessThanOrEqualTo(200);
        assertThat(largest).isLessThan(4_000);
    }

    @Test
    void aPatchIsRefusedIfNoMessageCouldCarryItsRecord() {
        DocumentScene scene = new DocumentScene(3, "limits.maxValue", "8MiB", "storage.segment", "32MiB");
        String first = "['" + "x".repeat(6 << 20) + "']";
        scene.put(first).w(3).at(A);
        scene.patch("{'remove':{'':" + first + "}}").w(3).at(A);

        RequestFailure failure =
                scene.patch("{'add':{'':" + first.replace('x', 'y') + "}}").failsAt(A);

        assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.DOCUMENT_TOO_LARGE);
        assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
        scene.put("[1]").at(A);
        assertThat(scene.converged()).isEqualTo("[1]");
    }
}
