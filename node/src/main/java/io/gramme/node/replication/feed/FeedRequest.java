package io.gramme.node.replication.feed;

/**
 * A consumer's request for a change feed.
 *
 * @param heartbeatMillis the longest interval between two pages
 * @param caller the client in whose share of the slots the feed counts
 */
public record FeedRequest(FeedSelection selection, FeedStart start, int heartbeatMillis, String caller) {}
