package io.gramme.node.cluster.register;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.register.Reply.Vote;
import org.jspecify.annotations.Nullable;

/**
 * The big-endian field encodings shared by messages and stored state. An id is four longs. A ballot is a long, an int
 * and a long. A value is a 4-byte length and its bytes. A vote is a presence byte (0 or 1), then a ballot and a value.
 * Readers throw {@link IllegalArgumentException} on malformed input.
 */
final class RegisterBytes {
    static final int ID_BYTES = 32;
    static final int BALLOT_BYTES = 20;

    private RegisterBytes() {}

    static boolean readPresence(ByteReader<IllegalArgumentException> in) {
        int flag = in.fixed8();
        if (flag != 0 && flag != 1) {
            throw new IllegalArgumentException("presence byte is " + flag);
        }
        return flag == 1;
    }

    static void putId(ByteSink out, RegisterId id) {
        out.fixed64(id.clusterHigh())
                .fixed64(id.clusterLow())
                .fixed64(id.term())
                .fixed64(id.epoch());
    }

    static RegisterId readId(ByteReader<IllegalArgumentException> in) {
        return new RegisterId(in.fixed64(), in.fixed64(), in.fixed64(), in.fixed64());
    }

    static void putBallot(ByteSink out, Ballot ballot) {
        out.fixed64(ballot.round()).fixed32(ballot.node()).fixed64(ballot.nonce());
    }

    static Ballot readBallot(ByteReader<IllegalArgumentException> in) {
        return new Ballot(in.fixed64(), in.fixed32(), in.fixed64());
    }

    static void putVote(ByteSink out, @Nullable Vote vote) {
        out.fixed8(vote == null ? 0 : 1);
        if (vote != null) {
            putBallot(out, vote.ballot());
            putValue(out, vote.value());
        }
    }

    static void putValue(ByteSink out, Value value) {
        out.fixed32(value.size()).array(value.bytes());
    }

    static Value readValue(ByteReader<IllegalArgumentException> in) {
        return Value.of(in.array(in.fixed32()));
    }

    static @Nullable Vote readVote(ByteReader<IllegalArgumentException> in) {
        return readPresence(in) ? new Vote(readBallot(in), readValue(in)) : null;
    }

    static void putDecision(ByteSink out, Decision decision) {
        putId(out, decision.id());
        putValue(out, decision.value());
    }

    static Decision readDecision(ByteReader<IllegalArgumentException> in) {
        return new Decision(readId(in), readValue(in));
    }
}
