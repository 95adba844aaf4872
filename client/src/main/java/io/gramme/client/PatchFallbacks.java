package io.gramme.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Chooses between a patch with path operations and its {@linkplain EncodedPatch#fallback fallback}. A cluster below
 * feature level 5 rejects the former without effect, and the client then sends the latter. Thread-safe.
 *
 * <p>Such a cluster does not recognize the two as one patch, so a patch that may have been applied never changes its
 * form.
 */
final class PatchFallbacks {
    /** How long fallbacks are sent at once, before the client checks whether the level has risen. */
    static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);

    private volatile boolean isSupported;
    private volatile @Nullable Long rejectedNanos;

    /** Returns the form to send first. */
    EncodedPatch choose(EncodedPatch patch, long nowNanos) {
        Long sinceNanos = rejectedNanos;
        boolean wasRejected = !isSupported && sinceNanos != null && nowNanos - sinceNanos < RECHECK_INTERVAL.toNanos();
        return wasRejected ? patch.fallback() : patch;
    }

    /** Whether the cluster has applied path operations. Its feature level never falls. */
    boolean isSupported() {
        return isSupported;
    }

    /** Whether a failure calls for the fallback. Release 0.4.0 reports an unknown operation as an invalid patch. */
    boolean needsFallback(EncodedPatch sent, Throwable failure) {
        if (sent.fallbackJson() == null
                || !(Bucket.cause(failure) instanceof GrammeException rejection)
                || rejection.outcome() != Outcome.NONE) {
            return false;
        }
        String type = rejection.failure().type();
        return type.equals("older-members") || (type.equals("invalid-patch") && !isSupported);
    }

    void onApplied(EncodedPatch sent) {
        if (sent.fallbackJson() != null) {
            isSupported = true;
        }
    }

    /** Records that a fallback has succeeded, which shows that the rejected patch was valid. */
    void onFallbackApplied(long nowNanos) {
        rejectedNanos = nowNanos;
    }
}
