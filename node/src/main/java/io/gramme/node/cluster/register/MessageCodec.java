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
    /** The size of the longest message, a settled reply with a ballot, two ids and a value. */
    public static final int MAX_BYTES =
            1 + 2 * RegisterBytes.ID_BYTES + 2 * RegisterBytes.BALLOT_BYTES + 5 + Value.MAX_BYTES;

    private static final int INITIAL_BYTES = 128;

    private static final int PREPARE = 1;
    private static final int ACCEPT = 2;
    private static final int LEARN = 3;
    private static final int PROMISED = 4;
    private static final int ACCEPTED = 5;
    private static final int OUTBID = 6;
    private static final int SETTLED = 7;
    private static final int ABSTAINED = 8;

    private MessageCodec() {}

    public static byte[] encode(Request request) {
        if (request instanceof Request.Prepare prepare) {
            return message(PREPARE, prepare.id(), prepare.ballot(), out -> {});
        }
        if (request instanceof Request.Accept accept) {
            return message(ACCEPT, accept.id(), accept.ballot(), out -> RegisterBytes.putValue(out, accept.value()));
        }
        ByteSink out = new ByteSink(INITIAL_BYTES).raw(LEARN);
        RegisterBytes.putDecision(out, ((Request.Learn) request).decision());
        return out.toByteArray();
    }

    public static byte[] encode(Reply reply) {
        RegisterId id = reply.id();
        Ballot ballot = reply.ballot();
        if (reply instanceof Reply.Promised promised) {
            return message(PROMISED, id, ballot, out -> RegisterBytes.putVote(out, promised.accepted()));
        }
        if (reply instanceof Reply.Accepted) {
            return message(ACCEPTED, id, ballot, out -> {});
        }
        if (reply instanceof Reply.Outbid outbid) {
            return message(OUTBID, id, ballot, out -> RegisterBytes.putBallot(out, outbid.promised()));
        }
        if (reply instanceof Reply.Settled settled) {
            return message(SETTLED, id, ballot, out -> RegisterBytes.putDecision(out, settled.decision()));
        }
        Reason reason = ((Reply.Abstained) reply).reason();
        return message(ABSTAINED, id, ballot, out -> out.raw(reason.code()));
    }

    /**
     * Decodes a request.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one request
     */
    public static Request decodeRequest(byte[] bytes) {
        return whole(bytes, MessageCodec::request);
    }

    /**
     * Decodes a reply.
     *
     * @throws IllegalArgumentException if the bytes are not exactly one reply
     */
    public static Reply decodeReply(byte[] bytes) {
        return whole(bytes, MessageCodec::reply);
    }

    private static Request request(ByteReader<IllegalArgumentException> in) {
        int kind = in.raw();
        if (kind == LEARN) {
            return new Request.Learn(RegisterBytes.decision(in));
        }
        RegisterId id = RegisterBytes.id(in);
        Ballot ballot = RegisterBytes.ballot(in);
        return switch (kind) {
            case PREPARE -> new Request.Prepare(id, ballot);
            case ACCEPT -> new Request.Accept(id, ballot, RegisterBytes.value(in));
            default -> throw new IllegalArgumentException("unknown request kind " + kind);
        };
    }

    private static Reply reply(ByteReader<IllegalArgumentException> in) {
        int kind = in.raw();
        RegisterId id = RegisterBytes.id(in);
        Ballot ballot = RegisterBytes.ballot(in);
        return switch (kind) {
            case PROMISED -> new Reply.Promised(id, ballot, RegisterBytes.vote(in));
            case ACCEPTED -> new Reply.Accepted(id, ballot);
            case OUTBID -> new Reply.Outbid(id, ballot, RegisterBytes.ballot(in));
            case SETTLED -> new Reply.Settled(id, ballot, RegisterBytes.decision(in));
            case ABSTAINED -> new Reply.Abstained(id, ballot, Reason.of(in.raw()));
            default -> throw new IllegalArgumentException("unknown reply kind " + kind);
        };
    }

    private static <T> T whole(byte[] bytes, Function<ByteReader<IllegalArgumentException>, T> read) {
        ByteReader<IllegalArgumentException> in = new ByteReader<>(bytes, IllegalArgumentException::new);
        T message = read.apply(in);
        in.end();
        return message;
    }

    private static byte[] message(int kind, RegisterId id, Ballot ballot, Consumer<ByteSink> tail) {
        ByteSink out = new ByteSink(INITIAL_BYTES).raw(kind);
        RegisterBytes.putId(out, id);
        RegisterBytes.putBallot(out, ballot);
        tail.accept(out);
        return out.toByteArray();
    }
}
