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
    private static final Effect.CloneVerdict[] VERDICTS = Effect.CloneVerdict.values();

    private PacketCodec() {}

    /** Writes everything that precedes the piggybacked lists. */
    static void writeHeader(ByteSink out, ProcessId sender, DiskWatermarks marks, Message message) {
        FieldCodec.write(out, sender);
        FieldCodec.write(out, marks);
        out.fixed8(message.kind().code());
        switch (message.kind()) {
            case UPDATES -> {}
            case PING -> {
                Message.Ping ping = (Message.Ping) message;
                out.varint(ping.sequence());
                FieldCodec.write(out, ping.target());
                out.varint(ping.bootCounter());
            }
            case ACK -> out.varint(((Message.Ack) message).sequence());
            case NACK -> out.varint(((Message.Nack) message).sequence());
            case INDIRECT_PING -> {
                Message.IndirectPing ping = (Message.IndirectPing) message;
                out.varint(ping.sequence());
                FieldCodec.write(out, ping.target());
                out.varint(ping.bootCounter());
                FieldCodec.write(out, ping.address());
            }
            case INDIRECT_ACK -> {
                Message.IndirectAck ack = (Message.IndirectAck) message;
                out.varint(ack.sequence());
                FieldCodec.write(out, ack.responder());
            }
            case REFUSAL -> {
                Message.Refusal refusal = (Message.Refusal) message;
                FieldCodec.write(out, refusal.refused());
                FieldCodec.write(out, refusal.known());
                out.fixed8(refusal.verdict().code());
            }
        }
    }

    static byte[] encode(Delta delta) {
        ByteSink out = new ByteSink(192);
        FieldCodec.write(out, delta);
        return out.toByteArray();
    }

    static byte[] encode(Announcement announcement) {
        ByteSink out = new ByteSink(96);
        FieldCodec.write(out, announcement);
        return out.toByteArray();
    }

    /** Decodes a packet whose envelope has been verified. Returns null if it is malformed. */
    static @Nullable Packet decode(byte[] bytes) {
        try {
            ByteReader<MalformedException> in =
                    new ByteReader<>(bytes, Envelope.HEADER_BYTES, bytes.length, MalformedException::new);
            ProcessId sender = FieldCodec.readProcess(in);
            DiskWatermarks marks = FieldCodec.readMarks(in);
            Message message = readMessage(in);
            List<Delta> deltas = new ArrayList<>();
            for (int deltaCount = in.boundedInt(Bounds.MAX_DELTAS); deltaCount > 0; deltaCount--) {
                deltas.add(FieldCodec.readDelta(in));
            }
            List<Announcement> announcements = new ArrayList<>();
            for (int announcementCount = in.boundedInt(Bounds.ANNOUNCEMENT_KINDS);
                    announcementCount > 0;
                    announcementCount--) {
                announcements.add(FieldCodec.readAnnouncement(in));
            }
            in.requireEnd();
            return new Packet(sender, marks, message, deltas, announcements);
        } catch (MalformedException | IllegalArgumentException e) {
            return null;
        }
    }

    private static Message readMessage(ByteReader<MalformedException> in) {
        return switch (FieldCodec.readEnum(in, KINDS)) {
            case UPDATES -> new Message.Updates();
            case PING -> new Message.Ping(in.varint(), FieldCodec.node(in), in.varint());
            case ACK -> new Message.Ack(in.varint());
            case NACK -> new Message.Nack(in.varint());
            case INDIRECT_PING ->
                new Message.IndirectPing(in.varint(), FieldCodec.node(in), in.varint(), FieldCodec.readAddress(in));
            case INDIRECT_ACK -> new Message.IndirectAck(in.varint(), FieldCodec.readProcess(in));
            case REFUSAL ->
                new Message.Refusal(
                        FieldCodec.readProcess(in), FieldCodec.readProcess(in), FieldCodec.readEnum(in, VERDICTS));
        };
    }
}
