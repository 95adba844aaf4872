package io.gramme.node.cluster.register;

import io.gramme.node.cluster.register.Reply.Vote;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An acceptor's durable state: the newest known decision and its votes in undecided (open) registers. At most
 * {@link #MAX_OPEN} are open. A decision closes every register of its cluster up to its own id.
 *
 * @param newest the latest decision, or {@code null} before the first
 * @param undecidedRegisters promises and accepted values of undecided registers, by id; unmodifiable
 */
public record AcceptorState(@Nullable Decision newest, SortedMap<RegisterId, RegisterState> undecidedRegisters) {
    /** Maximum number of open registers. One is normal; failed bootstraps and recoveries leave more. */
    public static final int MAX_OPEN = 8;

    /** The state of an acceptor that has never voted. */
    public static final AcceptorState EMPTY = new AcceptorState(null, new TreeMap<>());

    /** @throws IllegalArgumentException if more than {@link #MAX_OPEN} registers are open, or a decided one is open */
    public AcceptorState {
        if (undecidedRegisters.size() > MAX_OPEN) {
            throw new IllegalArgumentException(undecidedRegisters.size() + " open registers exceed " + MAX_OPEN);
        }
        for (RegisterId id : undecidedRegisters.keySet()) {
            if (newest != null && newest.closes(id)) {
                throw new IllegalArgumentException("register " + id + " is open below the decision " + newest.id());
            }
        }
        undecidedRegisters = Collections.unmodifiableSortedMap(new TreeMap<>(undecidedRegisters));
    }

    /**
     * An acceptor's state in one register.
     *
     * @param promised ballots below this one are rejected
     * @param accepted the value accepted with the highest ballot, or {@code null}
     */
    public record RegisterState(Ballot promised, @Nullable Vote accepted) {
        static final RegisterState NONE = new RegisterState(Ballot.NONE, null);

        /** @throws IllegalArgumentException if the accepted ballot is above the promised one */
        public RegisterState {
            if (accepted != null && accepted.ballot().isAbove(promised)) {
                throw new IllegalArgumentException("accepted " + accepted.ballot() + " above promised " + promised);
            }
        }
    }

    RegisterState stateOf(RegisterId id) {
        return undecidedRegisters.getOrDefault(id, RegisterState.NONE);
    }

    AcceptorState with(RegisterId id, RegisterState register) {
        SortedMap<RegisterId, RegisterState> registers = new TreeMap<>(undecidedRegisters);
        registers.put(id, register);
        return new AcceptorState(newest, registers);
    }

    /** Returns the state after learning a decision, without the registers that it closes. */
    AcceptorState withDecision(Decision decision) {
        SortedMap<RegisterId, RegisterState> remaining = new TreeMap<>();
        for (Map.Entry<RegisterId, RegisterState> entry : undecidedRegisters.entrySet()) {
            if (!decision.closes(entry.getKey())) {
                remaining.put(entry.getKey(), entry.getValue());
            }
        }
        return new AcceptorState(decision, remaining);
    }
}
