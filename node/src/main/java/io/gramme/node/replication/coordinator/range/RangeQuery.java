package io.gramme.node.replication.coordinator.range;

import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.store.storage.NameRange;

/**
 * A request for one page of a range of names in one partition.
 *
 * @param request the limit, the detail, R and the time budget; its position is already part of the range
 * @param omitsUnreadable whether a key that cannot be read is counted and left out, instead of failing the page
 * @param maxValueBytes the soft limit on the value bytes in the page
 */
public record RangeQuery(
        int partition, NameRange range, ListRequest request, boolean omitsUnreadable, long maxValueBytes) {}
