package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.transport.FeedMessage;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.FeedMessage.Held;
import io.gramme.node.cluster.transport.FeedMessage.HeldRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.FeedMessage.Place;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serializes the messages of change feeds. The field order must never change. */
final class FeedWire {
    private static final int MIN_NOTICE_BYTES = 12;

    private FeedWire() {}

    static void writeRequest(Output output, NoticeRequest request) {
        BoundedInput.writeBytes(output, request.bucket());
        BoundedInput.writeBytes(output, request.prefix());
        output.writeVarInt(request.firstPartition(), true);
        output.writeVarInt(request.endPartition(), true);
        writePlace(output, request.from());
        output.writeVarInt(request.waitMillis(), true);
    }

    static NoticeRequest readRequest(Input input) {
        return new NoticeRequest(
                BoundedInput.bytes(input, Key.MAX_BUCKET_BYTES),
                BoundedInput.bytes(input, Key.MAX_KEY_BYTES),
                input.readVarInt(true),
                input.readVarInt(true),
                readPlace(input),
                input.readVarInt(true));
    }

    private static void writePlace(Output output, Place place) {
        output.writeVarInt(place.generation(), true);
        output.writeLong(place.position());
        output.writeLong(place.gapStart());
    }

    private static Place readPlace(Input input) {
        return new Place(input.readVarInt(true), input.readLong(), input.readLong());
    }

    static void writeNotices(Output output, Notices reply) {
        output.writeVarInt(reply.notices().size(), true);
        ByteSink context = new ByteSink(64);
        for (Notice notice : reply.notices()) {
            BoundedInput.writeKey(output, notice.key());
            output.writeLong(notice.versionHash());
            context.clear();
            if (notice.context() != null) {
                ContextCodec.write(notice.context(), context);
            }
            BoundedInput.writeBytes(output, context.copy());
            output.writeVarInt(notice.bytes(), true);
        }
        writePlace(output, reply.next());
        output.writeLong(reply.end());
        output.writeVarInt(reply.endAfterMillis(), true);
        output.writeVarLong(reply.horizonMillis(), true);
        output.writeVarLong(reply.keepMillis(), true);
    }

    static Notices readNotices(Input input) {
        int count = BoundedInput.count(input, FeedMessage.MAX_NOTICES, MIN_NOTICE_BYTES);
        List<Notice> notices = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            notices.add(new Notice(
                    BoundedInput.key(input),
                    input.readLong(),
                    context(BoundedInput.body(input)),
                    input.readVarInt(true)));
        }
        return new Notices(
                notices,
                readPlace(input),
                input.readLong(),
                input.readVarInt(true),
                input.readVarLong(true),
                input.readVarLong(true));
    }

    private static @Nullable CausalContext context(byte[] bytes) {
        try {
            return bytes.length == 0 ? null : ContextCodec.read(new ByteSource(bytes, 0));
        } catch (MalformedRecordException malformed) {
            throw new KryoException(malformed);
        }
    }

    static void writeHeldRequest(Output output, HeldRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeKey(output, request.key());
        output.writeLong(request.versionHash());
    }

    static HeldRequest readHeldRequest(Input input) {
        return new HeldRequest(input.readVarInt(true), BoundedInput.key(input), input.readLong());
    }

    static void writeHeld(Output output, Held reply) {
        output.writeBoolean(reply.held());
    }

    static Held readHeld(Input input) {
        return new Held(BoundedInput.flag(input));
    }

    static void writeDurableRead(Output output, DurableRead request) {
        ReplicaWire.writeRead(output, request.read());
    }

    static DurableRead readDurableRead(Input input) {
        return new DurableRead(ReplicaWire.readRead(input));
    }
}
