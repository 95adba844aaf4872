package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.FindMessage.Bounds;
import io.gramme.node.cluster.transport.FindMessage.ScanTerms;
import io.gramme.node.cluster.transport.ReplicaSetVersion;
import io.gramme.ring.Partitions;
import java.util.BitSet;

/** Serializes the messages of finds. The field order must never change. */
final class FindWire {
    private FindWire() {}

    static void writeScan(Output output, ScanTerms scan) {
        output.writeVarInt(scan.partition(), true);
        BoundedInput.writeBytes(output, scan.partitions().toByteArray());
        BoundedInput.writeEpoch(output, scan.replicaSetVersion().ringEpoch());
        BoundedInput.writeEpoch(output, scan.replicaSetVersion().since());
        output.writeLong(scan.indexId());
        BoundedInput.writeBytes(output, scan.bounds().from());
        BoundedInput.writeBytes(output, scan.bounds().to());
        output.writeBoolean(scan.bounds().reverse());
        output.writeVarInt(scan.limit(), true);
        output.writeLong(scan.nowMillis());
    }

    static ScanTerms readScan(Input input) {
        return new ScanTerms(
                input.readVarInt(true),
                BitSet.valueOf(BoundedInput.bytes(input, Partitions.MAX / Byte.SIZE)),
                new ReplicaSetVersion(BoundedInput.readEpoch(input), BoundedInput.readEpoch(input)),
                input.readLong(),
                new Bounds(
                        BoundedInput.bytes(input, Bounds.MAX_BYTES),
                        BoundedInput.bytes(input, Bounds.MAX_BYTES),
                        BoundedInput.readFlag(input)),
                input.readVarInt(true),
                input.readLong());
    }
}
