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
        Fields.write(out, state.sender());
        out.varint(state.entries().size());
        state.entries().forEach(entry -> Fields.write(out, entry));
        out.varint(state.greatest().size());
        state.greatest().forEach(greatest -> Fields.write(out, greatest));
        out.varint(state.announcements().size());
        state.announcements().forEach(announcement -> Fields.write(out, announcement));
    }

    /** Decodes a state whose envelope has been verified. Returns null if it is malformed. */
    static @Nullable FullState decode(byte[] bytes) {
        if (bytes.length > Bounds.STATE_BYTES) {
            return null;
        }
        try {
            ByteReader<Malformed> in = new ByteReader<>(bytes, Envelope.BYTES, bytes.length, Malformed::new);
            ProcessId sender = Fields.process(in);
            List<FullState.Entry> entries = new ArrayList<>();
            for (int left = in.upTo(Bounds.MEMBERS + 1); left > 0; left--) {
                entries.add(Fields.entry(in));
            }
            List<HighestMarks> greatest = new ArrayList<>();
            for (int left = in.upTo(Bounds.MEMBERS + 1); left > 0; left--) {
                greatest.add(Fields.greatest(in));
            }
            List<Announcement> announcements = new ArrayList<>();
            for (int left = in.upTo(Bounds.ANNOUNCEMENT_KINDS); left > 0; left--) {
                announcements.add(Fields.announcement(in));
            }
            in.end();
            return new FullState(sender, entries, greatest, announcements);
        } catch (Malformed | IllegalArgumentException e) {
            return null;
        }
    }
}
