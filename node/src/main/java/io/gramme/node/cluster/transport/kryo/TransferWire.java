package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.TransferMessage;
import io.gramme.node.cluster.transport.TransferMessage.Checked;
import io.gramme.node.cluster.transport.TransferMessage.Item;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.Owned;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.Proof;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.Sealed;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.cluster.transport.TransferMessage.Wanted;
import io.gramme.node.cluster.transport.WireLimits;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serializes the partition transfer messages. The field order must never change. */
final class TransferWire {
    private static final PageKind[] KINDS = PageKind.values();
    /** The minimum encoded sizes of an owned or checked partition, a proof and an item. */
    private static final int MIN_OWNED_BYTES = 5;

    private static final int MIN_PROOF_BYTES = 3;
    private static final int MIN_ITEM_BYTES = 11;

    private TransferWire() {}

    static void writeMovesRequest(Output output, MovesRequest request) {}

    static MovesRequest readMovesRequest(Input input) {
        return new MovesRequest();
    }

    static void writeMovesState(Output output, MovesState state) {
        BoundedInput.writeEpoch(output, state.epoch());
        output.writeBoolean(state.settled());
        output.writeLong(state.freeBytes());
        writeAll(output, state.checked(), TransferWire::writeChecked);
        writeAll(output, state.owned(), TransferWire::writeOwned);
    }

    static MovesState readMovesState(Input input) {
        Epoch epoch = BoundedInput.epoch(input);
        boolean settled = BoundedInput.flag(input);
        long free = input.readLong();
        List<Checked> checked = readAll(input, Partitions.MAX, MIN_PROOF_BYTES, TransferWire::readChecked);
        return new MovesState(epoch, settled, free, checked, readOwnedList(input));
    }

    private static void writeChecked(Output output, Checked checked) {
        output.writeVarInt(checked.partition(), true);
        output.writeVarLong(checked.attempt(), true);
        writeAll(output, checked.proofs(), (to, proof) -> {
            to.writeVarInt(proof.source(), true);
            to.writeVarLong(proof.boot(), true);
            to.writeVarLong(proof.marks(), true);
        });
    }

    private static Checked readChecked(Input input) {
        int partition = input.readVarInt(true);
        long attempt = input.readVarLong(true);
        List<Proof> proofs = readAll(
                input,
                WireLimits.MAX_HINTED_FOR,
                MIN_PROOF_BYTES,
                from -> new Proof(from.readVarInt(true), from.readVarLong(true), from.readVarLong(true)));
        return new Checked(partition, attempt, proofs);
    }

    private static void writeOwned(Output output, Owned owned) {
        output.writeVarInt(owned.partition(), true);
        output.writeVarLong(owned.attempt(), true);
        output.writeVarLong(owned.boot(), true);
        output.writeVarLong(owned.marks(), true);
        output.writeBoolean(owned.sealed());
    }

    private static List<Owned> readOwnedList(Input input) {
        return readAll(input, Partitions.MAX, MIN_OWNED_BYTES, from -> {
            int partition = from.readVarInt(true);
            long attempt = from.readVarLong(true);
            long boot = from.readVarLong(true);
            long marks = from.readVarLong(true);
            return new Owned(partition, attempt, boot, marks, BoundedInput.flag(from));
        });
    }

    static void writeSealRequest(Output output, SealRequest request) {
        writeAll(output, request.requested(), TransferWire::writeOwned);
    }

    static SealRequest readSealRequest(Input input) {
        return new SealRequest(readOwnedList(input));
    }

    static void writeSealed(Output output, Sealed sealed) {
        writeAll(output, sealed.partitions(), (to, partition) -> to.writeVarInt(partition, true));
    }

    static Sealed readSealed(Input input) {
        return new Sealed(readAll(input, Partitions.MAX, 1, from -> from.readVarInt(true)));
    }

    static void writeSumsRequest(Output output, TreeSumsRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.epoch());
        output.writeVarInt(request.branch() + 1, true);
    }

    static TreeSumsRequest readSumsRequest(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        return new TreeSumsRequest(partition, epoch, input.readVarInt(true) - 1);
    }

    static void writeTreeSums(Output output, TreeSums sums) {
        output.writeVarLong(sums.boot(), true);
        output.writeVarLong(sums.marks(), true);
        BoundedInput.writeBytes(output, sums.sums());
    }

    static TreeSums readTreeSums(Input input) {
        long boot = input.readVarLong(true);
        long marks = input.readVarLong(true);
        return new TreeSums(boot, marks, BoundedInput.body(input));
    }

    static void writePageRequest(Output output, TransferPageRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.epoch());
        output.writeByte(request.kind().code());
        output.writeVarInt(request.leaf() + 1, true);
        output.writeBoolean(request.after() != null);
        if (request.after() != null) {
            BoundedInput.writeKey(output, request.after());
        }
        output.writeVarInt(request.maxBytes(), true);
    }

    static TransferPageRequest readPageRequest(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        PageKind kind = BoundedInput.constant(input, KINDS);
        int leaf = input.readVarInt(true) - 1;
        @Nullable Key after = BoundedInput.flag(input) ? BoundedInput.key(input) : null;
        return new TransferPageRequest(partition, epoch, kind, leaf, after, input.readVarInt(true));
    }

    static void writePage(Output output, Page page) {
        writeItems(output, page.items());
        output.writeBoolean(page.last());
    }

    static Page readPage(Input input) {
        List<Item> items = readItems(input);
        return new Page(items, BoundedInput.flag(input));
    }

    private static void writeItems(Output output, List<Item> items) {
        writeAll(output, items, (to, item) -> {
            BoundedInput.writeKey(to, item.key());
            to.writeLong(item.versionHash());
            BoundedInput.writeBytes(to, item.record());
        });
    }

    private static List<Item> readItems(Input input) {
        return readAll(input, TransferMessage.MAX_ITEMS, MIN_ITEM_BYTES, from -> {
            Key key = BoundedInput.key(from);
            long hash = from.readLong();
            return new Item(key, hash, BoundedInput.body(from));
        });
    }

    static void writeOffer(Output output, Offer offer) {
        output.writeVarInt(offer.partition(), true);
        BoundedInput.writeEpoch(output, offer.epoch());
        writeItems(output, offer.items());
    }

    static Offer readOffer(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.epoch(input);
        return new Offer(partition, epoch, readItems(input));
    }

    static void writeWanted(Output output, Wanted wanted) {
        writeAll(output, wanted.positions(), (to, position) -> to.writeVarInt(position, true));
    }

    static Wanted readWanted(Input input) {
        return new Wanted(readAll(input, TransferMessage.MAX_ITEMS, 1, from -> from.readVarInt(true)));
    }

    private static <T> void writeAll(Output output, List<T> all, BiConsumer<Output, T> writer) {
        output.writeVarInt(all.size(), true);
        all.forEach(each -> writer.accept(output, each));
    }

    private static <T> List<T> readAll(Input input, int limit, int bytesEach, Function<Input, T> reader) {
        int count = BoundedInput.count(input, limit, bytesEach);
        List<T> all = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            all.add(reader.apply(input));
        }
        return all;
    }
}
