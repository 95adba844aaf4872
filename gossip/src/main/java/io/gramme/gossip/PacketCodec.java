package io.gramme.gossip;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes datagrams: envelope, sender, marks, one message, and count-prefixed lists of changes and
 * announcements. Golden tests keep the format from changing.
 */
final class PacketCodec {
    private static final Message.Kind[] KINDS = Message.Kind.values();
    private static final Effect.Verdict[] VERDICTS = Effect.Verdict.values();

    private PacketCodec() {}

    /** Writes everything that precedes the piggybacked lists. */
    static void writeHead(ByteSink out, ProcessId sender, Marks marks, Message message) {
        Fields.write(out, sender);
        Fields.write(out, marks);
        out.raw(message.kind().code());
        switch (message.kind()) {
            case NEWS -> {}
            case PING -> {
                Message.Ping ping = (Message.Ping) message;
                out.varint(ping.sequence());
                Fields.write(out, ping.target());
                out.varint(ping.bootCounter());
            }
            case ACK -> out.varint(((Message.Ack) message).sequence());
            case NACK -> out.varint(((Message.Nack) message).sequence());
            case INDIRECT_PING -> {
                Message.IndirectPing ping = (Message.IndirectPing) message;
                out.varint(ping.sequence());
                Fields.write(out, ping.target());
                out.varint(ping.bootCounter());
                Fields.write(out, ping.address());
            }
            case INDIRECT_ACK -> {
                Message.IndirectAck ack = (Message.IndirectAck) message;
                out.varint(ack.sequence());
                Fields.write(out, ack.responder());
            }
            case REFUSAL -> {
                Message.Refusal refusal = (Message.Refusal) message;
                Fields.write(out, refusal.refused());
                Fields.write(out, refusal.known());
                out.raw(refusal.verdict().code());
            }
        }
    }

    static byte[] encoded(Delta delta) {
        ByteSink out = new ByteSink(192);
        Fields.write(out, delta);
        return out.toByteArray();
    }

    static byte[] encoded(Announcement announcement) {
        ByteSink out = new ByteSink(96);
        Fields.write(out, announcement);
        return out.toByteArray();
    }

    /** Decodes a packet whose envelope has been verified. Returns null if it is malformed. */
    static @Nullable Packet decode(byte[] bytes) {
        try {
            ByteReader<Malformed> in = new ByteReader<>(bytes, Envelope.BYTES, bytes.length, Malformed::new);
            ProcessId sender = Fields.process(in);
            Marks marks = Fields.marks(in);
            Message message = message(in);
            List<Delta> deltas = new ArrayList<>();
            for (int left = in.upTo(Bounds.DELTAS); left > 0; left--) {
                deltas.add(Fields.delta(in));
            }
            List<Announcement> announcements = new ArrayList<>();
            for (int left = in.upTo(Bounds.ANNOUNCEMENT_KINDS); left > 0; left--) {
                announcements.add(Fields.announcement(in));
            }
            in.end();
            return new Packet(sender, marks, message, deltas, announcements);
        } catch (Malformed | IllegalArgumentException e) {
            return null;
        }
    }

    private static Message message(ByteReader<Malformed> in) {
        return switch (Fields.choice(in, KINDS)) {
            case NEWS -> new Message.News();
            case PING -> new Message.Ping(in.varint(), Fields.node(in), in.varint());
            case ACK -> new Message.Ack(in.varint());
            case NACK -> new Message.Nack(in.varint());
            case INDIRECT_PING ->
                new Message.IndirectPing(in.varint(), Fields.node(in), in.varint(), Fields.address(in));
            case INDIRECT_ACK -> new Message.IndirectAck(in.varint(), Fields.process(in));
            case REFUSAL -> new Message.Refusal(Fields.process(in), Fields.process(in), Fields.choice(in, VERDICTS));
        };
    }
}
