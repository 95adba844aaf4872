package io.gramme.cli.verify;

import io.gramme.client.GrammeException;
import io.gramme.client.Outcome;
import io.gramme.history.HistoryWriter;
import io.gramme.history.Linearizability;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongCall.Kind;
import io.gramme.history.StrongHistory;
import io.gramme.history.StrongReply;
import io.gramme.history.StrongReply.Status;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Records the operations of one workload on strong keys or locks, and checks their linearizability. Thread-safe. */
final class StrongRecorder {
    private static final int HEAP_BYTES_PER_CONFIGURATION = 1000;

    private final StrongHistory history;
    private final OperationCounts counts = new OperationCounts();
    private final Set<String> keys = ConcurrentHashMap.newKeySet();

    StrongRecorder(HistoryWriter writer) {
        this.history = new StrongHistory(writer);
    }

    OperationCounts counts() {
        return counts;
    }

    Set<String> keys() {
        return new TreeSet<>(keys);
    }

    /** Records the start of an operation that the caller ends. */
    StrongHistory.Entry invoke(VerifyClient client, String key, StrongCall call) {
        keys.add(key);
        return history.invoke(key, client.name(), call, client.clock().nowNanos());
    }

    /** Makes one SDK call, and returns whether it had a definite response. */
    boolean perform(VerifyClient client, String key, StrongCall call, Supplier<StrongReply> request) {
        StrongHistory.Entry entry = invoke(client, key, call);
        StrongReply reply;
        try {
            reply = request.get();
        } catch (GrammeException failure) {
            reply = toRejection(failure);
            if (reply == null) {
                boolean unknown = isOutcomeUnknown(call, failure);
                if (unknown) {
                    entry.recordUnknown(failure.failure().type(), client.clock().nowNanos());
                } else {
                    entry.recordFailure(failure.failure().type(), client.clock().nowNanos());
                }
                counts.onFailed(failure, unknown);
                return false;
            }
        }
        entry.recordReply(reply, client.clock().nowNanos());
        // A delete proves nothing, because it also succeeds on a key that was never written.
        counts.onCompleted(call.kind() != Kind.GET && call.kind() != Kind.DELETE && reply.status() == Status.OK);
        return true;
    }

    private static @Nullable StrongReply toRejection(GrammeException failure) {
        for (Status reason : Status.values()) {
            if (failure.outcome() == Outcome.NONE && failure.failure().type().equals(reason.toString())) {
                return StrongReply.refused(reason);
            }
        }
        return null;
    }

    /** The SDK releases a lease that arrives after its TTL and reports no effect, but others may have seen it held. */
    private static boolean isOutcomeUnknown(StrongCall call, GrammeException failure) {
        boolean isLateAcquire =
                call.kind() == Kind.ACQUIRE && failure.failure().type().equals("client-timeout");
        return call.kind() != Kind.GET && (isLateAcquire || failure.outcome() != Outcome.NONE);
    }

    Verdict check() {
        long maxConfigurations = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONFIGURATION;
        return LinearizabilityCheck.check(
                history, (int) Math.min(Linearizability.MAX_CONFIGURATIONS, maxConfigurations));
    }
}
