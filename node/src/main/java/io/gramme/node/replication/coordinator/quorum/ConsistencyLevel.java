package io.gramme.node.replication.coordinator.quorum;

/**
 * The quorum that a request must reach: R and PR for a read, W and PW for a write.
 *
 * @param count responses or acknowledgements from distinct nodes and slots; at least 1
 * @param owners how many of them must come from owners
 * @param sloppy whether fallbacks may replace unreachable owners
 */
public record ConsistencyLevel(int count, int owners, boolean sloppy) {}
