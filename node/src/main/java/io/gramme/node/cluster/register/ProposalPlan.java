package io.gramme.node.cluster.register;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a proposal.
 *
 * @param id the register
 * @param acceptors the distinct numbers of the register's acceptors, 1 to {@link #MAX_ACCEPTORS} of them
 * @param value the value to propose, or {@code null} for a read: an identity round that completes any value it finds
 * @param node the proposer's node number
 * @param nonce a random number, new for every proposal
 * @param budgetMillis the time after which the proposal gives up, at least 1
 * @param phaseMillis how long a phase of the first attempt waits for a majority, at least 1
 */
public record ProposalPlan(
        RegisterId id,
        List<Integer> acceptors,
        @Nullable Value value,
        int node,
        long nonce,
        long budgetMillis,
        long phaseMillis) {
    /** Maximum number of acceptors. Rings name 1, 3 or 5, but the list of initial members may be longer. */
    public static final int MAX_ACCEPTORS = 64;

    /** @throws IllegalArgumentException if the acceptors are empty, too many or not distinct, or a duration is 0 */
    public ProposalPlan {
        acceptors = List.copyOf(acceptors);
        if (acceptors.isEmpty() || acceptors.size() > MAX_ACCEPTORS) {
            throw new IllegalArgumentException("invalid group of " + acceptors.size() + " acceptors");
        }
        if (acceptors.stream().distinct().count() != acceptors.size()) {
            throw new IllegalArgumentException("duplicate acceptor in " + acceptors);
        }
        if (budgetMillis < 1 || phaseMillis < 1) {
            throw new IllegalArgumentException(
                    "durations must be positive: budget " + budgetMillis + " ms, phase " + phaseMillis + " ms");
        }
    }

    int majority() {
        return acceptors.size() / 2 + 1;
    }
}
