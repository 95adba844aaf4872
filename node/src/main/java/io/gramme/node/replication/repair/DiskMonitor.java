package io.gramme.node.replication.repair;

import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.NodeWarning;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.SegmentFile;

/**
 * Reports disk problems to operators through alarms, and a full disk to peers through a gossip flag. It does not reject
 * writes; that happens when space is reserved. Confined to the control loop.
 */
public final class DiskMonitor {
    private final ClusterViewPublisher publisher;
    private final ClusterEvents events;
    private boolean full;

    public DiskMonitor(ClusterViewPublisher publisher, ClusterEvents events) {
        this.publisher = publisher;
        this.events = events;
    }

    /** Reports that the keys of an index group's partitions are unreadable. */
    void onIndexDamage(int group) {
        events.reportAlarm("a part of the index cannot be read: keys of partitions " + group + ", "
                + (group + Shards.INDEX_GROUPS) + " and so on are unreadable until the next start rebuilds it");
    }

    void onSegmentLost(int segment, String state) {
        events.reportAlarm(
                SegmentFile.path(segment) + " " + state
                        + "; the node copies its records from their other owners; exclude the data directory from cleanup jobs");
    }

    void onSegmentDeleted(int segment) {
        events.raise(
                NodeWarning.SEGMENT_DELETED,
                "another program has deleted or replaced " + SegmentFile.path(segment)
                        + " in the data directory; the node copies its records from the open file");
    }

    void onIndexRebuild(IndexDamage cause) {
        events.report("the index was missing or damaged at startup, and is rebuilt from the log (" + cause.reason()
                + "); check the disk unless you removed the index");
    }

    void onDiskSpace(DiskSpaceState state) {
        publisher.setWriteBlock(WriteBlock.DISK_FULL, state.isFull());
        if (state.isFull()) {
            events.reportAlarm("this node's disk is full: " + state.text() + "; "
                    + (state.level() == DiskSpaceState.Level.NONE
                            ? "it serves reads only"
                            : "it still accepts deletes, and other nodes take over its writes if they can")
                    + (state.space().outOfInodes() ? "; delete files" : "; free up space")
                    + " or give the node a larger disk");
        } else if (full) {
            events.report("this node's disk has free space again: " + state.text());
        }
        full = state.isFull();
    }
}
