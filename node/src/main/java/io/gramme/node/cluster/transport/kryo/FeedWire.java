package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.transport.FeedMessage;
import io.gramme.node.cluster.transport.FeedMessage.DurableRead;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.NoticeRequest;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckReply;
import io.gramme.node.cluster.transport.FeedMessage.VersionCheckRequest;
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
        writePosition(output, request.from());
        output.writeVarInt(request.waitMillis(), true);
        if (request.strong()) {
            output.writeBoolean(true);
        }
    }

    static NoticeRequest readRequest(Input input) {
        return new NoticeRequest(
                BoundedInput.bytes(input, Key.MAX_BUCKET_BYTES),
                BoundedInput.bytes(input, Key.MAX_KEY_BYTES),
                input.readVarInt(true),
                input.readVarInt(true),
                readPosition(input),
                input.readVarInt(true),
                input.position() < input.limit() && BoundedInput.readFlag(input));
    }

    private static void writePosition(Output output, FeedPosition position) {
        output.writeVarInt(position.generation(), true);
        output.writeLong(position.position());
        output.writeLong(position.gapStart());
    }

    private static FeedPosition readPosition(Input input) {
        return new FeedPosition(input.readVarInt(true), input.readLong(), input.readLong());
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
        writePosition(output, reply.next());
        output.writeLong(reply.logEnd());
        output.writeVarInt(reply.endAfterMillis(), true);
        output.writeVarLong(reply.purgeHorizonMillis(), true);
        output.writeVarLong(reply.retentionMillis(), true);
    }

    static Notices readNotices(Input input) {
        int count = BoundedInput.readCount(input, FeedMessage.MAX_NOTICES, MIN_NOTICE_BYTES);
        List<Notice> notices = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            notices.add(new Notice(
                    BoundedInput.readKey(input),
                    input.readLong(),
                    decodeContext(BoundedInput.readBody(input)),
                    input.readVarInt(true)));
        }
        return new Notices(
                notices,
                readPosition(input),
                input.readLong(),
                input.readVarInt(true),
                input.readVarLong(true),
                input.readVarLong(true));
    }

    private static @Nullable CausalContext decodeContext(byte[] bytes) {
        try {
            return bytes.length == 0 ? null : ContextCodec.read(new ByteSource(bytes, 0));
        } catch (MalformedRecordException e) {
            throw new KryoException(e);
        }
    }

    static void writeVersionCheck(Output output, VersionCheckRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeKey(output, request.key());
        output.writeLong(request.versionHash());
    }

    static VersionCheckRequest readVersionCheck(Input input) {
        return new VersionCheckRequest(input.readVarInt(true), BoundedInput.readKey(input), input.readLong());
    }

    static void writeCheckReply(Output output, VersionCheckReply reply) {
        output.writeBoolean(reply.matches());
    }

    static VersionCheckReply readCheckReply(Input input) {
        return new VersionCheckReply(BoundedInput.readFlag(input));
    }

    static void writeDurableRead(Output output, DurableRead request) {
        ReplicaWire.writeRead(output, request.read());
    }

    static DurableRead readDurableRead(Input input) {
        return new DurableRead(ReplicaWire.readRead(input));
    }
}
