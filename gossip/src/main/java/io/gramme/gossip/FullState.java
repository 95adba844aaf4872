package io.gramme.gossip;

import java.util.List;

/** A process's complete view, exchanged over TCP: members with their meta, highest marks and announcements. */
record FullState(
        ProcessId sender, List<Entry> entries, List<HighestWatermarks> highestMarks, List<Announcement> announcements) {
    /** One member. Unlike a delta, an entry includes the meta in every state. */
    record Entry(ProcessId process, long incarnation, MemberState state, Delta.Profile profile) {}

    FullState {
        entries = List.copyOf(entries);
        highestMarks = List.copyOf(highestMarks);
        announcements = List.copyOf(announcements);
    }
}
