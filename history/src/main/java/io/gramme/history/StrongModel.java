package io.gramme.history;

import io.gramme.history.StrongCall.Kind;
import io.gramme.history.StrongReply.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of a strong key, which is absent, holds a value or is a held lock.
 *
 * <p>Every change has a higher version than all earlier ones, and a lock's token is the version of its grant. The
 * version of a pending change is unknown until a response reveals it. A value or lease may expire at any time after its
 * earliest time. An absent key may forget its fencing token at any time, because its tombstone may be purged. If
 * several reasons to refuse a request apply, the response may name any of them.
 */
public final class StrongModel implements Model<StrongModel.State, StrongAction> {
    private static final long UNKNOWN = 0;
    private static final String NEVER_READ = "(a value that no response contains)";

    /**
     * @param value the value or the lock's owner; {@code null} if the key is absent
     * @param version the version, or 0 if the key is absent or no response has revealed it
     * @param highestVersion the highest version so far that is known
     * @param token the lock's token, or 0 if no response has revealed it
     * @param highestFencingToken the highest fencing token of an accepted write
     */
    public record State(
            @Nullable String value,
            boolean locked,
            long version,
            long highestVersion,
            long token,
            long highestFencingToken,
            long expiresFrom) {
        static State absent(long highestVersion, long highestFencingToken) {
            return new State(null, false, UNKNOWN, highestVersion, UNKNOWN, highestFencingToken, StrongCall.NEVER);
        }

        boolean holdsValue() {
            return value != null && !locked;
        }

        /** Returns this state if it can have the reported version, which is known from then on. */
        @Nullable
        State withVersion(long reported) {
            if (reported == UNKNOWN || reported == version) {
                return this;
            }
            if (value == null || version != UNKNOWN || reported <= highestVersion) {
                return null;
            }
            long lockToken = locked && token == UNKNOWN ? reported : token;
            return new State(value, locked, reported, reported, lockToken, highestFencingToken, expiresFrom);
        }
    }

    @Override
    public State initialState() {
        return State.absent(0, 0);
    }

    @Override
    public @Nullable State nextState(State before, StrongAction action) {
        StrongCall call = action.call();
        StrongReply reply = action.reply();
        if (reply != null && isReadOnly(action)) {
            return checkReadOnlyReply(before, call, reply);
        }
        State state = withExpectedVersion(before, call);
        if (call.kind() == Kind.GET || isRefused(state, call)) {
            return reply == null ? state : null;
        }
        State changed = changed(state, call);
        if (reply == null) {
            return changed;
        }
        if (changed.value() != null) {
            return valueMatches(reply, changed) ? changed.withVersion(reply.version()) : null;
        }
        if (reply.version() == UNKNOWN) {
            return changed;
        }
        return reply.version() > state.highestVersion()
                ? State.absent(reply.version(), changed.highestFencingToken())
                : null;
    }

    /**
     * A history has only the token of a lock that was read, so a condition may be first to reveal a renewal's version.
     */
    private static State withExpectedVersion(State state, StrongCall call) {
        State revealed = state.locked() && call.expected() > 0 ? state.withVersion(call.expected()) : null;
        return revealed == null ? state : revealed;
    }

    /** Checks the response to a read or a refusal. */
    private static @Nullable State checkReadOnlyReply(State state, StrongCall call, StrongReply reply) {
        if (reply.status() == Status.OK) {
            return state.holdsValue() && valueMatches(reply, state) ? state.withVersion(reply.version()) : null;
        }
        if (!refusalApplies(reply.status(), state, call) || !valueMatches(reply, state)) {
            return null;
        }
        if (reply.status() == Status.LOCK_HELD && state.token() != UNKNOWN) {
            return reply.version() == UNKNOWN || reply.version() == state.token() ? state : null;
        }
        return state.withVersion(reply.version());
    }

    private static boolean valueMatches(StrongReply reply, State state) {
        return reply.value() == null || reply.value().equals(state.value());
    }

    private static boolean isRefused(State state, StrongCall call) {
        for (Status reason : Status.values()) {
            if (refusalApplies(reason, state, call)) {
                return true;
            }
        }
        return false;
    }

