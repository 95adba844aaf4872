package io.gramme.kafka;

import java.time.Duration;

/** The port through which a task reads the clock. */
interface Time {
    /** Returns the time since an arbitrary origin. It never decreases. */
    Duration elapsed();
}
