package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the SDK's strong keys and locks on real nodes. */
@WithGramme
class StrongKeysIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** A TTL that cannot pass during a test. */
    private static final Duration ONE_HOUR = Duration.ofHours(1);

    private static final StrongOptions DEFAULTS = StrongOptions.defaults();
    private static final long UNKNOWN_SUM = -1;

    private GrammeClient client;

    private static GrammeClient.Builder withLongTimeouts(RealCluster cluster) {
        return cluster.clientBuilder().requestTimeout(TIMEOUT).attemptTimeout(TIMEOUT);
    }

    private static StrongBucket<String, Long> numberBucket(GrammeClient client, String bucket) {
        return client.strongBucket(bucket, Codec.utf8(), Codec.decimal());
    }

    private static <T> List<T> concurrently(int count, LongFunction<CompletableFuture<T>> call) {
        return LongStream.range(0, count).mapToObj(call).toList().stream()
                .map(CompletableFuture::join)
                .toList();
    }

    @BeforeEach
    void connect(RealCluster cluster) {
        client = withLongTimeouts(cluster).build();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    @Test
    void readsWritesListsAndWatchesAKey() {
        StrongBucket<String, Long> bucket = numberBucket(client, "strong-basics");
        String key = "../a b%\n";
        List<Optional<StrongValue<Long>>> updates = new CopyOnWriteArrayList<>();
        try (Watch watch = bucket.watch(key, updates::add)) {
            StrongValue<Long> first = bucket.create(key, 1L);
            assertThat(bucket.get(key)).contains(first);
            StrongValue<Long> second = bucket.compareAndSet(key, first, 2L);
            assertThat(second.version()).isGreaterThan(first.version());
            assertThat(bucket.settle(key)).contains(second);
            Await.until(
                    watch + " saw " + updates, TIMEOUT, () -> updates.contains(Optional.of(second)) ? "" : "not yet");

            assertThatThrownBy(() -> bucket.create(key, 3L)).isInstanceOf(PreconditionFailedException.class);
            assertThatThrownBy(() -> bucket.compareAndSet(key, first, 3L))
                    .isInstanceOf(PreconditionFailedException.class);
            assertThatThrownBy(() -> bucket.delete(key, DEFAULTS.ifMatch(first.etag())))
                    .isInstanceOf(PreconditionFailedException.class);
            assertThatThrownBy(() -> bucket.add(key, Long.MAX_VALUE)).isInstanceOf(InvalidRequestException.class);
        }
        assertThat(bucket.allKeys(KeyQuery.all())).containsExactly(key);
        assertThat(client.bucket("strong-basics", Codec.utf8(), Codec.utf8()).get(key))
                .isEmpty();

        bucket.put(key, 5L, DEFAULTS.withTtl(ONE_HOUR));
        bucket.update(key, () -> 0L, current -> current + 1);
        assertThat(bucket.get(key).orElseThrow().expires()).isNotNull();
        bucket.delete(key);
        assertThat(bucket.get(key)).isEmpty();
    }

    /**
     * These are more adds than a key keeps receipts. If their proposer stalls and another takes over, the outcome of those
     * that it had received can therefore be unknown.
     */
    @Test
    void concurrentAddsAndUpdatesLoseNothing() {
        AsyncStrongBucket<String, Long> bucket =
                numberBucket(client, "strong-contest").async();
        List<Long> sums =
                concurrently(600, i -> bucket.add("added", 1).exceptionally(StrongKeysIT::unknownSum)).stream()
                        .filter(sum -> sum != UNKNOWN_SUM)
                        .toList();
        long total = bucket.add("added", 0).join();
        assertThat(total).isBetween((long) sums.size(), 600L);
        assertThat(sums).isNotEmpty().doesNotHaveDuplicates().allMatch(sum -> sum >= 1 && sum <= total);
        assertThat(concurrently(16, i -> bucket.update("updated", () -> 0L, current -> current + 1)))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 16).boxed().toList());
    }

    private static long unknownSum(Throwable failure) {
        assertThat(failure instanceof CompletionException ? failure.getCause() : failure)
                .isInstanceOfSatisfying(UnavailableException.class, unavailable -> {
                    assertThat(unavailable.failure().type()).isEqualTo("too-late");
                    assertThat(unavailable.outcome()).isEqualTo(Outcome.UNKNOWN);
                });
        return UNKNOWN_SUM;
    }

    @Test
    void aChangeWhoseResponseIsLostIsAppliedOnce(RealCluster cluster) {
        Set<String> seenRequestIds = ConcurrentHashMap.newKeySet();
        LossyWire wire = new LossyWire(request -> request.headers().containsKey("Idempotency-Key")
                && seenRequestIds.add(request.headers().get("Idempotency-Key")));
        try (GrammeClient lossy = withLongTimeouts(cluster).build(wire)) {
            StrongBucket<String, Long> bucket = numberBucket(lossy, "strong-lost");
            assertThat(List.of(bucket.add("sum", 2), bucket.add("sum", 3))).containsExactly(2L, 5L);
            bucket.create("name", 1L);
            assertThatThrownBy(() -> bucket.create("name", 2L))
                    .isInstanceOfSatisfying(
                            PreconditionFailedException.class,
                            failure -> assertThat(failure.outcome()).isEqualTo(Outcome.NONE));
            assertThat(bucket.update("name", () -> 0L, current -> current + 1)).isEqualTo(2);
            Lease lease = lossy.locks("strong-lost").acquire("lock", ONE_HOUR, Duration.ZERO);
            assertThat(lease.release().join()).isTrue();
            assertThat(wire.lostResponses()).isEqualTo(7);
        }
    }

    private static String failureOfRead(StrongBucket<String, Long> bucket) {
        try {
            bucket.get("k");
            return "";
        } catch (GrammeException e) {
            return e.toString();
        }
    }

    @Test
    void aRequestIdIsNotAppliedTwiceAfterItsReceiptIsDropped(RealCluster cluster) {
        StrongBucket<String, Long> bucket = numberBucket(client, "strong-ids");
        StrongOptions paymentOptions = DEFAULTS.withRequestId("payment-1");
        assertThat(bucket.add("k", 1000, paymentOptions)).isEqualTo(1000);
        try (GrammeClient other = withLongTimeouts(cluster).build()) {
            assertThat(numberBucket(other, "strong-ids").add("k", 1000, paymentOptions))
                    .isEqualTo(1000);
        }
        // Few at a time, so that each still has its receipt if it must be repeated.
        for (int round = 0; round < 30; round++) {
            concurrently(10, i -> bucket.async().add("k", 1));
        }

        // A proposer would still remember the receipt.
        cluster.killAll();
        cluster.startAll();
        cluster.awaitReady();
        Await.until("a read", Duration.ofSeconds(60), () -> failureOfRead(bucket));

        assertThatThrownBy(() -> bucket.add("k", 1000, paymentOptions))
                .isInstanceOfSatisfying(UnavailableException.class, failure -> {
                    assertThat(failure.failure().type()).isEqualTo("too-late");
                    assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
                });
        try (GrammeClient fresh = withLongTimeouts(cluster).build()) {
            assertThat(numberBucket(fresh, "strong-ids").add("k", 1, DEFAULTS.withRequestId("payment-2")))
                    .isEqualTo(1301);
        }
    }

    @Test
    void aBatchMixesPlainAndStrongOperationsInOrder() {
        StrongBucket<String, Long> bucket = numberBucket(client, "strong-batch");
        StrongValue<Long> initial = bucket.put("k", 1L, DEFAULTS.withFence(5));
        Batch batch = client.batch();
        CompletableFuture<StrongValue<Long>> swapped = batch.compareAndSet(bucket, "k", initial, 10L, DEFAULTS);
        CompletableFuture<Optional<StrongValue<Long>>> readAfterSwap = batch.get(bucket, "k");
        CompletableFuture<?> created = batch.create(bucket, "k", 0L, DEFAULTS);
        CompletableFuture<?> fenced = batch.delete(bucket, "k", DEFAULTS.withFence(4));
        CompletableFuture<Long> sum = batch.add(bucket, "k", -11, DEFAULTS);
        CompletableFuture<Optional<StrongValue<Long>>> absent = batch.get(bucket, "absent");
        CompletableFuture<?> plain =
                batch.put(client.bucket("strong-batch", Codec.utf8(), Codec.utf8()), "k", "v", Context.none());
        batch.send().join();

        assertThat(readAfterSwap.join()).contains(swapped.join());
        assertThatThrownBy(created::join).hasCauseInstanceOf(PreconditionFailedException.class);
        assertThatThrownBy(fenced::join).hasCauseInstanceOf(FencedException.class);
        assertThat(sum.join()).isEqualTo(-1);
        assertThat(absent.join()).isEmpty();
        assertThat(plain).isCompleted();
    }

    @Test
    void aWaiterGetsAReleasedLockAndFencesTheOldHolder() {
        Locks locks = client.locks("locks-turns").withOwner("a&b=c <ü>");
        Lease first = locks.acquire("jobs/1", ONE_HOUR, Duration.ZERO);
        assertThat(locks.tryAcquire("jobs/1", ONE_HOUR)).isEmpty();
        LockHolder holder = locks.holder("jobs/1").orElseThrow();
        assertThat(List.of(holder.name(), holder.owner(), holder.token()))
                .isEqualTo(List.of("jobs/1", "a&b=c <ü>", first.token()));
        assertThat(locks.all(KeyQuery.all())).containsExactly(holder);

        CompletableFuture<Lease> waiter = locks.async().acquire("jobs/1", ONE_HOUR, ONE_HOUR);
        first.close();
        try (Lease second =
                waiter.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join()) {
            StrongBucket<String, Long> bucket = numberBucket(client, "locks-turns");
            bucket.put("k", 2L, DEFAULTS.withFence(second.token()));
            assertThatThrownBy(() -> bucket.put("k", 1L, DEFAULTS.withFence(first.token())))
                    .isInstanceOf(FencedException.class);

            assertThat(locks.breakLock("k"))
                    .as("an ordinary value is not a lock")
                    .isEmpty();
            assertThat(bucket.get("k")).isPresent();
            assertThat(locks.breakLock("jobs/1")).map(LockHolder::token).contains(second.token());
            assertThat(second.release().join()).isFalse();
        }
    }

    @Test
    void aWaiterGetsTheLockOfAHolderThatStopsRenewing(RealCluster cluster) {
        long token;
        // The holder's clock stands still, so it accepts the short lease however late the grant arrives.
        LossyWire wire = new LossyWire(request -> false, () -> 0);
        try (GrammeClient abandoningClient = withLongTimeouts(cluster).build(wire)) {
            token = abandoningClient
                    .locks("locks-expiry")
                    .acquire("a", Duration.ofSeconds(1), TIMEOUT)
                    .token();
        }
        CompletableFuture<Lease> waiter = client.locks("locks-expiry").async().acquire("a", ONE_HOUR, ONE_HOUR);
        try (Lease lease =
                waiter.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join()) {
            assertThat(lease.token()).isGreaterThan(token);
        }
    }

    @Test
    void anInterruptEndsTheWaitForALock() throws Exception {
        Locks locks = client.locks("locks-interrupt");
        try (Lease lease = locks.acquire("a", ONE_HOUR, Duration.ZERO)) {
            FutureTask<Boolean> waiter = new FutureTask<>(() -> {
                assertThatThrownBy(() -> locks.acquire("a", ONE_HOUR, ONE_HOUR))
                        .isInstanceOf(CancellationException.class);
                return Thread.interrupted();
            });
            Thread thread = new Thread(waiter);
            thread.start();
            Await.until(
                    "the thread does not wait",
                    TIMEOUT,
                    () -> thread.getState() == Thread.State.WAITING ? "" : "it runs");
            thread.interrupt();
            assertThat(waiter.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(lease.isValid()).isTrue();
        }
    }
}
