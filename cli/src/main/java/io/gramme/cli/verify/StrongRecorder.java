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
    private final Tally tally = new Tally();
    private final Set<String> keys = ConcurrentHashMap.newKeySet();

    StrongRecorder(HistoryWriter writer) {
        this.history = new StrongHistory(writer);
    }

    Tally tally() {
        return tally;
    }

    Set<String> keys() {
        return new TreeSet<>(keys);
    }

    /** Records the start of an operation that the caller ends. */
    StrongHistory.Entry invoke(VerifyClient client, String key, StrongCall call) {
        keys.add(key);
        return history.invoke(key, client.name(), call, client.timeline().now());
    }

    /** Makes one SDK call, and returns whether it had a definite response. */
    boolean perform(VerifyClient client, String key, StrongCall call, Supplier<StrongReply> request) {
        StrongHistory.Entry entry = invoke(client, key, call);
        StrongReply reply;
        try {
            reply = request.get();
        } catch (GrammeException failure) {
            reply = refusal(failure);
            if (reply == null) {
                boolean unknown = mayHaveEffect(call, failure);
                if (unknown) {
                    entry.unknown(failure.failure().type(), client.timeline().now());
                } else {
                    entry.failed(failure.failure().type(), client.timeline().now());
                }
                tally.onFailed(failure, unknown);
                return false;
            }
        }
        entry.completed(reply, client.timeline().now());
        // A delete proves nothing, because it also succeeds on a key that was never written.
        tally.onCompleted(call.kind() != Kind.GET && call.kind() != Kind.DELETE && reply.status() == Status.OK);
        return true;
    }

    private static @Nullable StrongReply refusal(GrammeException failure) {
        for (Status reason : Status.values()) {
            if (failure.outcome() == Outcome.NONE && failure.failure().type().equals(reason.toString())) {
                return StrongReply.refused(reason);
            }
        }
        return null;
    }

    /** The SDK releases a lease that arrives after its TTL and reports no effect, but others may have seen it held. */
    private static boolean mayHaveEffect(StrongCall call, GrammeException failure) {
        boolean late = call.kind() == Kind.ACQUIRE && failure.failure().type().equals("client-timeout");
        return call.kind() != Kind.GET && (late || failure.outcome() != Outcome.NONE);
    }

    Verdict check() {
        long affordable = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CONFIGURATION;
        return LinearizabilityCheck.verdict(history, (int) Math.min(Linearizability.MAX_CONFIGURATIONS, affordable));
    }
}
