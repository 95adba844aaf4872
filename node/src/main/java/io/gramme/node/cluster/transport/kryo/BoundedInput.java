package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;

/**
 * Field readers and their matching writers. Before allocating, a reader checks each count against its limit and against
 * the remaining bytes.
 */
final class BoundedInput {
    private BoundedInput() {}

    /** Reads a count, 0..limit, of elements that take at least {@code minElementBytes} bytes each. */
    static int readCount(Input input, int limit, int minElementBytes) {
        int count = input.readVarInt(true);
        if (count < 0 || count > limit || (long) count * minElementBytes > input.limit() - input.position()) {
            throw new KryoException("count " + count + " above " + limit + " or beyond the message");
        }
        return count;
    }

    static byte[] bytes(Input input, int limit) {
        byte[] bytes = new byte[readCount(input, limit, 1)];
        input.readBytes(bytes, 0, bytes.length);
        return bytes;
    }

    static void writeBytes(Output output, byte[] bytes) {
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes, 0, bytes.length);
    }

    static byte[] readBody(Input input) {
        return bytes(input, WireLimits.MAX_BODY_BYTES);
    }

    static Key readKey(Input input) {
        byte[] bucket = bytes(input, Key.MAX_BUCKET_BYTES);
        return Key.ofFields(bucket, bytes(input, Key.MAX_FIELD_BYTES));
    }

    static void writeKey(Output output, Key key) {
        writeBytes(output, key.bucketField());
        writeBytes(output, key.nameField());
    }

    static Epoch readEpoch(Input input) {
        int term = input.readVarInt(true);
        return new Epoch(term, input.readVarLong(true));
    }

    static void writeEpoch(Output output, Epoch epoch) {
        output.writeVarInt(epoch.term(), true);
        output.writeVarLong(epoch.number(), true);
    }

    /** Reads the optional trailing age of the replica sets. Without it, they date from the message's ring. */
    static ReplicaSetVersion readReplicaSetVersion(Input input, Epoch ring) {
        if (input.position() == input.limit()) {
            return ReplicaSetVersion.exactly(ring);
        }
        long age = input.readVarLong(true);
        if (age < 1 || age >= ring.number()) {
            throw new KryoException(
                    "replica sets cannot be " + Long.toUnsignedString(age) + " rings older than " + ring);
        }
        return new ReplicaSetVersion(ring, new Epoch(ring.term(), ring.number() - age));
    }

    /** Writes how many ring versions older than the sender's ring the replica sets are; nothing if that is zero. */
    static void writeReplicaSetAge(Output output, ReplicaSetVersion replicaSetVersion) {
        long age = replicaSetVersion.ringEpoch().number()
                - replicaSetVersion.since().number();
        if (age > 0) {
            output.writeVarLong(age, true);
        }
    }

    static boolean readFlag(Input input) {
        int value = input.readByteUnsigned();
        if (value > 1) {
            throw new KryoException("invalid flag " + value);
        }
        return value == 1;
    }

    /** Reads an enum constant by its code. The array must be indexed by code, starting at 0. */
    static <E extends Enum<E>> E readEnum(Input input, E[] byCode) {
        int code = input.readByteUnsigned();
        if (code >= byCode.length) {
            throw new KryoException("code " + code + ", known up to " + (byCode.length - 1));
        }
        return byCode[code];
    }
}
