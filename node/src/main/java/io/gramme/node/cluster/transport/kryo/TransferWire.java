package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.TransferMessage;
import io.gramme.node.cluster.transport.TransferMessage.MovesRequest;
import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.cluster.transport.TransferMessage.OfferReply;
import io.gramme.node.cluster.transport.TransferMessage.OwnerVerification;
import io.gramme.node.cluster.transport.TransferMessage.Page;
import io.gramme.node.cluster.transport.TransferMessage.PageEntry;
import io.gramme.node.cluster.transport.TransferMessage.PageKind;
import io.gramme.node.cluster.transport.TransferMessage.SealReply;
import io.gramme.node.cluster.transport.TransferMessage.SealRequest;
import io.gramme.node.cluster.transport.TransferMessage.SourceState;
import io.gramme.node.cluster.transport.TransferMessage.TransferPageRequest;
import io.gramme.node.cluster.transport.TransferMessage.TreeSums;
import io.gramme.node.cluster.transport.TransferMessage.TreeSumsRequest;
import io.gramme.node.cluster.transport.TransferMessage.VerifiedCopy;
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
    /** The minimum encoded sizes of a source state, a proof or verified copy, and an item. */
    private static final int MIN_SOURCE_BYTES = 5;

    private static final int MIN_PROOF_BYTES = 3;
    private static final int MIN_ITEM_BYTES = 11;

    private TransferWire() {}

    static void writeMovesRequest(Output output, MovesRequest request) {}

    static MovesRequest readMovesRequest(Input input) {
        return new MovesRequest();
    }

    static void writeMovesState(Output output, MovesState state) {
        BoundedInput.writeEpoch(output, state.epoch());
        output.writeBoolean(state.handoffComplete());
        output.writeLong(state.freeBytes());
        writeList(output, state.verified(), TransferWire::writeVerifiedCopy);
        writeList(output, state.sources(), TransferWire::writeSourceState);
    }

    static MovesState readMovesState(Input input) {
        Epoch epoch = BoundedInput.readEpoch(input);
        boolean settled = BoundedInput.readFlag(input);
        long freeBytes = input.readLong();
        List<VerifiedCopy> verified = readList(input, Partitions.MAX, MIN_PROOF_BYTES, TransferWire::readVerifiedCopy);
        return new MovesState(epoch, settled, freeBytes, verified, readSourceStates(input));
    }

    private static void writeVerifiedCopy(Output output, VerifiedCopy copy) {
        output.writeVarInt(copy.partition(), true);
        output.writeVarLong(copy.targetEpoch(), true);
        writeList(output, copy.verifications(), (out, proof) -> {
            out.writeVarInt(proof.source(), true);
            out.writeVarLong(proof.bootCounter(), true);
            out.writeVarLong(proof.missedWrites(), true);
        });
    }

    private static VerifiedCopy readVerifiedCopy(Input input) {
        int partition = input.readVarInt(true);
        long attempt = input.readVarLong(true);
        List<OwnerVerification> proofs = readList(
                input,
                WireLimits.MAX_HINTED_FOR,
                MIN_PROOF_BYTES,
                in -> new OwnerVerification(in.readVarInt(true), in.readVarLong(true), in.readVarLong(true)));
        return new VerifiedCopy(partition, attempt, proofs);
    }

    private static void writeSourceState(Output output, SourceState source) {
        output.writeVarInt(source.partition(), true);
        output.writeVarLong(source.targetEpoch(), true);
        output.writeVarLong(source.bootCounter(), true);
        output.writeVarLong(source.missedWrites(), true);
        output.writeBoolean(source.sealed());
    }

    private static List<SourceState> readSourceStates(Input input) {
        return readList(input, Partitions.MAX, MIN_SOURCE_BYTES, in -> {
            int partition = in.readVarInt(true);
            long attempt = in.readVarLong(true);
            long bootCounter = in.readVarLong(true);
            long missedWrites = in.readVarLong(true);
            return new SourceState(partition, attempt, bootCounter, missedWrites, BoundedInput.readFlag(in));
        });
    }

    static void writeSealRequest(Output output, SealRequest request) {
        writeList(output, request.requested(), TransferWire::writeSourceState);
    }

    static SealRequest readSealRequest(Input input) {
        return new SealRequest(readSourceStates(input));
    }

    static void writeSealReply(Output output, SealReply reply) {
        writeList(output, reply.partitions(), (out, partition) -> out.writeVarInt(partition, true));
    }

    static SealReply readSealReply(Input input) {
        return new SealReply(readList(input, Partitions.MAX, 1, in -> in.readVarInt(true)));
    }

    static void writeSumsRequest(Output output, TreeSumsRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.epoch());
        output.writeVarInt(request.branch() + 1, true);
    }

    static TreeSumsRequest readSumsRequest(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        return new TreeSumsRequest(partition, epoch, input.readVarInt(true) - 1);
    }

    static void writeTreeSums(Output output, TreeSums sums) {
        output.writeVarLong(sums.bootCounter(), true);
        output.writeVarLong(sums.missedWrites(), true);
        BoundedInput.writeBytes(output, sums.sums());
    }

    static TreeSums readTreeSums(Input input) {
        long bootCounter = input.readVarLong(true);
        long missedWrites = input.readVarLong(true);
        return new TreeSums(bootCounter, missedWrites, BoundedInput.readBody(input));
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
        Epoch epoch = BoundedInput.readEpoch(input);
        PageKind kind = BoundedInput.readEnum(input, KINDS);
        int leaf = input.readVarInt(true) - 1;
        @Nullable Key after = BoundedInput.readFlag(input) ? BoundedInput.readKey(input) : null;
        return new TransferPageRequest(partition, epoch, kind, leaf, after, input.readVarInt(true));
    }

    static void writePage(Output output, Page page) {
        writeItems(output, page.entries());
        output.writeBoolean(page.last());
    }

    static Page readPage(Input input) {
        List<PageEntry> items = readItems(input);
        return new Page(items, BoundedInput.readFlag(input));
    }

    private static void writeItems(Output output, List<PageEntry> items) {
        writeList(output, items, (out, item) -> {
            BoundedInput.writeKey(out, item.key());
            out.writeLong(item.versionHash());
            BoundedInput.writeBytes(out, item.record());
        });
    }

    private static List<PageEntry> readItems(Input input) {
        return readList(input, TransferMessage.MAX_ENTRIES, MIN_ITEM_BYTES, in -> {
            Key key = BoundedInput.readKey(in);
            long hash = in.readLong();
            return new PageEntry(key, hash, BoundedInput.readBody(in));
        });
    }

    static void writeOffer(Output output, Offer offer) {
        output.writeVarInt(offer.partition(), true);
        BoundedInput.writeEpoch(output, offer.epoch());
        writeItems(output, offer.entries());
    }

    static Offer readOffer(Input input) {
        int partition = input.readVarInt(true);
        Epoch epoch = BoundedInput.readEpoch(input);
        return new Offer(partition, epoch, readItems(input));
    }

    static void writeOfferReply(Output output, OfferReply reply) {
        writeList(output, reply.positions(), (out, position) -> out.writeVarInt(position, true));
    }

    static OfferReply readOfferReply(Input input) {
        return new OfferReply(readList(input, TransferMessage.MAX_ENTRIES, 1, in -> in.readVarInt(true)));
    }

    private static <T> void writeList(Output output, List<T> elements, BiConsumer<Output, T> writer) {
        output.writeVarInt(elements.size(), true);
        elements.forEach(element -> writer.accept(output, element));
    }

    private static <T> List<T> readList(Input input, int limit, int minElementBytes, Function<Input, T> reader) {
        int count = BoundedInput.readCount(input, limit, minElementBytes);
        List<T> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(reader.apply(input));
        }
        return elements;
    }
}
