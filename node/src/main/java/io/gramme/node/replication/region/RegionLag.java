package io.gramme.node.replication.region;

/**
 * The replication lag of a node, or of all nodes of a region, towards another region.
 *
 * @param millis the age of the oldest write that the other region may lack. It includes the age of an overdue report
 * @param partitionsDue the number of partitions that need a push round
 * @param completeUntilMillis every write that was coordinated before this time, by this node's wall clock, is in the
 *     other region; 0 if no such time is known yet
 * @param reportedMillisAgo the age of the oldest report that these numbers come from
 * @param partial whether a member's report is missing or outdated, so that the true lag may be higher
 */
public record RegionLag(
        long millis, int partitionsDue, long completeUntilMillis, long reportedMillisAgo, boolean partial) {}
