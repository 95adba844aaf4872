package io.gramme.bench.scale;

import java.util.concurrent.CompletionStage;

/** An asynchronous Java client of a store, for {@link TailScenario}. */
public interface TailClient extends AutoCloseable {
    CompletionStage<?> get(String key);

    CompletionStage<?> put(String key, byte[] value);

    @Override
    void close();

    /** Creates the clients of another store. */
    interface Factory {
        /** @param speculates whether the client sends a late request to another node too */
        TailClient connect(boolean speculates);
    }
}
