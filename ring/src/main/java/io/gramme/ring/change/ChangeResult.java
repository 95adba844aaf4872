package io.gramme.ring.change;

import io.gramme.ring.Refusal;
import io.gramme.ring.Ring;

/** The result of a ring change: the ring to propose, or a refusal. */
public sealed interface ChangeResult {
    record Changed(Ring next) implements ChangeResult {}

    record Refused(Refusal refusal) implements ChangeResult {}
}
