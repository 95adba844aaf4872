package io.gramme.ring.plan;

import io.gramme.ring.Refusal;

/** The result of planning: a plan or a refusal. */
public sealed interface PlanningResult {
    record Planned(Plan plan) implements PlanningResult {}

    record Refused(Refusal refusal) implements PlanningResult {}
}
