package io.gramme.ring.change;

import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;

/** The result of a ring change: the ring to propose, or a refusal. */
public sealed interface Change {
    record Changed(Ring next) implements Change {}

    record Refused(Refusal refusal) implements Change {}
}
