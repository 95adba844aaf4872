package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.AntiEntropyMessage.CompareRoot;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeafKeysRequest;
import io.gramme.node.cluster.transport.AntiEntropyMessage.LeavesRequest;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.node.cluster.transport.RoundMessage.LagRequest;
import io.gramme.node.cluster.transport.RoundMessage.MarkDue;
import io.gramme.node.cluster.transport.RoundMessage.RoundAck;
import io.gramme.node.cluster.transport.RoundMessage.RoundCompare;
import io.gramme.node.cluster.transport.RoundMessage.RoundEnd;
import io.gramme.node.cluster.transport.RoundMessage.RoundOffer;
import io.gramme.node.cluster.transport.RoundMessage.RoundRecords;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import io.gramme.ring.Regions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Serializes the messages of push rounds and lag reports. The field order must never change. */
final class RoundWire {
    private static final int ROOT = 0;
    private static final int LEAVES = 1;
    private static final int KEYS = 2;
    private static final int MIN_ITEM_BYTES = 4;

    private RoundWire() {}

    static void writeCompare(Output output, RoundCompare request) {
        if (request.request() instanceof CompareRoot root) {
            output.writeByte(ROOT);
            AntiEntropyWire.writeRoot(output, root);
        } else if (request.request() instanceof LeavesRequest leaves) {
            output.writeByte(LEAVES);
            AntiEntropyWire.writeLeaves(output, leaves);
        } else {
            output.writeByte(KEYS);
            AntiEntropyWire.writeKeys(output, (LeafKeysRequest) request.request());
        }
    }

    static RoundCompare readCompare(Input input) {
        int kind = input.readByte();
        return new RoundCompare(
                switch (kind) {
                    case ROOT -> AntiEntropyWire.readRoot(input);
                    case LEAVES -> AntiEntropyWire.readLeaves(input);
                    case KEYS -> AntiEntropyWire.readKeys(input);
                    default -> throw new KryoException("unknown kind of comparison: " + kind);
                });
    }

    static void writeOffer(Output output, RoundOffer offer) {
        writeHeader(output, offer.partition(), offer.epoch());
        writeKeyedRecords(output, offer.outlines());
    }

    static RoundOffer readOffer(Input input) {
        return new RoundOffer(input.readVarInt(true), BoundedInput.readEpoch(input), readKeyedRecords(input));
    }

    static void writeRecords(Output output, RoundRecords batch) {
        writeHeader(output, batch.partition(), batch.epoch());
        writeKeyedRecords(output, batch.records());
    }

    static RoundRecords readRecords(Input input) {
        return new RoundRecords(input.readVarInt(true), BoundedInput.readEpoch(input), readKeyedRecords(input));
    }

    static void writeEnd(Output output, RoundEnd end) {
        writeHeader(output, end.partition(), end.epoch());
    }

    static RoundEnd readEnd(Input input) {
        return new RoundEnd(input.readVarInt(true), BoundedInput.readEpoch(input));
    }

    static void writeAck(Output output, RoundAck ack) {
        output.writeVarInt(ack.refusedCount(), true);
    }

    static RoundAck readAck(Input input) {
        return new RoundAck(input.readVarInt(true));
    }

    static void writeDue(Output output, MarkDue mark) {
        writeHeader(output, mark.partition(), mark.epoch());
        output.writeVarInt(mark.region(), true);
        output.writeVarLong(mark.ageMillis(), true);
    }

    static MarkDue readDue(Input input) {
        return new MarkDue(
                input.readVarInt(true), BoundedInput.readEpoch(input), input.readVarInt(true), input.readVarLong(true));
    }

    static void writeRequest(Output output, LagRequest request) {}

    static LagRequest readRequest(Input input) {
        return new LagRequest();
    }

    static void writeReport(Output output, LagReport report) {
        BoundedInput.writeEpoch(output, report.epoch());
        output.writeLong(report.processId());
        output.writeBoolean(report.readyForTransition());
        output.writeVarInt(report.lags().size(), true);
        for (Lag lag : report.lags()) {
            output.writeVarInt(lag.region(), true);
            output.writeVarLong(lag.millis(), true);
            output.writeBoolean(lag.bounded());
            BoundedInput.writeBytes(output, lag.due().toByteArray());
        }
        BoundedInput.writeBytes(output, report.downMembers().toByteArray());
    }

    static LagReport readReport(Input input) {
        Epoch epoch = BoundedInput.readEpoch(input);
        long processId = input.readLong();
        boolean settled = BoundedInput.readFlag(input);
        List<Lag> lags = new ArrayList<>();
        for (int remaining = BoundedInput.readCount(input, Regions.MAX, MIN_ITEM_BYTES); remaining > 0; remaining--) {
            lags.add(new Lag(
                    input.readVarInt(true),
                    input.readVarLong(true),
                    BoundedInput.readFlag(input),
                    BitSet.valueOf(BoundedInput.bytes(input, Partitions.MAX / Byte.SIZE))));
        }
        return new LagReport(
                epoch,
                processId,
                settled,
                lags,
                BitSet.valueOf(BoundedInput.bytes(input, Member.MAX_INDICES / Byte.SIZE)));
    }

    private static void writeHeader(Output output, int partition, Epoch epoch) {
        output.writeVarInt(partition, true);
        BoundedInput.writeEpoch(output, epoch);
    }

    private static void writeKeyedRecords(Output output, List<KeyedRecord> records) {
        output.writeVarInt(records.size(), true);
        for (KeyedRecord record : records) {
            BoundedInput.writeKey(output, record.key());
            BoundedInput.writeBytes(output, record.record());
        }
    }

    private static List<KeyedRecord> readKeyedRecords(Input input) {
        List<KeyedRecord> records = new ArrayList<>();
        for (int remaining = BoundedInput.readCount(input, RoundMessage.MAX_RECORDS, MIN_ITEM_BYTES);
                remaining > 0;
                remaining--) {
            records.add(new KeyedRecord(BoundedInput.readKey(input), BoundedInput.readBody(input)));
        }
        return records;
    }
}
