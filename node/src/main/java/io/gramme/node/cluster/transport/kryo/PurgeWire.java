package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.PurgeMessage.CopyState;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversReport;
import io.gramme.node.cluster.transport.PurgeMessage.LeftoversRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeApply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemState;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItemStates;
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
    private static final PurgeItemState[] ITEM_STATES = PurgeItemState.values();
    /** Two lengths, a hash and a flag. */
    private static final int MIN_ITEM_BYTES = 11;

    private static final CopyState[] COPY_STATES = CopyState.values();
    private static final PurgeCheckResult[] CHECK_RESULTS = PurgeCheckResult.values();
    /** Two lengths, a hash, a timestamp and a length. */
    private static final int MIN_CHECK_ITEM_BYTES = 19;

    private PurgeWire() {}

    static void writePrepare(Output output, PurgePrepare message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        writeItems(output, message.items());
    }

    static PurgePrepare readPrepare(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        return new PurgePrepare(partition, epoch, readItems(input));
    }

    static void writeApply(Output output, PurgeApply message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        writeItems(output, message.items());
    }

    static PurgeApply readApply(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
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
        int count = BoundedInput.readCount(input, PurgeMessage.MAX_ITEMS, MIN_ITEM_BYTES);
        List<PurgeItem> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = BoundedInput.readKey(input);
            long versionHash = input.readLong();
            items.add(new PurgeItem(key, versionHash, BoundedInput.readFlag(input)));
        }
        return items;
    }

    static void writeItemStates(Output output, PurgeItemStates message) {
        output.writeVarInt(message.states().size(), true);
        for (PurgeItemState state : message.states()) {
            output.writeByte(state.code());
        }
    }

    static PurgeItemStates readItemStates(Input input) {
        int count = BoundedInput.readCount(input, PurgeMessage.MAX_ITEMS, 1);
        List<PurgeItemState> states = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            states.add(BoundedInput.readEnum(input, ITEM_STATES));
        }
        return new PurgeItemStates(states);
    }

    static void writeLeftoversRequest(Output output, LeftoversRequest message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
    }

    static LeftoversRequest readLeftoversRequest(Input input) {
        int partition = input.readVarInt(true);
        return new LeftoversRequest(partition, BoundedInput.readEpoch(input));
    }

    static void writeCheckRequest(Output output, PurgeCheckRequest message) {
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

    static PurgeCheckRequest readCheckRequest(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        int count = BoundedInput.readCount(input, PurgeMessage.MAX_ITEMS, MIN_CHECK_ITEM_BYTES);
        List<PurgeCheckItem> items = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = BoundedInput.readKey(input);
            long versionHash = input.readLong();
            long hlc = input.readLong();
            items.add(new PurgeCheckItem(key, versionHash, hlc, BoundedInput.bytes(input, WireLimits.MAX_BODY_BYTES)));
        }
        return new PurgeCheckRequest(partition, epoch, items);
    }

    static void writeCheckReply(Output output, PurgeCheckReply message) {
        output.writeVarInt(message.results().size(), true);
        for (PurgeCheckResult result : message.results()) {
            output.writeByte(result.code());
        }
    }

    static PurgeCheckReply readCheckReply(Input input) {
        int count = BoundedInput.readCount(input, PurgeMessage.MAX_ITEMS, 1);
        List<PurgeCheckResult> results = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            results.add(BoundedInput.readEnum(input, CHECK_RESULTS));
        }
        return new PurgeCheckReply(results);
    }

    static void writeNotice(Output output, PurgeNotice message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        output.writeVarInt(message.keys().size(), true);
        for (PurgedKey purged : message.keys()) {
            BoundedInput.writeKey(output, purged.key());
            output.writeLong(purged.versionHash());
            BoundedInput.writeBytes(output, purged.entry());
        }
    }

    static PurgeNotice readNotice(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        int count = BoundedInput.readCount(input, PurgeMessage.MAX_ITEMS, MIN_ITEM_BYTES);
        List<PurgedKey> keys = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Key key = BoundedInput.readKey(input);
            long versionHash = input.readLong();
            keys.add(new PurgedKey(key, versionHash, BoundedInput.bytes(input, WireLimits.MAX_BODY_BYTES)));
        }
        return new PurgeNotice(partition, epoch, keys);
    }

    static void writeWitnessRequest(Output output, WitnessRequest message) {
        output.writeVarInt(message.partition(), true);
        BoundedInput.writeEpoch(output, message.epoch());
        output.writeBoolean(message.markDue());
    }

    static WitnessRequest readWitnessRequest(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        return new WitnessRequest(partition, epoch, BoundedInput.readFlag(input));
    }

    static void writeWitnessReport(Output output, WitnessReport message) {
        output.writeByte(message.state().code());
        output.writeLong(message.purgeHorizon());
        output.writeBoolean(message.due());
    }

    static WitnessReport readWitnessReport(Input input) {
        CopyState state = BoundedInput.readEnum(input, COPY_STATES);
        long horizon = input.readLong();
        return new WitnessReport(state, horizon, BoundedInput.readFlag(input));
    }

    static void writeLeftoversReport(Output output, LeftoversReport message) {
        output.writeBoolean(message.hasHints());
        output.writeBoolean(message.hasUnpushed());
    }

    static LeftoversReport readLeftoversReport(Input input) {
        boolean hasHints = BoundedInput.readFlag(input);
        return new LeftoversReport(hasHints, BoundedInput.readFlag(input));
    }
}
