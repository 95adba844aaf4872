package io.gramme.history;

import io.gramme.history.StrongCall.Kind;
import io.gramme.history.StrongReply.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** A correct strong key, written independently of the model, that produces histories of random requests. */
final class ReferenceKey {
    enum Workload {
        REGISTER,
        COUNTER,
        LOCK,
        MIXED
    }

    private static final int TTL = 60;

    private final SplittableRandom random;
    private final Workload workload;
    private final List<Operation<StrongAction>> history = new ArrayList<>();
    private String value;
    private boolean locked;
    private long version;
    private long token;
    private long fence;
    private long expiresAt = StrongCall.NEVER;

    ReferenceKey(long seed, Workload workload) {
        this.random = new SplittableRandom(seed);
        this.workload = workload;
    }

    /** Returns a history in which about {@code overlap} operations are in flight, and half of the pending apply. */
    List<Operation<StrongAction>> run(int size, int overlap, int pendingCount) {
        for (int i = 0; i < size; i++) {
            long now = 1000 + 2L * i;
            long start = now - random.nextInt(2 * overlap) * (random.nextInt(200) == 0 ? 10L : 1L);
            StrongCall call = call("v" + i, start);
            if (call.kind() != Kind.GET && random.nextInt(size) < pendingCount * 3 / 2) {
                if (random.nextBoolean()) {
                    apply(call, now);
                }
                history.add(new Operation<>("k", "c" + i, new StrongAction(call, null), start, Operation.PENDING));
            } else {
                StrongAction action = new StrongAction(call, apply(call, now));
                history.add(new Operation<>("k", "c" + i, action, start, now + random.nextInt(2 * overlap)));
            }
        }
        return history;
    }

    private StrongCall call(String uniqueValue, long start) {
        Workload chosen = workload == Workload.MIXED ? Workload.values()[random.nextInt(3)] : workload;
        int choice = random.nextInt(12);
        if (choice < 4) {
            return StrongCall.get();
        }
        if (chosen == Workload.COUNTER) {
            return StrongCall.add(1);
        }
        if (chosen == Workload.LOCK) {
            return switch (choice) {
                case 4, 5 -> StrongCall.renew(lastReported(start, true), start + TTL);
                case 6, 7 -> StrongCall.release(lastReported(start, true));
                case 8 -> StrongCall.delete();
                default -> StrongCall.acquire(uniqueValue, start + TTL);
            };
        }
        return switch (choice) {
            case 4 -> StrongCall.delete();
            case 5 -> StrongCall.put(uniqueValue).ifAbsent();
            case 6, 7 -> StrongCall.put(uniqueValue).ifVersion(lastReported(start, false));
            case 8 -> StrongCall.put(uniqueValue).expiringFrom(start + TTL);
            case 9 -> StrongCall.put(uniqueValue).withFencingToken(1 + start / 100 + random.nextInt(3));
            default -> StrongCall.put(uniqueValue);
        };
    }

    /** Returns the last version or token that a client can know at this time. */
    private long lastReported(long time, boolean lockToken) {
        for (int i = history.size() - 1; i >= 0; i--) {
            StrongAction action = history.get(i).action();
            if (history.get(i).end() < time
                    && action.reply().status() == Status.OK
                    && (!lockToken || action.call().kind() == Kind.ACQUIRE)) {
                return action.reply().version();
            }
        }
        return 1;
    }

    private StrongReply apply(StrongCall call, long now) {
        if (expiresAt <= now && random.nextBoolean()) {
            store(null, false, StrongCall.NEVER, now - 1);
        }
        return switch (call.kind()) {
            case GET ->
                value == null
                        ? StrongReply.absent()
                        : locked ? StrongReply.lockHeld(value, token) : StrongReply.value(value, version);
            case DELETE -> store(null, false, StrongCall.NEVER, now);
            case PUT, ADD -> write(call, now);
            case ACQUIRE -> {
                if (value != null) {
                    yield StrongReply.refused(locked ? Status.LOCK_HELD : Status.CONFLICT);
                }
                token = now;
                yield store(call.value(), true, call.earliestExpiry(), now);
            }
            case RENEW, RELEASE -> {
                if (!locked || token != call.token()) {
                    yield StrongReply.refused(Status.LOCK_LOST);
                }
                boolean isRenewal = call.kind() == Kind.RENEW;
                yield store(isRenewal ? value : null, isRenewal, call.earliestExpiry(), now);
            }
        };
    }

    private StrongReply write(StrongCall call, long now) {
        if (locked) {
            return StrongReply.refused(Status.CONFLICT);
        }
        if (call.expected() != StrongCall.ANY && call.expected() != (value == null ? StrongCall.ABSENT : version)) {
            return StrongReply.refused(Status.PRECONDITION_FAILED);
        }
        if (call.token() != 0 && call.token() < fence) {
            return StrongReply.refused(Status.FENCED);
        }
        fence = Math.max(fence, call.token());
        if (call.kind() == Kind.PUT) {
            return store(call.value(), false, call.earliestExpiry(), now);
        }
        if (value != null && value.startsWith("v")) {
            return StrongReply.refused(Status.NOT_A_NUMBER);
        }
        store(Long.toString((value == null ? 0 : Long.parseLong(value)) + call.amount()), false, expiresAt, now);
        return StrongReply.value(value, version);
    }

    private StrongReply store(String newValue, boolean lock, long expiry, long now) {
        value = newValue;
        locked = lock;
        expiresAt = expiry;
        version = now;
        return StrongReply.applied(version);
    }
}
