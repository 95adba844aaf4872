package io.gramme.chaos.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.Page;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.replication.feed.FeedPage;

/** Observes the agents' pages and reports. */
interface AgentTap {
    /**
     * Receives a page at the moment at which its node sends it.
     *
     * @param openedMillis the node's clock when the feed was opened
     */
    default void onPage(RunningNode node, long openedMillis, FeedPage sent, Page parsed) {}

    /** Receives the time up to which a source document lets an agent claim completeness. */
    default void onSource(long currentUntilMillis) {}

    default void onProgress(JsonNode progress) {}

    void onProblem(String text);
}
