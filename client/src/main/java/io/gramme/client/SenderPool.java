package io.gramme.client;

import io.gramme.ring.Key;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The idle senders of one client. A sender numbers its patches, so that the owners of a document recognize a repeat.
 * Thread-safe.
 *
 * <p>Each patch leaves a receipt in the document, and drops the earlier receipts of its sender there. A receipt may be
 * dropped only if no second copy of its patch can exist. So a sender has one patch in flight at a time, and is never
 * used again if any attempt other than the one that succeeded may have had an effect.
 *
 * <p>Idle senders wait in stacks that are striped by the hash of the key. A key therefore gets the same senders again,
 * and keeps about one receipt per concurrent caller.
 */
final class SenderPool {
    /** A patch counts once if its attempts arrive within 60 seconds. The rest is a margin for delays on the way. */
    static final Duration RETRY_WINDOW = Duration.ofSeconds(50);

    static final String HEADER = "Gramme-Sequence";
    static final int STRIPES = 1024;

    /** The size of one stack. A document keeps no more receipts than this. */
    static final int MAX_IDLE = 1024;

    /** After a longer pause, this process may be one of several copies of a snapshot. Only the wall clock shows that. */
    private static final long MAX_IDLE_MILLIS = 10_000;

    private final Stripe[] stripes = new Stripe[STRIPES];

    /** @param newId returns a globally unique name of up to 40 letters, digits and hyphens */
    SenderPool(Supplier<String> newId) {
        for (int i = 0; i < STRIPES; i++) {
            stripes[i] = new Stripe(newId);
        }
    }

    /** Returns the {@code Gramme-Repeat} for an attempt that follows a write's first by the given time. */
    static String repeatHeaderValue(long elapsedNanos) {
        return elapsedNanos > RETRY_WINDOW.toNanos() ? "late" : "true";
    }

    /** Returns a sender, with its next number, for the exclusive use of one patch. */
    Sender acquire(Key key, long wallMillis) {
        return stripes[key.hashCode() & (STRIPES - 1)].acquire(wallMillis);
    }

    /** One sender. Between {@link #acquire} and {@link #release} it belongs to one patch. */
    static final class Sender {
        private final Stripe stripe;
        private final String name;
        private long number;
        private @Nullable Sender nextIdle;

        private Sender(Stripe stripe, String name) {
            this.stripe = stripe;
            this.name = name;
        }

        /** Returns {@code SENDER:NUMBER} for the current patch. */
        String sequence() {
            return name + ":" + number;
        }

        /**
         * Ends the current patch. Must be called at most once for it.
         *
         * @param unconfirmedOutcome the possible effect of all its attempts, except for one that succeeded
         */
        void release(Outcome unconfirmedOutcome) {
            if (unconfirmedOutcome == Outcome.NONE) {
                stripe.push(this);
            }
        }
    }

    private static final class Stripe {
        private final Supplier<String> newId;

        /** The start of its senders' names. Set before the first sender is created. */
        private String namePrefix = "";

        private @Nullable Sender top;
        private int idleCount;
        private long createdCount;
        private long usedMillis;

        Stripe(Supplier<String> newId) {
            this.newId = newId;
        }

        synchronized Sender acquire(long wallMillis) {
            if (Math.abs(wallMillis - usedMillis) > MAX_IDLE_MILLIS) {
                top = null;
                idleCount = 0;
                createdCount = 0;
            }
            usedMillis = wallMillis;
            Sender sender = top;
            if (sender == null) {
                namePrefix = createdCount == 0 ? newId.get() : namePrefix;
                sender = new Sender(this, namePrefix + "_" + ++createdCount);
            } else {
                top = sender.nextIdle;
                sender.nextIdle = null;
                idleCount--;
            }
            sender.number++;
            return sender;
        }

        synchronized void push(Sender sender) {
            if (idleCount < MAX_IDLE) {
                sender.nextIdle = top;
                top = sender;
                idleCount++;
            }
        }
    }
}
