package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordList;
import io.gramme.node.cluster.transport.AntiEntropyMessage.RecordsRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.TreeNodes;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;

/** Serializes the anti-entropy messages. The field order must never change. */
final class AntiEntropyWire {
    private static final int MIN_RECORD_BYTES = 4;

    private AntiEntropyWire() {}

    static void writeRoot(Output output, CompareRoot request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.epoch());
        BoundedInput.writeBytes(output, request.root());
    }

    static CompareRoot readRoot(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        return new CompareRoot(partition, epoch, BoundedInput.bytes(input, AntiEntropyMessage.NODE_BYTES));
    }

    static void writeLeaves(Output output, LeavesRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.epoch());
        writeGaps(output, request.leaves());
    }

    static LeavesRequest readLeaves(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        return new LeavesRequest(partition, epoch, readGaps(input));
    }

    static void writeNodes(Output output, TreeNodes nodes) {
        BoundedInput.writeBytes(output, nodes.nodes());
    }

    static TreeNodes readNodes(Input input) {
        int limit = AntiEntropyMessage.MAX_LEAVES * AntiEntropyMessage.NODE_BYTES;
        return new TreeNodes(BoundedInput.bytes(input, limit));
    }

    static void writeKeys(Output output, LeafKeysRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.epoch());
        writeGaps(output, request.leaves());
        output.writeBoolean(request.resume());
        output.writeLong(request.afterHash());
    }

    static LeafKeysRequest readKeys(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        int[] leaves = readGaps(input);
        boolean resume = BoundedInput.readFlag(input);
        return new LeafKeysRequest(partition, epoch, leaves, resume, input.readLong());
    }

    static void writeKeyList(Output output, KeyList list) {
        output.writeVarInt(list.size(), true);
        for (int i = 0; i < list.size(); i++) {
            output.writeLong(list.keyHashes()[i]);
            output.writeLong(list.versionHashes()[i]);
        }
        output.writeBoolean(list.complete());
    }

    static KeyList readKeyList(Input input) {
        int count = BoundedInput.readCount(input, AntiEntropyMessage.MAX_KEYS, 2 * Long.BYTES);
        long[] keyHashes = new long[count];
        long[] versionHashes = new long[count];
        for (int i = 0; i < count; i++) {
            keyHashes[i] = input.readLong();
            versionHashes[i] = input.readLong();
        }
        return new KeyList(keyHashes, versionHashes, BoundedInput.readFlag(input));
    }

    static void writeRecordsRequest(Output output, RecordsRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.epoch());
        output.writeVarInt(request.keyHashes().length, true);
        for (long hash : request.keyHashes()) {
            output.writeLong(hash);
        }
    }

    static RecordsRequest readRecordsRequest(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        long[] keyHashes = new long[BoundedInput.readCount(input, AntiEntropyMessage.MAX_REQUESTED_KEYS, Long.BYTES)];
        for (int i = 0; i < keyHashes.length; i++) {
            keyHashes[i] = input.readLong();
        }
        return new RecordsRequest(partition, epoch, keyHashes);
    }

    static void writeRecords(Output output, RecordList list) {
        output.writeVarInt(list.records().size(), true);
        for (KeyedRecord record : list.records()) {
            BoundedInput.writeKey(output, record.key());
            BoundedInput.writeBytes(output, record.record());
        }
        output.writeVarInt(list.hashesCovered(), true);
        output.writeVarInt(list.unreadable(), true);
    }

    static RecordList readRecords(Input input) {
        int count = BoundedInput.readCount(input, AntiEntropyMessage.MAX_KEYS, MIN_RECORD_BYTES);
        List<KeyedRecord> records = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = BoundedInput.readKey(input);
            records.add(new KeyedRecord(key, BoundedInput.readBody(input)));
        }
        int covered = input.readVarInt(true);
        return new RecordList(records, covered, input.readVarInt(true));
    }

    /** Delta-encodes ascending leaves: the count, then the gap before each leaf. */
    private static void writeGaps(Output output, int[] leaves) {
        output.writeVarInt(leaves.length, true);
        int min = 0;
        for (int leaf : leaves) {
            output.writeVarInt(leaf - min, true);
            min = leaf + 1;
        }
    }

    private static int[] readGaps(Input input) {
        int[] leaves = new int[BoundedInput.readCount(input, AntiEntropyMessage.MAX_LEAVES, 1)];
        int min = 0;
        for (int i = 0; i < leaves.length; i++) {
            leaves[i] = min + input.readVarInt(true);
            min = leaves[i] + 1;
        }
        return leaves;
    }
}
