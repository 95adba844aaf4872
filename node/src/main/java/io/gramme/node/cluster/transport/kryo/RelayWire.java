package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.RelayMessage.CopyStatus;
import io.gramme.node.cluster.transport.RelayMessage.RegionCopy;
import io.gramme.node.cluster.transport.RelayMessage.Relay;
import io.gramme.node.cluster.transport.RelayMessage.RelayAck;
import io.gramme.node.cluster.transport.RelayMessage.RelayRead;
import io.gramme.node.cluster.transport.RequestedQuorum;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** Serializes the messages between regions' coordinators and gateways. The field order must never change. */
final class RelayWire {
    private static final CopyStatus[] STATUSES = CopyStatus.values();

    private RelayWire() {}

    static void writeRelay(Output output, Relay relay) {
        output.writeVarInt(relay.partition(), true);
        BoundedInput.writeEpoch(output, relay.replicaSetVersion().ringEpoch());
        writeQuorum(output, relay.quorum());
        BoundedInput.writeKey(output, relay.key());
        BoundedInput.writeBytes(output, relay.record());
        BoundedInput.writeReplicaSetAge(output, relay.replicaSetVersion());
    }

    static Relay readRelay(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        RequestedQuorum quorum = readQuorum(input);
        Key key = BoundedInput.readKey(input);
        byte[] record = BoundedInput.readBody(input);
        return new Relay(partition, BoundedInput.readReplicaSetVersion(input, ring), quorum, key, record);
    }

    static void writeAck(Output output, RelayAck reply) {
        output.writeBoolean(reply.stored());
    }

    static RelayAck readAck(Input input) {
        return new RelayAck(BoundedInput.readFlag(input));
    }

    static void writeRead(Output output, RelayRead read) {
        output.writeVarInt(read.partition(), true);
        BoundedInput.writeEpoch(output, read.replicaSetVersion().ringEpoch());
        writeQuorum(output, read.quorum());
        output.writeBoolean(read.consistent());
        output.writeLong(read.knownHash());
        BoundedInput.writeKey(output, read.key());
        BoundedInput.writeBytes(output, read.readAfter());
        BoundedInput.writeReplicaSetAge(output, read.replicaSetVersion());
    }

    static RelayRead readRead(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        RequestedQuorum quorum = readQuorum(input);
        boolean consistent = BoundedInput.readFlag(input);
        long knownHash = input.readLong();
        Key key = BoundedInput.readKey(input);
        byte[] readAfter = BoundedInput.readBody(input);
        return new RelayRead(
                partition,
                BoundedInput.readReplicaSetVersion(input, ring),
                quorum,
                consistent,
                knownHash,
                key,
                readAfter);
    }

    static void writeCopy(Output output, RegionCopy copy) {
        output.writeByte(copy.status().code());
        BoundedInput.writeBytes(output, copy.record());
    }

    static RegionCopy readCopy(Input input) {
        CopyStatus status = BoundedInput.readEnum(input, STATUSES);
        return new RegionCopy(status, BoundedInput.readBody(input));
    }

    private static void writeQuorum(Output output, RequestedQuorum quorum) {
        writeOptional(output, quorum.count());
        writeOptional(output, quorum.owners());
    }

    private static RequestedQuorum readQuorum(Input input) {
        return new RequestedQuorum(readOptional(input), readOptional(input));
    }

    private static void writeOptional(Output output, @Nullable Integer value) {
        output.writeByte(value == null ? 0 : value + 1);
    }

    private static @Nullable Integer readOptional(Input input) {
        int value = input.readByteUnsigned();
        return value == 0 ? null : Integer.valueOf(value - 1);
    }
}
