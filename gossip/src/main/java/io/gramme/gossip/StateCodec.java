package io.gramme.gossip;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes full states: envelope, sender, and count-prefixed members, marks and announcements. */
final class StateCodec {
    private StateCodec() {}

    static void write(ByteSink out, FullState state) {
        FieldCodec.write(out, state.sender());
        out.varint(state.entries().size());
        state.entries().forEach(entry -> FieldCodec.write(out, entry));
        out.varint(state.highestMarks().size());
        state.highestMarks().forEach(marks -> FieldCodec.write(out, marks));
        out.varint(state.announcements().size());
        state.announcements().forEach(announcement -> FieldCodec.write(out, announcement));
    }

    /** Decodes a state whose envelope has been verified. Returns null if it is malformed. */
    static @Nullable FullState decode(byte[] bytes) {
        if (bytes.length > Bounds.MAX_STATE_BYTES) {
            return null;
        }
        try {
            ByteReader<MalformedException> in =
                    new ByteReader<>(bytes, Envelope.HEADER_BYTES, bytes.length, MalformedException::new);
            ProcessId sender = FieldCodec.readProcess(in);
            List<FullState.Entry> entries = new ArrayList<>();
            for (int entryCount = in.boundedInt(Bounds.MAX_MEMBERS + 1); entryCount > 0; entryCount--) {
                entries.add(FieldCodec.readEntry(in));
            }
            List<HighestWatermarks> highestMarks = new ArrayList<>();
            for (int marksCount = in.boundedInt(Bounds.MAX_MEMBERS + 1); marksCount > 0; marksCount--) {
                highestMarks.add(FieldCodec.readHighestMarks(in));
            }
            List<Announcement> announcements = new ArrayList<>();
            for (int announcementCount = in.boundedInt(Bounds.ANNOUNCEMENT_KINDS);
                    announcementCount > 0;
                    announcementCount--) {
                announcements.add(FieldCodec.readAnnouncement(in));
            }
            in.requireEnd();
            return new FullState(sender, entries, highestMarks, announcements);
        } catch (MalformedException | IllegalArgumentException e) {
            return null;
        }
    }
}
