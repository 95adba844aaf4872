package io.gramme.node.base.admission;

import static io.gramme.node.base.admission.MemoryBudget.SMALL_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final long LIMIT = 16 << 20;
    private static final long HEAP = 8 * LIMIT;

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final SimTimers timers = new SimTimers(loop, new SimExecutor(loop, "loop"), clock);
    private final MemoryBudget memory =
            new MemoryBudget(new MemoryBudget.Size(HEAP, HEAP, 1), clock, AdmissionMetrics.NONE);
    private final List<String> events = new ArrayList<>();

    private void run(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    private MemoryHold occupy(MemoryPool pool, long bytes) {
        MemoryHold hold = memory.hold(pool);
        hold.add(bytes);
        return hold;
    }

    private MemoryHold await(String name, long bytes) {
        MemoryHold hold = memory.hold(MemoryPool.UPLOADS);
        hold.await(bytes, 2_000, timers, reserved -> events.add(name + (reserved ? " admitted" : " refused")));
        return hold;
    }

    @Test
    void refusesARequestOnceTheOthersHoldTheLimit() {
        MemoryHold first = memory.holdResults("first");
        MemoryHold second = memory.holdResults("second");
        first.add(LIMIT - 1);
        assertThat(second.tryAdd(SMALL_BYTES + 1)).isTrue();
        first.add(1);
        assertThat(second.tryAdd(1)).isFalse();
        assertThat(memory.totalBytes()).isEqualTo(LIMIT + SMALL_BYTES + 1);
        first.release();
        assertThat(second.tryAdd(1)).isTrue();
    }

    @Test
    void aRequestIsNotRestrictedByItsOwnHolds() {
        memory.holdResults("list").add(3 * LIMIT);
        assertThat(memory.holdResults("list").tryAdd(2 * LIMIT)).isTrue();
    }

    @Test
    void aboveTheCeilingEachLaterPoolAdmitsOneRequestAndPeersKeepTheirRoom() {
        assertThat(memory.hold(MemoryPool.READS).tryAdd(HEAP / 8 * 3)).isTrue();

        assertThat(memory.hold(MemoryPool.UPLOADS).tryAdd(LIMIT / 4)).isFalse();
        assertThat(memory.hold(MemoryPool.RECORDS).tryAdd(LIMIT / 4)).isTrue();
        assertThat(memory.hold(MemoryPool.RECORDS).tryAdd(LIMIT / 4)).isFalse();
        assertThat(memory.hold(MemoryPool.PEER_INPUT).tryAdd(LIMIT / 4)).isTrue();
        assertThat(memory.hold(MemoryPool.PEER_INPUT).tryAdd(LIMIT / 4)).isTrue();
    }

    @Test
    void smallHoldsHaveRoomOfTheirOwnAndTinyOnesTheLastOfIt() {
        occupy(MemoryPool.READS, HEAP);
        int admitted = 0;
        while (memory.holdResults("get").tryAdd(SMALL_BYTES)) {
            admitted++;
        }

        assertThat(admitted).isEqualTo(128);
        assertThat(memory.usedBytes(MemoryPool.SMALL)).isEqualTo(128L * SMALL_BYTES);
        await("tiny", 100);
        assertThat(events).containsExactly("tiny admitted");
    }

    @Test
    void aReleasedHoldCountsNothing() {
        MemoryHold hold = occupy(MemoryPool.READS, 10);
        hold.add(LIMIT);
        hold.release();
        hold.release();
        hold.add(LIMIT);

        assertThat(hold.tryAdd(LIMIT)).isFalse();
        assertThat(memory.totalBytes()).isZero();
    }

    @Test
    void waitersAreAdmittedInOrderAsSoonAsThereIsRoomOrRefusedInTime() {
        MemoryHold holder = occupy(MemoryPool.UPLOADS, LIMIT);
        await("gone", LIMIT).release();
        await("first", LIMIT);
        holder.release();
        await("second", LIMIT);
        run(1);
        assertThat(events).containsExactly("first admitted");

        run(2_000);
        assertThat(events).containsExactly("first admitted", "second refused");
    }

    @Test
    void aRequestBeyondTheQueueIsRefusedAtOnce() {
        occupy(MemoryPool.UPLOADS, LIMIT);
        for (int i = 0; i <= 64; i++) {
            await("request " + i, LIMIT);
        }
        assertThat(events).containsExactly("request 64 refused");
    }

    @Test
    void onlyStalledTransfersAreEvictedAndOnlyWhileOthersWait() {
        Progress slow = new Progress(memory);
        Progress trickle = new Progress(memory);
        MemoryHold slowHold = occupy(MemoryPool.UPLOADS, LIMIT / 2);
        MemoryHold trickleHold = occupy(MemoryPool.UPLOADS, LIMIT / 2);
        slowHold.yieldIfStalled(timers, slow::isStalled, () -> events.add("slow evicted"));
        trickleHold.yieldIfStalled(timers, trickle::isStalled, () -> {
            events.add("trickle evicted");
            trickleHold.release();
        });
        for (int second = 0; second < 20; second++) {
            run(1_000);
            slow.onBytes(2_000, LIMIT / 2);
            trickle.onBytes(1, LIMIT / 2);
        }
        assertThat(events).isEmpty();

        await("waiter", LIMIT);
        run(1);
        assertThat(events).containsExactly("trickle evicted", "waiter admitted");
    }

    @Test
    void aHoldThatGrowsGoesBeforeThoseThatHaveNothing() {
        MemoryHold growing = await("growing", LIMIT / 2);
        MemoryHold others = occupy(MemoryPool.UPLOADS, LIMIT);
        await("new", LIMIT);
        growing.await(LIMIT / 2, 2_000, timers, reserved -> events.add("grown"));
        others.release();
        run(1);

        assertThat(events).containsExactly("growing admitted", "grown");
    }

    @Test
    void ofHoldsThatWaitForEachOtherTheLargestContinues() {
        MemoryHold larger = upload("bulk", LIMIT / 3);
        MemoryHold smaller = upload("bulk", LIMIT / 4);
        MemoryHold active = upload("bulk", LIMIT / 10);
        events.clear();
        larger.await(LIMIT, 60_000, timers, reserved -> events.add("larger " + reserved));
        smaller.await(LIMIT, 60_000, timers, reserved -> {
            events.add("smaller " + reserved);
            smaller.release();
        });
        run(5_000);
        assertThat(events).isEmpty();

        active.release();
        run(200);

        assertThat(events).containsExactly("smaller false", "larger true");
    }

    @Test
    void aShareIncludesTheRequestThatAsks() {
        upload("bulk", LIMIT / 2);
        upload("bulk", LIMIT / 2);
        upload("quiet", LIMIT / 4);

        assertThat(events).containsExactly("bulk admitted", "quiet admitted");
    }

    @Test
    void oneRequestBeyondThePoolsLimitBlocksOnlyItsOwnBucket() {
        upload("bulk", 2 * LIMIT);
        upload("bulk", LIMIT / 20);
        for (int i = 0; i < 5; i++) {
            upload("quiet", LIMIT / 20);
        }

        assertThat(events).containsExactly("bulk admitted", "quiet admitted", "quiet admitted", "quiet admitted");
    }

    @Test
    void twoSharesThatOverfillAPoolLeaveAFifthToModestOnes() {
        upload("token", 2 * LIMIT);
        upload("bulk", LIMIT / 4);
        upload("third", LIMIT / 4);
        for (int i = 0; i < 6; i++) {
            upload("quiet" + i, LIMIT / 20);
        }

        assertThat(events).hasSize(7).doesNotContain("third admitted").endsWith("quiet4 admitted");
    }

    @Test
    void aStalledTransferYieldsToItsOwnRetryInAPoolThatIsMostlyFree() {
        MemoryHold dead = upload("bulk", LIMIT * 9 / 20);
        dead.yieldIfStalled(timers, () -> true, dead::release);
        run(1_000);
        upload("bulk", LIMIT * 9 / 20);
        run(1);

        assertThat(events).containsExactly("bulk admitted", "bulk admitted");
    }

    private MemoryHold upload(String bucket, long bytes) {
        MemoryHold hold =
                memory.hold(MemoryPool.UPLOADS).within(BucketShare.of(bucket.getBytes(StandardCharsets.UTF_8), 0));
        hold.await(bytes, 2_000, timers, reserved -> events.add(bucket + (reserved ? " admitted" : " refused")));
        return hold;
    }

    @Test
    void aBucketThatFloodsAPoolAndItsQueueLeavesRoomForAnother() {
        List<MemoryHold> holds = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            holds.add(upload("noisy", LIMIT / 100));
        }
        assertThat(memory.usedBytes(MemoryPool.UPLOADS)).isBetween(LIMIT * 78 / 100, LIMIT * 80 / 100);
        assertThat(events).contains("noisy refused");
        events.clear();

        holds.add(upload("quiet", LIMIT / 2));
        MemoryHold second = upload("quiet", LIMIT / 100);
        assertThat(events).containsExactly("quiet admitted");
        holds.remove(holds.size() - 1).release();
        run(1);
        assertThat(events).containsExactly("quiet admitted", "quiet admitted");

        second.release();
        holds.forEach(MemoryHold::release);
        assertThat(memory.totalBytes()).isZero();
    }
}
