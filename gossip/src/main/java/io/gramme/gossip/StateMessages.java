package io.gramme.gossip;

import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds this process's full state messages, and verifies and decodes those of peers. */
final class StateMessages {
    private final LocalMember local;
    private final MemberTable members;
    private final HighestWatermarksTable highestMarks;
    private final Announcements announcements;
    private final Envelope envelope;

    StateMessages(
            LocalMember local,
            MemberTable members,
            HighestWatermarksTable highestMarks,
            Announcements announcements,
            Envelope envelope) {
        this.local = local;
        this.members = members;
        this.highestMarks = highestMarks;
        this.announcements = announcements;
        this.envelope = envelope;
    }

    void startExchange(Address to) {
        local.outbox.add(new Effect.ExchangeState(to, encode(fullState())));
    }

    void reply() {
        local.outbox.add(new Effect.SendState(encode(fullState())));
    }

    /** Replies to a process whose identity is disputed, with only its own highest marks and no members. */
    void replyWithMarksOnly(NodeId to) {
        List<HighestWatermarks> recipientMarks = new ArrayList<>(highestMarks.all());
        recipientMarks.removeIf(marks -> !marks.node().equals(to));
        local.outbox.add(
                new Effect.SendState(encode(new FullState(local.process, List.of(), recipientMarks, List.of()))));
    }

    private FullState fullState() {
        List<FullState.Entry> entries = new ArrayList<>(members.all().size() + 1);
        entries.add(local.entry());
        for (Member member : members.all()) {
            entries.add(member.entry());
        }
        return new FullState(local.process, entries, highestMarks.all(), announcements.all());
    }

    private byte[] encode(FullState state) {
        ByteSink out = envelope.begin(
                Envelope.MessageType.STATE, 128 + 160 * state.entries().size());
        StateCodec.write(out, state);
        return envelope.seal(out);
    }

    /** Verifies and decodes a state. Counts an invalid message and returns null. */
    @Nullable
    FullState verifyAndDecode(byte[] bytes) {
        FullState state = null;
        switch (envelope.check(Envelope.MessageType.STATE, bytes)) {
            case VALID -> state = StateCodec.decode(bytes);
            case OTHER_CLUSTER -> {
                local.counters.otherCluster++;
                return null;
            }
            case UNSIGNED -> {
                local.counters.unsigned++;
                return null;
            }
            case MALFORMED -> {}
        }
        if (state == null) {
            local.counters.malformed++;
        }
        return state;
    }
}
