package io.gramme.ring.plan;

import io.gramme.ring.Refusal;

/** The result of planning: a plan or a refusal. */
public sealed interface Planning {
    record Planned(Plan plan) implements Planning {}

    record Refused(Refusal refusal) implements Planning {}
}
