package io.gramme.node.cluster.topology;

import io.gramme.node.base.admission.Deadline;
import io.gramme.ring.Epoch;
import java.util.List;

/** The result of an operator's request to change the ring. */
public sealed interface PlanResult {
    /** The currently staged plan. */
    record Staged(PlanView plan) implements PlanResult {}

    /** Nothing is staged on this node. */
    record NothingStaged() implements PlanResult {}

    /** The staged plan differs from the one that the request named. */
    record EtagMismatch(String etag) implements PlanResult {}

    /** The request was refused. */
    record Refused(String reason, String text) implements PlanResult {}

    /** The planner threw an exception. The staged edits are unchanged. */
    record Failed(RuntimeException fault) implements PlanResult {}

    /**
     * The change was decided and takes effect in this epoch.
     *
     * @param strongHistoryAtRisk after a recovery, the partitions whose strong keys may have lost acknowledged changes
     */
    record Decided(Epoch epoch, List<Integer> strongHistoryAtRisk) implements PlanResult {
        public Decided {
            strongHistoryAtRisk = List.copyOf(strongHistoryAtRisk);
        }

        public Decided(Epoch epoch) {
            this(epoch, List.of());
        }
    }

    /** Another ring change was decided first, so the staged plan is obsolete. */
    record Superseded(String text) implements PlanResult {}

    /** No majority of the voters responded in time. If {@code mayTakeEffect}, the change may still be decided. */
    record Unknown(boolean mayTakeEffect) implements PlanResult {}

    /** Nothing was changed, because the deadline had passed. */
    record Late(Deadline deadline) implements PlanResult {}
}