    private static boolean refusalApplies(Status reason, State state, StrongCall call) {
        Kind kind = call.kind();
        boolean byHolder = kind == Kind.RENEW || kind == Kind.RELEASE;
        return switch (reason) {
            case OK -> false;
            case KEY_NOT_FOUND -> kind == Kind.GET && state.value() == null;
            case LOCK_HELD -> (kind == Kind.GET || kind == Kind.ACQUIRE) && state.locked();
            case LOCK_LOST -> byHolder && !(state.locked() && state.token() == call.token());
            case PRECONDITION_FAILED -> !meetsCondition(state, call.expected());
            case FENCED -> !byHolder && call.token() != 0 && call.token() < state.highestFencingToken();
            case NOT_A_NUMBER -> kind == Kind.ADD && sum(state.value(), call.amount()) == null;
            case CONFLICT ->
                kind == Kind.ACQUIRE ? state.holdsValue() : (state.locked() && (kind == Kind.PUT || kind == Kind.ADD));
        };
    }

    private static boolean meetsCondition(State state, long expected) {
        if (expected == StrongCall.ABSENT || expected == StrongCall.PRESENT) {
            return (state.value() == null) == (expected == StrongCall.ABSENT);
        }
        return expected == StrongCall.ANY || expected == state.version();
    }

    /** Applies a change that is not refused. Its version is still unknown. */
    private static State changed(State state, StrongCall call) {
        long highestVersion = state.highestVersion();
        long highestFencingToken = Math.max(state.highestFencingToken(), call.token());
        long expiresFrom = call.earliestExpiry();
        return switch (call.kind()) {
            case GET -> state;
            case PUT ->
                new State(call.value(), false, UNKNOWN, highestVersion, UNKNOWN, highestFencingToken, expiresFrom);
            case DELETE -> State.absent(highestVersion, highestFencingToken);
            case ADD -> {
                long expiry = state.value() == null ? expiresFrom : state.expiresFrom();
                yield new State(
                        sum(state.value(), call.amount()),
                        false,
                        UNKNOWN,
                        highestVersion,
                        UNKNOWN,
                        highestFencingToken,
                        expiry);
            }
            case ACQUIRE ->
                new State(
                        call.value(), true, UNKNOWN, highestVersion, UNKNOWN, state.highestFencingToken(), expiresFrom);
            case RENEW ->
                new State(
                        state.value(),
                        true,
                        UNKNOWN,
                        highestVersion,
                        state.token(),
                        state.highestFencingToken(),
                        expiresFrom);
            case RELEASE -> State.absent(highestVersion, state.highestFencingToken());
        };
    }

    private static @Nullable String sum(@Nullable String value, long amount) {
        try {
            return Long.toString(Math.addExact(value == null ? 0 : Long.parseLong(value), amount));
        } catch (NumberFormatException | ArithmeticException e) {
            return null;
        }
    }

    @Override
    public @Nullable State spontaneousChange(State state, long now) {
        if (state.value() == null) {
            return state.highestFencingToken() == 0 ? null : State.absent(state.highestVersion(), 0);
        }
        return state.expiresFrom() <= now ? State.absent(state.highestVersion(), state.highestFencingToken()) : null;
    }

    @Override
    public boolean isReadOnly(StrongAction action) {
        StrongReply reply = action.reply();
        return action.call().kind() == Kind.GET || (reply != null && reply.status() != Status.OK);
    }

    @Override
    public long rank(StrongAction action) {
        StrongReply reply = action.reply();
        if (reply == null || reply.status() == Status.LOCK_HELD) {
            return 0; // a token may be older than the version
        }
        return reply.version();
    }

    /** A value that may expire earlier can also stay as long as the other. */
    @Override
    public boolean canReplace(StrongAction action, StrongAction other) {
        long otherExpiry = other.call().earliestExpiry();
        return action.call().earliestExpiry() <= otherExpiry
                && action.call().expiringFrom(otherExpiry).equals(other.call());
    }

    @Override
    public Simplifier<StrongAction> simplifier(List<Operation<StrongAction>> history) {
        Set<String> observableValues = new HashSet<>();
        for (Operation<StrongAction> operation : history) {
            StrongReply reply = operation.action().reply();
            String written = operation.action().call().value();
            if (reply != null && reply.value() != null) {
                observableValues.add(reply.value());
            } else if (reply == null && written != null && sum(written, 0) != null) {
                observableValues.add(written); // an add can reveal a number
            }
        }
        return (action, now) -> {
            StrongCall call = action.call();
            if (call.value() != null && !observableValues.contains(call.value())) {
                call = call.withValue(NEVER_READ);
            }
            return new StrongAction(call.earliestExpiry() <= now ? call.expiringFrom(Long.MIN_VALUE) : call, null);
        };
    }
}
