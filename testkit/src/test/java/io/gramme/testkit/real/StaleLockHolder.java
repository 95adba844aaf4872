package io.gramme.testkit.real;

import io.gramme.client.Codec;
import io.gramme.client.FencedException;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Lease;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import java.time.Duration;

/**
 * A process that acquires a lock, prints its token and keeps writing with it, without checking its lease. {@link
 * StrongKeyWorkload} pauses it. It exits with 0 when a write is fenced.
 */
final class StaleLockHolder {
    private static final int MAX_WRITES = 2000;

    private StaleLockHolder() {}

    public static void main(String[] arguments) throws InterruptedException {
        try (GrammeClient client = GrammeClient.builder()
                .environment()
                .requestTimeout(Duration.ofSeconds(20))
                .build()) {
            StrongBucket<String, String> bucket =
                    client.strongBucket(StrongKeyWorkload.BUCKET, Codec.utf8(), Codec.utf8());
            Lease lease = client.locks(StrongKeyWorkload.BUCKET)
                    .acquire(StrongKeyWorkload.LOCK_NAME, Duration.ofSeconds(2), Duration.ofMinutes(1));
            StrongOptions fence = StrongOptions.defaults().withFence(lease.token());
            System.out.println(lease.token());
            for (int i = 0; i < MAX_WRITES; i++) {
                try {
                    bucket.put(StrongKeyWorkload.FENCED_KEY, "first holder", fence);
                } catch (FencedException e) {
                    System.exit(0);
                } catch (GrammeException failure) {
                    System.err.println(failure.getMessage());
                }
                Thread.sleep(10);
            }
        }
        System.exit(1);
    }
}
