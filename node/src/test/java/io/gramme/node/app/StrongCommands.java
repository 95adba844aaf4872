package io.gramme.node.app;

import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import java.util.List;

/** Short forms of commands for strong keys. */
public final class StrongCommands {
    private StrongCommands() {}

    public static StrongCommand put(String value) {
        return put(value, 0);
    }

    public static StrongCommand put(String value, long ttlMillis) {
        return StrongCommand.put(Content.value(ValueBytes.of(value), "text/plain", 0), ttlMillis);
    }

    public static StrongCommand create(String value) {
        return put(value).withConditions(new Preconditions(List.of(), true, false), 0);
    }

    /** A compare-and-set. */
    public static StrongCommand compareAndSet(Applied expected, String value) {
        return put(value).withConditions(new Preconditions(List.of(expected.etag()), false, false), 0);
    }

    public static StrongCommand add(long amount) {
        return StrongCommand.add(amount, 0);
    }
}
