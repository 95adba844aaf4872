package io.gramme.node.base.metrics;

/**
 * One bucket's use of a node.
 *
 * @param name empty for the buckets that are counted together
 * @param indexBytes the size of its entries in all indexes
 * @param allowanceBytes this node's part of the bucket's quota, or 0 if it has none
 * @param usedRatio the used part of the allowance; at 1, the node refuses growth
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record BucketUsage(
        byte[] name,
        long keys,
        long bytes,
        long indexBytes,
        long tombstones,
        long tombstoneBytes,
        long requests,
        long refusals,
        long allowanceBytes,
        double usedRatio) {}
