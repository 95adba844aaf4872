package io.gramme.client;

import static io.gramme.client.StrongResponses.absent;
import static io.gramme.client.StrongResponses.after;
import static io.gramme.client.StrongResponses.failed;
import static io.gramme.client.StrongResponses.failure;
import static io.gramme.client.StrongResponses.identities;
import static io.gramme.client.StrongResponses.pass;
import static io.gramme.client.StrongResponses.result;
import static io.gramme.client.StrongResponses.tooLate;
import static io.gramme.client.StrongResponses.value;
import static io.gramme.client.StrongResponses.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.Fate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Acquiring a lock, and the validity and renewal of its lease, on virtual time. */
class LocksTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Fate HELD = failed(409, "lock-held", "none");
    private static final Fate LOST = failed(409, "lock-lost", "none");
    private static final String ACQUIRE = "POST /v1/locks/jobs/a?ttl=3000ms";
    private static final String RENEW = "PUT /v1/locks/jobs/a?token=7&ttl=3000ms";
    private static final String RELEASE = "DELETE /v1/locks/jobs/a?token=7";
    private static final String READ = "GET /v1/locks/jobs/a";

    private final ScriptedCluster cluster = new ScriptedCluster(
            builder -> builder.requestTimeout(MINUTE).attemptTimeout(MINUTE).maxAttempts(1));
    private final AsyncLocks locks = cluster.client.locks("jobs").async();
    private final AtomicInteger losses = new AtomicInteger();

    private static Fate granted(long token) {
        return value(
                token,
                "{\"name\":\"a\",\"owner\":\"ann\",\"token\":\"" + token + "\",\"expires\":\"2027-01-01T00:00:00Z\"}");
    }

    private void respond(Fate... script) {
        cluster.responses.addAll(List.of(script));
    }

    private Lease acquire(Duration wait) {
        return result(cluster, locks.acquire("a", TTL, wait)).onLost(losses::incrementAndGet);
    }

    private List<Long> sendTimes() {
        long first = cluster.wire.data().get(0).atMillis();
        return cluster.wire.data().stream().map(sent -> sent.atMillis() - first).toList();
    }

    @Test
    void renewsEveryThirdOfTheTtlUntilItIsReleased() {
        respond(after(300, granted(7)), granted(7), granted(7), granted(7), written(9));
        Lease lease = acquire(Duration.ZERO);
        pass(cluster, 3200);
        assertThat(lease.isValid()).isTrue();

        CompletableFuture<Boolean> released = lease.release();
        assertThat(lease.isValid()).isFalse();
        assertThat(result(cluster, released)).isTrue();
        lease.close();

        assertThat(cluster.requests()).containsExactly(ACQUIRE, RENEW, RENEW, RENEW, RELEASE);
        assertThat(sendTimes()).containsExactly(0L, 1000L, 2000L, 3000L, 3500L);
        assertThat(cluster.wire.timers()).isZero();
        assertThat(losses).hasValue(0);
    }

    @Test
    void countsTheTtlFromBeforeTheAcquire() {
        respond(after(2000, granted(7)), Fate.silence());
        Lease lease = acquire(Duration.ZERO);
        pass(cluster, 999);
        assertThat(lease.isValid()).isTrue();
        pass(cluster, 1);
        assertThat(lease.isValid()).isFalse();
        assertThat(losses).hasValue(1);
    }

    @Test
    void countsTheTtlFromBeforeTheRenewal() {
        respond(granted(7), after(1500, granted(7)), Fate.silence());
        Lease lease = acquire(Duration.ZERO);
        pass(cluster, 3998);
        assertThat(lease.isValid()).isTrue();
        pass(cluster, 1);
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void aLateRenewalDoesNotReviveALease() {
        respond(granted(7), after(2500, granted(7)), written(9));
        Lease lease = acquire(Duration.ZERO);
        pass(cluster, 3600);
        assertThat(lease.isValid()).isFalse();
        lease.onLost(losses::incrementAndGet);
        assertThat(losses).hasValue(2);

        result(cluster, lease.release());
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RENEW, RELEASE);
    }

    @Test
    void aLeaseThatEndsDuringAPauseIsInvalidBeforeAnyTimerRuns() {
        respond(granted(7), after(500, granted(7)), Fate.silence());
        Lease lease = acquire(Duration.ZERO);
        pass(cluster, 1100);
        cluster.wire.skip(Duration.ofSeconds(2));
        assertThat(lease.isValid()).isFalse();

        pass(cluster, 1);
        assertThat(lease.isValid()).as("after the response to the renewal").isFalse();
        assertThat(losses).hasValue(1);
    }

    @Test
    void survivesFailedRenewalsButNotABrokenLock() {
        respond(
                granted(7),
                failed(503, "no-majority", "unknown"),
                Fate.reset(1),
                granted(7),
                granted(7),
                granted(7),
                LOST,
                LOST);
        Lease lease = acquire(Duration.ZERO);
        pass(cluster, 3500);
        assertThat(lease.isValid()).isTrue();
        pass(cluster, 1000);
        assertThat(lease.isValid()).isFalse();
        assertThat(losses).hasValue(1);
        assertThat(result(cluster, lease.release())).isFalse();
    }

    @Test
    void renewsWhileTheCallbackExecutorIsBlocked() {
        List<Runnable> callbacks = new ArrayList<>();
        ScriptedCluster busy = new ScriptedCluster(builder -> builder.executor(callbacks::add));
        busy.responses.addAll(Collections.nCopies(6, granted(7)));
        CompletableFuture<Lease> lease = busy.client.locks("jobs").async().acquire("a", TTL, Duration.ZERO);
        pass(busy, 10);
        callbacks.remove(0).run();
        pass(busy, 5000);
        assertThat(lease.join().isValid()).isTrue();
    }

    @Test
    void releasesALeaseThatIsOverWhenItArrives() {
        respond(after(3000, granted(7)), written(9));
        assertThat(failure(cluster, locks.acquire("a", TTL, Duration.ZERO)))
                .isInstanceOf(QuorumTimeoutException.class)
                .hasMessageContainingAll("use a longer TTL", "outcome UNKNOWN");
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RELEASE);
    }

    @Test
    void waitsWithAWatchAndThenRestartsTheTtl() {
        respond(HELD, granted(5), after(4000, granted(6)), after(4000, absent()), granted(7));
        assertThat(acquire(MINUTE).isValid()).isTrue();
        assertThat(cluster.requests()).containsExactly(ACQUIRE, READ, READ, READ, ACQUIRE);
        assertThat(cluster.request(2).headers()).containsKey("Prefer").containsEntry("If-None-Match", "\"e5\"");
        assertThat(identities(cluster)).containsExactly("id-1 1", "id-2 1");
    }

    @Test
    void triesOnceMoreWhenTheWaitIsOver() {
        respond(HELD, granted(5), Fate.silence(), HELD, HELD);
        assertThat(failure(cluster, locks.acquire("a", TTL, Duration.ofSeconds(5))))
                .isInstanceOf(LockHeldException.class);
        assertThat(sendTimes()).endsWith(5000L);
        assertThat(result(cluster, locks.tryAcquire("a", TTL))).isEmpty();
    }

    @Test
    void repeatsAnAcquireWithAnUnknownOutcomeAndKeepsItsStart() {
        respond(Fate.reset(2000), granted(7), Fate.silence());
        Lease lease = acquire(MINUTE);
        assertThat(identities(cluster)).containsExactly("id-1 1", "id-1 1 repeat");
        pass(cluster, 1000);
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void continuesWithANewChangeIfARepeatIsTooLate() {
        respond(Fate.reset(1), tooLate(40, "unknown"), granted(47));
        assertThat(acquire(MINUTE).token()).isEqualTo(47);
        assertThat(identities(cluster)).containsExactly("id-1 1", "id-1 1 repeat", "id-2 40");
    }

    @Test
    void reportsAnUnknownOutcomeIfTheHolderMayBeItsOwnAbandonedChange() {
        respond(Fate.reset(1), tooLate(40, "unknown"), HELD, Fate.silence(), HELD);
        assertThat(failure(cluster, locks.acquire("a", TTL, Duration.ofSeconds(5))))
                .isInstanceOfSatisfying(
                        LockHeldException.class,
                        held -> assertThat(held.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test
    void failsIfItMayNotWatchTheLock() {
        respond(HELD, failed(403, "forbidden", "none"));
        assertThat(failure(cluster, locks.acquire("a", TTL, MINUTE))).isInstanceOf(AuthException.class);
    }

    @Test
    void releasesALockThatIsGrantedAfterTheCallWasCancelled() {
        respond(granted(7), written(9));
        locks.acquire("a", TTL, MINUTE).cancel(false);
        pass(cluster, 5000);
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RELEASE);
    }

    @Test
    void closingTheClientLosesLeasesAndEndsWaits() {
        respond(granted(7), HELD, Fate.silence());
        Lease lease = acquire(Duration.ZERO);
        CompletableFuture<Lease> waiting = locks.acquire("a", TTL, MINUTE);
        pass(cluster, 10);
        cluster.client.close();
        assertThat(lease.isValid()).isFalse();
        assertThat(losses).hasValue(1);
        assertThat(failure(cluster, waiting)).hasMessageContaining("the client is closed");
        lease.close();
    }

    @Test
    void breaksOnlyTheLeaseThatItHasRead() {
        respond(granted(7), written(9));
        assertThat(result(cluster, locks.breakLock("a")))
                .contains(new LockHolder("a", "ann", 7, Instant.parse("2027-01-01T00:00:00Z")));
        assertThat(cluster.requests()).containsExactly(READ, RELEASE);

        respond(granted(7), LOST, absent());
        assertThat(result(cluster, locks.breakLock("a"))).isEmpty();
        assertThat(result(cluster, locks.breakLock("a"))).isEmpty();
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> locks.acquire("a", Duration.ofMillis(999), MINUTE))
                .hasMessageContaining("1 second to 24 hours");
        assertThatThrownBy(() -> locks.acquire("a", Duration.ofHours(25), MINUTE))
                .hasMessageContaining("PT25H");
        assertThatThrownBy(() -> locks.acquire("a", TTL, MINUTE.negated())).hasMessageContaining("Duration.ZERO");
        assertThatThrownBy(() -> cluster.client.locks("jobs").withOwner("é".repeat(128)))
                .hasMessageContaining("not 256");
    }
}
