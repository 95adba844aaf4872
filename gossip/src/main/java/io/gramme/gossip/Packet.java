package io.gramme.gossip;

import java.util.List;

/**
 * A decoded datagram: the sender with its {@link DiskWatermarks}, the message, and the piggybacked membership updates.
 */
record Packet(
        ProcessId sender, DiskWatermarks marks, Message message, List<Delta> deltas, List<Announcement> announcements) {
    Packet {
        deltas = List.copyOf(deltas);
        announcements = List.copyOf(announcements);
    }
}
