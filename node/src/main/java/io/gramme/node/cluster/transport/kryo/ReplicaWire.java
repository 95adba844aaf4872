package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.ReplicaMessage.Preparation;
import io.gramme.node.cluster.transport.ReplicaMessage.PreparedRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadDigest;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadReply;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadUnreadable;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteAck;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteKind;
import io.gramme.node.cluster.transport.ReplicaMessage.WriteStatus;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.List;

/** Serializes the replica messages. The field order must never change. */
final class ReplicaWire {
    private static final WriteKind[] KINDS = WriteKind.values();
    private static final WriteStatus[] STATUSES = WriteStatus.values();
    private static final ReadMode[] MODES = ReadMode.values();

    private static final RequestState[] STATES = RequestState.values();
    private static final int TARGET_MISSED = 1;
    /** This flag of a write and the next of a read's mode are sent from feature level 9 on. */
    private static final int HAS_BALLOT = 2;

    private static final int HAS_PREPARATION = 0x40;

    private ReplicaWire() {}

    static void writeWrite(Output output, ReplicaWrite write) {
        output.writeVarInt(write.partition(), true);
        BoundedInput.writeEpoch(output, write.replicaSetVersion().ringEpoch());
        output.writeByte(write.kind().code());
        writeHintedFor(output, write.hintedFor());
        output.writeVarInt(write.writeQuorum(), true);
        output.writeByte((write.targetMissed() ? TARGET_MISSED : 0) | (write.ballot() != 0 ? HAS_BALLOT : 0));
        if (write.ballot() != 0) {
            output.writeLong(write.ballot());
        }
        BoundedInput.writeKey(output, write.key());
        output.writeVarInt(write.record().length(), true);
        output.writeBytes(
                write.record().array(), write.record().offset(), write.record().length());
        BoundedInput.writeReplicaSetAge(output, write.replicaSetVersion());
    }

    static ReplicaWrite readWrite(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        WriteKind kind = BoundedInput.readEnum(input, KINDS);
        int[] hintedFor = readHintedFor(input);
        int writeQuorum = input.readVarInt(true);
        int flags = input.readByteUnsigned();
        long ballot = (flags & HAS_BALLOT) == 0 ? 0 : input.readLong();
        if (flags > (TARGET_MISSED | HAS_BALLOT) || ((flags & HAS_BALLOT) != 0 && ballot <= 0)) {
            throw new KryoException("invalid flags " + flags + " or ballot " + ballot);
        }
        boolean targetMissed = (flags & TARGET_MISSED) != 0;
        Key key = BoundedInput.readKey(input);
        ValueBytes record = ValueBytes.of(BoundedInput.readBody(input));
        ReplicaSetVersion setVersion = BoundedInput.readReplicaSetVersion(input, ring);
        return new ReplicaWrite(partition, setVersion, kind, hintedFor, writeQuorum, targetMissed, key, record, ballot);
    }

    private static void writeHintedFor(Output output, int[] owners) {
        output.writeVarInt(owners.length, true);
        for (int owner : owners) {
            output.writeVarInt(owner, true);
        }
    }

    private static int[] readHintedFor(Input input) {
        int[] owners = new int[BoundedInput.readCount(input, WireLimits.MAX_HINTED_FOR, 1)];
        for (int i = 0; i < owners.length; i++) {
            owners[i] = input.readVarInt(true);
        }
        return owners;
    }

    static void writeAck(Output output, WriteAck ack) {
        output.writeByte(ack.status().code());
        output.writeBoolean(ack.durable());
    }

    static WriteAck readAck(Input input) {
        WriteStatus status = BoundedInput.readEnum(input, STATUSES);
        return new WriteAck(status, BoundedInput.readFlag(input));
    }

    static void writeRead(Output output, ReplicaRead read) {
        output.writeVarInt(read.partition(), true);
        BoundedInput.writeEpoch(output, read.replicaSetVersion().ringEpoch());
        Preparation preparation = read.preparation();
        output.writeByte(read.mode().code() | (preparation != null ? HAS_PREPARATION : 0));
        if (preparation != null) {
            output.writeLong(preparation.ballot());
            output.writeVarInt(preparation.requests().size(), true);
            preparation.requests().forEach(output::writeLong);
        }
        if (read.mode() == ReadMode.UNLESS_KNOWN) {
            output.writeLong(read.knownHash());
        }
        BoundedInput.writeKey(output, read.key());
        BoundedInput.writeReplicaSetAge(output, read.replicaSetVersion());
    }

