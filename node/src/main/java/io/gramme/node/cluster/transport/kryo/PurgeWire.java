package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.PurgeMessage.CopyState;
import io.gramme.node.cluster.transport.PurgeMessage.Holding;
import io.gramme.node.cluster.transport.PurgeMessage.HoldingsReport;
import io.gramme.node.cluster.transport.PurgeMessage.HoldingsRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeHoldings;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeNotice;
import io.gramme.node.cluster.transport.PurgeMessage.PurgePrepare;
import io.gramme.node.cluster.transport.PurgeMessage.PurgedKey;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessReport;
import io.gramme.node.cluster.transport.PurgeMessage.WitnessRequest;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;

/** Serializes the purge messages. The field order must never change. */
final class PurgeWire {
    private static final Holding[] HOLDINGS = Holding.values();
    /** Two lengths, a hash and a flag. */
    private static final int MIN_ITEM_BYTES = 11;

    private static final CopyState[] COPY_STATES = CopyState.values();
    private static final PurgeCheckResult[] RECALLS = PurgeCheckResult.values();
    /** Two lengths, a hash, a timestamp and a length. */
    private static final int MIN_RECALL_BYTES = 19;

    private PurgeWire() {}

    static void writePrepare(Output output, PurgePrepare message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        writeItems(output, message.items());
    }

    static PurgePrepare readPrepare(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        return new PurgePrepare(partition, epoch, readItems(input));
    }

    static void writeApply(Output output, PurgeApply message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        writeItems(output, message.items());
    }

    static PurgeApply readApply(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        return new PurgeApply(partition, epoch, readItems(input));
    }

    private static void writeItems(Output output, List<PurgeItem> items) {
        output.writeVarInt(items.size(), true);
        for (PurgeItem item : items) {
            BoundedInput.writeKey(output, item.key());
            output.writeLong(item.versionHash());
            output.writeBoolean(item.trim());
        }
    }

    private static List<PurgeItem> readItems(Input input) {
        int count = BoundedInput.count(input, PurgeMessage.MAX_ITEMS, MIN_ITEM_BYTES);
        List<PurgeItem> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = BoundedInput.key(input);
            long versionHash = input.readLong();
            items.add(new PurgeItem(key, versionHash, BoundedInput.flag(input)));
        }
        return items;
    }

    static void writeHoldings(Output output, PurgeHoldings message) {
        output.writeVarInt(message.each().size(), true);
        for (Holding holding : message.each()) {
            output.writeByte(holding.code());
        }
    }

    static PurgeHoldings readHoldings(Input input) {
        int count = BoundedInput.count(input, PurgeMessage.MAX_ITEMS, 1);
        List<Holding> each = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            each.add(BoundedInput.constant(input, HOLDINGS));
        }
        return new PurgeHoldings(each);
    }

    static void writeHoldingsRequest(Output output, HoldingsRequest message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
    }

    static HoldingsRequest readHoldingsRequest(Input input) {
        int partition = input.readVarInt(true);
        return new HoldingsRequest(partition, BoundedInput.epoch(input));
    }

    static void writeRecall(Output output, PurgeCheckRequest message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        output.writeVarInt(message.items().size(), true);
        for (PurgeCheckItem item : message.items()) {
            BoundedInput.writeKey(output, item.key());
            output.writeLong(item.versionHash());
            output.writeLong(item.hlc());
            BoundedInput.writeBytes(output, item.dots());
        }
    }

    static PurgeCheckRequest readRecall(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        int count = BoundedInput.count(input, PurgeMessage.MAX_ITEMS, MIN_RECALL_BYTES);
        List<PurgeCheckItem> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = BoundedInput.key(input);
            long versionHash = input.readLong();
            long hlc = input.readLong();
            items.add(new PurgeCheckItem(key, versionHash, hlc, BoundedInput.bytes(input, WireLimits.MAX_BODY_BYTES)));
        }
        return new PurgeCheckRequest(partition, epoch, items);
    }

    static void writeRecalled(Output output, PurgeCheckReply message) {
        output.writeVarInt(message.each().size(), true);
        for (PurgeCheckResult recall : message.each()) {
            output.writeByte(recall.code());
        }
    }

    static PurgeCheckReply readRecalled(Input input) {
        int count = BoundedInput.count(input, PurgeMessage.MAX_ITEMS, 1);
        List<PurgeCheckResult> each = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            each.add(BoundedInput.constant(input, RECALLS));
        }
        return new PurgeCheckReply(each);
    }

    static void writeNotice(Output output, PurgeNotice message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        output.writeVarInt(message.keys().size(), true);
        for (PurgedKey each : message.keys()) {
            BoundedInput.writeKey(output, each.key());
            output.writeLong(each.versionHash());
            BoundedInput.writeBytes(output, each.entry());
        }
    }

    static PurgeNotice readNotice(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        int count = BoundedInput.count(input, PurgeMessage.MAX_ITEMS, MIN_ITEM_BYTES);
        List<PurgedKey> keys = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = BoundedInput.key(input);
            long versionHash = input.readLong();
            keys.add(new PurgedKey(key, versionHash, BoundedInput.bytes(input, WireLimits.MAX_BODY_BYTES)));
        }
        return new PurgeNotice(partition, epoch, keys);
    }

    static void writeWitnessRequest(Output output, WitnessRequest message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        output.writeBoolean(message.push());
    }

    static WitnessRequest readWitnessRequest(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        return new WitnessRequest(partition, epoch, BoundedInput.flag(input));
    }

    static void writeWitnessReport(Output output, WitnessReport message) {
        output.writeByte(message.state().code());
        output.writeLong(message.horizon());
        output.writeBoolean(message.due());
    }

    static WitnessReport readWitnessReport(Input input) {
        CopyState state = BoundedInput.constant(input, COPY_STATES);
        long horizon = input.readLong();
        return new WitnessReport(state, horizon, BoundedInput.flag(input));
    }

    static void writeReport(Output output, HoldingsReport message) {
        output.writeBoolean(message.hints());
        output.writeBoolean(message.unpushed());
    }

    static HoldingsReport readReport(Input input) {
        boolean hints = BoundedInput.flag(input);
        return new HoldingsReport(hints, BoundedInput.flag(input));
    }
}
