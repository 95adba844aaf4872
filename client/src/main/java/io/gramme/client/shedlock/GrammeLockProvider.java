package io.gramme.client.shedlock;

import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.support.Utils;

/**
 * Stores ShedLock's locks in strong keys. Thread-safe.
 *
 * <p>A lock is a key with the lock's name, the holder's host name as its value, and {@code lockAtMostFor} as its TTL.
 * Extending and unlocking are conditional on the key's ETag, so a holder whose lock has expired cannot disturb the next
 * one. A {@link io.gramme.client.Lease} would not do, because it cannot be shortened to {@code lockAtLeastFor}.
 *
 * <p>A failed request throws a {@link LockException} whose cause is the {@link GrammeException}. The lock may then
 * remain held until its TTL has passed.
 */
public final class GrammeLockProvider implements ExtensibleLockProvider {
    private final StrongBucket<String, String> locks;

    /** @param bucket a bucket that holds no other strong keys; applications that share it share their locks */
    public GrammeLockProvider(GrammeClient client, String bucket) {
        this.locks = client.strongBucket(bucket, Codec.utf8(), Codec.utf8());
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration configuration) {
        return attempt("acquire", configuration, () -> {
            StrongOptions options = expiringAfter(configuration.getLockAtMostFor());
            return new HeldLock(
                    configuration,
                    locks.create(configuration.getName(), Utils.getHostname(), options)
                            .etag());
        });
    }

    /** Rounds up to whole milliseconds, and to at least one. */
    private static StrongOptions expiringAfter(Duration time) {
        Duration whole = time.truncatedTo(ChronoUnit.MILLIS);
        return StrongOptions.defaults().withTtl(whole.equals(time) && !time.isZero() ? time : whole.plusMillis(1));
    }

    /** Returns an empty result if the condition of the change is not met. */
    private static Optional<SimpleLock> attempt(
            String action, LockConfiguration configuration, Supplier<SimpleLock> change) {
        try {
            return Optional.of(change.get());
        } catch (PreconditionFailedException notOurs) {
            return Optional.empty();
        } catch (GrammeException e) {
            throw new LockException(
                    "could not " + action + " the lock '" + configuration.getName() + "': " + e.getMessage(), e);
        }
    }

    private final class HeldLock extends AbstractSimpleLock {
        private final String etag;

        HeldLock(LockConfiguration configuration, String etag) {
            super(configuration);
            this.etag = etag;
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration extended) {
            return attempt("extend", extended, () -> new HeldLock(extended, keepFor(extended.getLockAtMostFor())));
        }

        @Override
        protected void doUnlock() {
            attempt("release", lockConfiguration, () -> {
                Duration remaining = Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
                if (remaining.compareTo(Duration.ZERO) > 0) {
                    keepFor(remaining);
                } else {
                    locks.delete(
                            lockConfiguration.getName(),
                            StrongOptions.defaults().ifMatch(etag));
                }
                return this;
            });
        }

        /** Replaces the key's TTL, and returns its new ETag. */
        private String keepFor(Duration time) {
            StrongOptions options = expiringAfter(time).ifMatch(etag);
            return locks.put(lockConfiguration.getName(), Utils.getHostname(), options)
                    .etag();
        }
    }
}
