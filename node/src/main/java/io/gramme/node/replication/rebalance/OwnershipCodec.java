package io.gramme.node.replication.rebalance;

import io.gramme.node.replication.rebalance.PartitionOwnership.Cursor;
import io.gramme.node.replication.rebalance.PartitionOwnership.State;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored format of partition roles: the format version, node id, generation, the epoch of the last applied ring,
 * and the number of roles. Each role has its partition, state, attempt, seal, handoff time and cursors; each cursor has
 * its node, completion flag, bucket and key name.
 */
final class OwnershipCodec {
    private static final int VERSION = 1;

    private OwnershipCodec() {}

    /** All partition roles of a node, with the identity that they belong to. */
    record Stored(NodeId node, int generation, long epoch, Map<Integer, PartitionOwnership> ownerships) {}

    static byte[] encode(Stored stored) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeLong(stored.node.high());
            out.writeLong(stored.node.low());
            out.writeInt(stored.generation);
            out.writeLong(stored.epoch);
            out.writeInt(stored.ownerships.size());
            for (Map.Entry<Integer, PartitionOwnership> entry : new TreeMap<>(stored.ownerships).entrySet()) {
                out.writeShort(entry.getKey());
                write(out, entry.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, PartitionOwnership ownership) throws IOException {
        out.writeByte(ownership.state().code());
        out.writeLong(ownership.targetEpoch());
        out.writeLong(ownership.sealedEpoch());
        out.writeLong(ownership.handedOffMillis());
        out.writeByte(ownership.cursors().size());
        for (Map.Entry<Integer, Cursor> entry : new TreeMap<>(ownership.cursors()).entrySet()) {
            Key after = entry.getValue().after();
            out.writeShort(entry.getKey());
            out.writeBoolean(entry.getValue().complete());
            writeBytes(out, after == null ? new byte[0] : after.bucketField());
            writeBytes(out, after == null ? new byte[0] : after.nameField());
        }
    }

    private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeShort(bytes.length);
        out.write(bytes);
    }

    /** Throws {@link IOException} if the bytes were not produced by {@link #encode}. */
    static Stored decode(byte[] bytes) throws IOException {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            if (in.readByte() != VERSION) {
                throw new IOException("the partition roles have an unknown format version");
            }
            NodeId node = new NodeId(in.readLong(), in.readLong());
            int generation = in.readInt();
            long epoch = in.readLong();
            int count = in.readInt();
            Map<Integer, PartitionOwnership> ownerships = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                int partition = in.readUnsignedShort();
                ownerships.put(partition, read(in));
            }
            return new Stored(node, generation, epoch, ownerships);
        } catch (IllegalArgumentException e) {
            throw new IOException("the partition roles are malformed", e);
        }
    }

    private static PartitionOwnership read(DataInputStream in) throws IOException {
        State state = State.ofCode(in.readByte());
        long targetEpoch = in.readLong();
        long sealedEpoch = in.readLong();
        long handedOffMillis = in.readLong();
        Map<Integer, Cursor> cursors = new TreeMap<>();
        for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
            int source = in.readUnsignedShort();
            boolean complete = in.readBoolean();
            byte[] bucket = readBytes(in);
            byte[] name = readBytes(in);
            @Nullable Key after = name.length == 0 ? null : Key.ofFields(bucket, name);
            cursors.put(source, new Cursor(after, complete));
        }
        return new PartitionOwnership(state, targetEpoch, sealedEpoch, handedOffMillis, cursors);
    }

    private static byte[] readBytes(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readUnsignedShort()];
        in.readFully(bytes);
        return bytes;
    }
}
