package io.gramme.history;

import io.gramme.history.HistoryWriter.CompletionType;
import io.gramme.history.HistoryWriter.ExactLong;
import io.gramme.history.HistoryWriter.Invocation;
import io.gramme.history.HistoryWriter.Keyword;
import io.gramme.history.StrongCall.Kind;
import io.gramme.history.StrongReply.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records what clients observe of strong keys and locks, and checks it against {@link StrongModel}. Thread-safe.
 *
 * <p>One call with all its retries is one operation. Times are nanoseconds on one clock. An operation with the outcome
 * {@code none} is left out of the check, so any trace of it is a violation. One that has not ended counts as unknown.
 */
public final class StrongHistory {
    private final HistoryWriter writer;
    private final List<Entry> entries = new ArrayList<>();

    /** @param writer receives every event; the caller closes it */
    public StrongHistory(HistoryWriter writer) {
        this.writer = writer;
    }

    /** One operation. At most one of its methods is called, once. */
    public final class Entry {
        private @Nullable Invocation invocation;
        private Operation<StrongAction> operation;
        private boolean withoutEffect;

        private Entry(Operation<StrongAction> operation, Invocation invocation) {
            this.operation = operation;
            this.invocation = invocation;
            this.withoutEffect = operation.action().call().kind() == Kind.GET;
        }

        /** Records a success or a definite refusal. */
        public void recordReply(StrongReply reply, long now) {
            StrongCall call = operation.action().call();
            synchronized (StrongHistory.this) {
                StrongAction action = new StrongAction(call, reply);
                operation = new Operation<>(operation.key(), operation.client(), action, operation.start(), now);
                withoutEffect = false;
            }
            boolean ok = reply.status() == Status.OK || call.kind() == Kind.GET;
            end(ok ? CompletionType.OK : CompletionType.FAIL, fields(call, reply), now);
        }

        /** Records a failure with the outcome {@code none}. */
        public void recordFailure(String error, long now) {
            synchronized (StrongHistory.this) {
                withoutEffect = true;
            }
            end(CompletionType.FAIL, Map.of("error", error), now);
        }

        /** Records a failure with an unknown outcome: a change may take effect at any later time. */
        public void recordUnknown(String error, long now) {
            boolean isRead = operation.action().call().kind() == Kind.GET;
            end(isRead ? CompletionType.FAIL : CompletionType.INFO, Map.of("error", error), now);
        }

        private void end(CompletionType type, Map<String, Object> result, long now) {
            writer.complete(Objects.requireNonNull(invocation, "the operation has already ended"), type, result, now);
            invocation = null; // it is larger than the rest of the entry
        }
    }

    /** Records the start of an operation, before its first attempt is sent. */
    public synchronized Entry invoke(String key, String client, StrongCall call, long now) {
        Entry entry = new Entry(
                new Operation<>(key, client, new StrongAction(call, null), now, Operation.PENDING),
                writer.invoke(call.kind().toString(), key, client, fields(call), now));
        entries.add(entry);
        return entry;
    }

    /** Returns the operations that completed or may have taken effect. */
    public synchronized List<Operation<StrongAction>> operations() {
        return entries.stream()
                .filter(entry -> !entry.withoutEffect)
                .map(entry -> entry.operation)
                .toList();
    }

    /** Returns the operation that tried to write this value to a key and was reported as not applied, if any. */
    public synchronized @Nullable Operation<StrongAction> rejectedWrite(String key, String value) {
        for (Entry entry : entries) {
            StrongAction action = entry.operation.action();
            boolean rejected = entry.withoutEffect
                    || (action.reply() != null && action.reply().status() != Status.OK);
            if (rejected
                    && entry.operation.key().equals(key)
                    && value.equals(action.call().value())) {
                return entry.operation;
            }
        }
        return null;
    }

    /** Checks all keys. Only {@link CheckResult.Linearizable} is a pass. */
    public CheckResult check() {
        return Linearizability.check(new StrongModel(), operations());
    }

    private static Map<String, Object> fields(StrongCall call) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (call.value() != null) {
            fields.put("value", call.value());
        }
        if (call.kind() == Kind.ADD) {
            fields.put("amount", new ExactLong(call.amount()));
        }
        if (call.expected() > 0) {
            fields.put("if", new ExactLong(call.expected()));
        } else if (call.expected() != StrongCall.ANY) {
            fields.put("if", new Keyword(call.expected() == StrongCall.ABSENT ? "absent" : "present"));
        }
        if (call.token() != 0) {
            fields.put("token", new ExactLong(call.token()));
        }
        if (call.earliestExpiry() != StrongCall.NEVER) {
            fields.put("expiresFrom", call.earliestExpiry());
        }
        return fields;
    }

    private static Map<String, Object> fields(StrongCall call, StrongReply reply) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("result", new Keyword(reply.status().toString()));
        if (reply.value() != null) {
            fields.put(call.kind() == Kind.ACQUIRE ? "holder" : "value", reply.value());
        }
        if (reply.version() != 0) {
            boolean isToken = call.kind() == Kind.ACQUIRE || reply.status() == Status.LOCK_HELD;
            fields.put(isToken ? "token" : "version", new ExactLong(reply.version()));
        }
        return fields;
    }
}