    static ReplicaRead readRead(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        int code = input.readByteUnsigned();
        if ((code & ~HAS_PREPARATION) >= MODES.length) {
            throw new KryoException("invalid mode of a read: " + code);
        }
        ReadMode mode = MODES[code & ~HAS_PREPARATION];
        Preparation preparation = (code & HAS_PREPARATION) == 0 ? null : readPreparation(input);
        long knownHash = mode == ReadMode.UNLESS_KNOWN ? input.readLong() : 0;
        Key key = BoundedInput.readKey(input);
        return new ReplicaRead(
                partition, BoundedInput.readReplicaSetVersion(input, ring), mode, knownHash, key, preparation);
    }

    private static Preparation readPreparation(Input input) {
        long ballot = input.readLong();
        Long[] requests = new Long[BoundedInput.readCount(input, Preparation.MAX_REQUESTS, Long.BYTES)];
        Arrays.setAll(requests, _ -> input.readLong());
        return new Preparation(ballot, List.of(requests));
    }

    static void writePrepared(Output output, PreparedRead prepared) {
        output.writeVarInt(prepared.requests().size(), true);
        prepared.requests().forEach(state -> output.writeByte(Arrays.binarySearch(STATES, state)));
        switch (prepared.reply()) {
            case ReadRecord record -> {
                output.writeByte(0);
                writeRecord(output, record);
            }
            case ReadDigest digest -> {
                output.writeByte(1);
                writeDigest(output, digest);
            }
            case ReadAbsent absent -> {
                output.writeByte(2);
                writeAbsent(output, absent);
            }
            case ReadUnreadable unreadable -> {
                output.writeByte(3);
                writeUnreadable(output, unreadable);
            }
        }
    }

    static PreparedRead readPrepared(Input input) {
        RequestState[] states = new RequestState[BoundedInput.readCount(input, Preparation.MAX_REQUESTS, 1)];
        Arrays.setAll(states, _ -> BoundedInput.readEnum(input, STATES));
        int kind = input.readByteUnsigned();
        ReadReply reply = switch (kind) {
            case 0 -> readRecord(input);
            case 1 -> readDigest(input);
            case 2 -> readAbsent(input);
            case 3 -> readUnreadable(input);
            default -> throw new KryoException("invalid kind of reply: " + kind);
        };
        return new PreparedRead(reply, List.of(states));
    }

    static void writeRecord(Output output, ReadRecord reply) {
        writeHintedFor(output, reply.hintedFor());
        BoundedInput.writeBytes(output, reply.record());
    }

    static ReadRecord readRecord(Input input) {
        int[] hintedFor = readHintedFor(input);
        return new ReadRecord(hintedFor, BoundedInput.readBody(input));
    }

    static void writeDigest(Output output, ReadDigest reply) {
        writeHintedFor(output, reply.hintedFor());
        output.writeLong(reply.versionHash());
        output.writeVarInt(reply.recordBytes(), true);
        output.writeLong(reply.hlc());
    }

    static ReadDigest readDigest(Input input) {
        int[] hintedFor = readHintedFor(input);
        long versionHash = input.readLong();
        int recordBytes = input.readVarInt(true);
        return new ReadDigest(hintedFor, versionHash, recordBytes, input.readLong());
    }

    static void writeAbsent(Output output, ReadAbsent reply) {
        output.writeBoolean(reply.fromHint());
    }

    static ReadAbsent readAbsent(Input input) {
        return new ReadAbsent(BoundedInput.readFlag(input));
    }

    static void writeUnreadable(Output output, ReadUnreadable reply) {
        output.writeBoolean(reply.fromHint());
    }

    static ReadUnreadable readUnreadable(Input input) {
        return new ReadUnreadable(BoundedInput.readFlag(input));
    }
}
