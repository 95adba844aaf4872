package io.gramme.gossip;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The winning announcement of each kind. */
final class Announcements {
    private final @Nullable Announcement[] byKind = new Announcement[Bounds.ANNOUNCEMENT_KINDS];

    /** Stores the announcement if it beats the current one of its kind, and returns whether it did. */
    boolean merge(Announcement received) {
        Announcement current = byKind[received.kind()];
        if (current != null && !received.supersedes(current)) {
            return false;
        }
        byKind[received.kind()] = received;
        return true;
    }

    /** All announcements, by ascending kind. */
    List<Announcement> all() {
        List<Announcement> all = new ArrayList<>();
        for (Announcement announcement : byKind) {
            if (announcement != null) {
                all.add(announcement);
            }
        }
        return all;
    }
}
