package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The agent's environment. No method blocks. Every callback runs later, on the agent's thread, and every request ends
 * with one within a bounded time.
 */
public interface AgentPorts {
    long monotonicMillis();

    /** This machine's time. It only confirms the cluster's time before old generations are deleted. */
    long wallMillis();

    /** Returns 16 random hexadecimal digits, in lower case. */
    String randomId();

    /** Sends {@code GET /v1/admin/backup/source} to any node, preferably one that this ring does not outdate. */
    void fetchSource(Home newest, Consumer<JsonNode> onResponse, Consumer<String> onFailure);

    /** Sends {@code PUT /v1/admin/backup/progress}. A failure needs no retry, because another report follows. */
    void reportProgress(JsonNode progress);

    /** Sends {@code PUT /v1/admin/backup/verification}. */
    void reportDamage(JsonNode verification, Runnable onAccepted);

    /** Sends {@code GET /v1/changes} with a heartbeat of one second. */
    FeedConnection openFeed(FeedTarget target, FeedListener listener);

    /** Runs a task on another thread. Tasks may overlap; at most four run at a time. */
    <T> void run(StoreTask<T> task, Consumer<T> onDone, Consumer<IOException> onFailure);

    /** Logs a sentence for the operator. */
    void log(String message);

    /** Work that blocks on the store. */
    @FunctionalInterface
    interface StoreTask<T> {
        T run() throws IOException;
    }

    /**
     * The feed to open.
     *
     * @param part from 1 to {@code parts}
     * @param cursor {@code null} for {@code from=start}
     * @param attempt rises with each connection of this part, each of which should go to another node
     */
    record FeedTarget(int part, int parts, @Nullable String cursor, int attempt) {}

    /** An open feed. It delivers a page only on request, so a slow store makes the node pause. */
    interface FeedConnection {
        /** Asks for one more page. */
        void requestPage();

        /** Idempotent. */
        void close();
    }

    /** Receives the pages of one connection, and then at most one of the other calls. */
    interface FeedListener {
        void onPage(Page page);

        /** The connection failed, ended or was silent for ten seconds. Its cursor is still good. */
        void onFailure(String reason);

        /** The node will not continue from the cursor; see {@link Page.FeedError#refusesCursor}. */
        void onRefused(String reason);
    }
}
