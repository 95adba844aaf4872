package io.gramme.node.repair;

import io.gramme.node.membership.Bar;
import io.gramme.node.membership.ClusterEvents;
import io.gramme.node.membership.ViewBoard;
import io.gramme.node.storage.log.DiskRoom;
import io.gramme.node.transport.Shards;

/**
 * Reports disk problems to operators through alarms, and a full disk to peers through a gossip flag. It does not reject
 * writes; that happens when space is reserved. Confined to the control loop.
 */
public final class DiskWatch {
    private final ViewBoard board;
    private final ClusterEvents events;
    private boolean full;

    public DiskWatch(ViewBoard board, ClusterEvents events) {
        this.board = board;
        this.events = events;
    }

    /** Reports that the keys of an index group's partitions are unreadable. */
    void onIndexDamage(int group) {
        events.alarm("a part of the index cannot be read: keys of partitions " + group + ", " + (group + Shards.GROUPS)
                + " and so on are unreadable until the next start rebuilds it");
    }

    void onRoom(DiskRoom room) {
        board.bar(Bar.STORE, room.isFull());
        if (room.isFull()) {
            events.alarm("this node's disk is full: " + room.text() + "; "
                    + (room.level() == DiskRoom.Level.NONE
                            ? "it serves reads only"
                            : "it still accepts deletes, and other nodes take over its writes if they can")
                    + "; free up space or give the node a larger disk");
        } else if (full) {
            events.tell("this node's disk has free space again: " + room.text());
        }
        full = room.isFull();
    }
}
