package io.gramme.gossip;

import java.util.List;

/** A decoded datagram: the sender and its marks, the message, and the piggybacked changes and announcements. */
record Packet(ProcessId sender, Marks marks, Message message, List<Delta> deltas, List<Announcement> announcements) {
    Packet {
        deltas = List.copyOf(deltas);
        announcements = List.copyOf(announcements);
    }
}
