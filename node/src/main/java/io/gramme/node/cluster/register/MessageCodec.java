package io.gramme.node.cluster.register;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.register.Reply.Reason;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Encodes requests and replies for the wire: the kind (1 byte), then the record components in order, as defined by
 * {@link RegisterBytes}. The kinds and the {@link Reason} codes must never change.
 */
public final class MessageCodec {
    /** The size of the longest message, an already-decided reply with a ballot, two ids and a value. */
    public static final int MAX_BYTES =
            1 + 2 * RegisterBytes.ID_BYTES + 2 * RegisterBytes.BALLOT_BYTES + 5 + Value.MAX_BYTES;

    private static final int INITIAL_BYTES = 128;

    private static final int PREPARE = 1;
    private static final int ACCEPT = 2;
    private static final int LEARN = 3;
    private static final int PROMISED = 4;
    private static final int ACCEPTED = 5;
    private static final int REJECTED = 6;
    private static final int ALREADY_DECIDED = 7;
    private static final int ABSTAINED = 8;

    private MessageCodec() {}

    public static byte[] encode(Request request) {
        if (request instanceof Request.Prepare prepare) {
            return encodeMessage(PREPARE, prepare.id(), prepare.ballot(), out -> {});
        }
        if (request instanceof Request.Accept accept) {
            return encodeMessage(
                    ACCEPT, accept.id(), accept.ballot(), out -> RegisterBytes.putValue(out, accept.value()));
        }
        ByteSink out = new ByteSink(INITIAL_BYTES).fixed8(LEARN);
        RegisterBytes.putDecision(out, ((Request.Learn) request).decision());
        return out.toByteArray();
    }

    public static byte[] encode(Reply reply) {
        RegisterId id = reply.id();
        Ballot ballot = reply.ballot();
        if (reply instanceof Reply.Promised promised) {
            return encodeMessage(PROMISED, id, ballot, out -> RegisterBytes.putVote(out, promised.accepted()));
        }
        if (reply instanceof Reply.Accepted) {
            return encodeMessage(ACCEPTED, id, ballot, out -> {});
        }
        if (reply instanceof Reply.Rejected rejected) {
            return encodeMessage(REJECTED, id, ballot, out -> RegisterBytes.putBallot(out, rejected.promised()));
        }
        if (reply instanceof Reply.AlreadyDecided decided) {
            return encodeMessage(
                    ALREADY_DECIDED, id, ballot, out -> RegisterBytes.putDecision(out, decided.decision()));
        }
        Reason reason = ((Reply.Abstained) reply).reason();
        return encodeMessage(ABSTAINED, id, ballot, out -> out.fixed8(reason.code()));
    }

    /**
     * Decodes a request.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one request
     */
    public static Request decodeRequest(byte[] bytes) {
        return decodeFully(bytes, MessageCodec::readRequest);
    }

    /**
     * Decodes a reply.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one reply
     */
    public static Reply decodeReply(byte[] bytes) {
        return decodeFully(bytes, MessageCodec::readReply);
    }

    private static Request readRequest(ByteReader<IllegalArgumentException> in) {
        int kind = in.fixed8();
        if (kind == LEARN) {
            return new Request.Learn(RegisterBytes.readDecision(in));
        }
        RegisterId id = RegisterBytes.readId(in);
        Ballot ballot = RegisterBytes.readBallot(in);
        return switch (kind) {
            case PREPARE -> new Request.Prepare(id, ballot);
            case ACCEPT -> new Request.Accept(id, ballot, RegisterBytes.readValue(in));
            default -> throw new IllegalArgumentException("unknown request kind " + kind);
        };
    }

    private static Reply readReply(ByteReader<IllegalArgumentException> in) {
        int kind = in.fixed8();
        RegisterId id = RegisterBytes.readId(in);
        Ballot ballot = RegisterBytes.readBallot(in);
        return switch (kind) {
            case PROMISED -> new Reply.Promised(id, ballot, RegisterBytes.readVote(in));
            case ACCEPTED -> new Reply.Accepted(id, ballot);
            case REJECTED -> new Reply.Rejected(id, ballot, RegisterBytes.readBallot(in));
            case ALREADY_DECIDED -> new Reply.AlreadyDecided(id, ballot, RegisterBytes.readDecision(in));
            case ABSTAINED -> new Reply.Abstained(id, ballot, Reason.of(in.fixed8()));
            default -> throw new IllegalArgumentException("unknown reply kind " + kind);
        };
    }

    private static <T> T decodeFully(byte[] bytes, Function<ByteReader<IllegalArgumentException>, T> read) {
        ByteReader<IllegalArgumentException> in = new ByteReader<>(bytes, IllegalArgumentException::new);
        T message = read.apply(in);
        in.requireEnd();
        return message;
    }

    private static byte[] encodeMessage(int kind, RegisterId id, Ballot ballot, Consumer<ByteSink> writeFields) {
        ByteSink out = new ByteSink(INITIAL_BYTES).fixed8(kind);
        RegisterBytes.putId(out, id);
        RegisterBytes.putBallot(out, ballot);
        writeFields.accept(out);
        return out.toByteArray();
    }
}
