package io.gramme.gossip;

import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds this process's full state messages, and verifies and decodes those of peers. */
final class StateMessages {
    private final Local local;
    private final MemberTable members;
    private final HighestMarksTable greatest;
    private final Announcements announcements;
    private final Envelope envelope;

    StateMessages(
            Local local,
            MemberTable members,
            HighestMarksTable greatest,
            Announcements announcements,
            Envelope envelope) {
        this.local = local;
        this.members = members;
        this.greatest = greatest;
        this.announcements = announcements;
        this.envelope = envelope;
    }

    void exchange(Address to) {
        local.outbox.add(new Effect.ExchangeState(to, encoded(full())));
    }

    void reply() {
        local.outbox.add(new Effect.ReplyState(encoded(full())));
    }

    /** Replies to a process whose identity is disputed, with only its own highest marks and no members. */
    void replyBare(NodeId to) {
        List<HighestMarks> about = new ArrayList<>(greatest.all());
        about.removeIf(one -> !one.node().equals(to));
        local.outbox.add(new Effect.ReplyState(encoded(new FullState(local.process, List.of(), about, List.of()))));
    }

    private FullState full() {
        List<FullState.Entry> entries = new ArrayList<>(members.all().size() + 1);
        entries.add(local.entry());
        for (Member member : members.all()) {
            entries.add(member.entry());
        }
        return new FullState(local.process, entries, greatest.all(), announcements.all());
    }

    private byte[] encoded(FullState state) {
        ByteSink out =
                envelope.open(Envelope.Form.STATE, 128 + 160 * state.entries().size());
        StateCodec.write(out, state);
        return envelope.seal(out);
    }

    /** Verifies and decodes a state. Counts an invalid message and returns null. */
    @Nullable
    FullState open(byte[] bytes) {
        FullState state = null;
        switch (envelope.check(Envelope.Form.STATE, bytes)) {
            case OPENED -> state = StateCodec.decode(bytes);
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
