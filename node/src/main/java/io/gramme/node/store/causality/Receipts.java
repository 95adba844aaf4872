package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The recent receipts of a strong key. Every request that was decided under a version above the horizon has its receipt
 * here, unless it changed nothing and had only one attempt. Immutable.
 *
 * <pre>
 * receipts = horizon | n receipt*
 * receipt  = result code and flags (1) | fingerprint (8) | distance from the previous version | [actor (8)] | [number
 * (8)]
 * </pre>
 *
 * @param horizon the newest version whose receipt was dropped
 * @param list in ascending order of version
 */
public record Receipts(long horizon, List<Receipt> list) {
    /** The number of receipts that are kept at any age. */
    public static final int MIN_RETAINED = 8;
    /** The number of receipts that are kept while they are younger than {@link #RETENTION_MILLIS}. */
    public static final int MAX_RETAINED = 256;

    public static final long RETENTION_MILLIS = 60_000;

    /** An upper bound of an encoded receipt's length. */
    static final int MAX_RECEIPT_BYTES = 35;

    private static final int MIN_RECEIPT_BYTES = 10;
    private static final int RESULT_CODE_MASK = 0x3f;
    private static final int NEW_ACTOR_FLAG = 0x40;
    private static final int NUMBER_FLAG = 0x80;

    public Receipts {
        list = List.copyOf(list);
    }

    public static Receipts withHorizon(long horizon) {
        return new Receipts(horizon, List.of());
    }

    /** Returns the receipt with this fingerprint in a list, or {@code null}. */
    public static @Nullable Receipt find(List<Receipt> receipts, long fingerprint) {
        for (int i = receipts.size() - 1; i >= 0; i--) {
            if (receipts.get(i).fingerprint() == fingerprint) {
                return receipts.get(i);
            }
        }
        return null;
    }

    /** Adds newer receipts, drops the old ones, and raises the horizon over those. */
    public Receipts with(List<Receipt> newer, long nowMillis) {
        List<Receipt> all = new ArrayList<>(list.size() + newer.size());
        all.addAll(list);
        all.addAll(newer);
        int dropped = Math.max(0, all.size() - MAX_RETAINED);
        while (all.size() - dropped > MIN_RETAINED
                && HybridClock.millis(all.get(dropped).version()) < nowMillis - RETENTION_MILLIS) {
            dropped++;
        }
        return new Receipts(dropped == 0 ? horizon : all.get(dropped - 1).version(), all.subList(dropped, all.size()));
    }

    void write(ByteSink sink) {
        sink.varint(horizon).varint(list.size());
        long previousVersion = horizon;
        long previousActor = 0;
        for (int i = 0; i < list.size(); i++) {
            Receipt receipt = list.get(i);
            sink.fixed8(receipt.resultCode()
                    | (receipt.actor() != previousActor ? NEW_ACTOR_FLAG : 0)
                    | (receipt.sumOrToken() != 0 ? NUMBER_FLAG : 0));
            sink.fixed64(receipt.fingerprint()).varint(receipt.version() - previousVersion);
            if (receipt.actor() != previousActor) {
                sink.fixed64(receipt.actor());
            }
            if (receipt.sumOrToken() != 0) {
                sink.fixed64(receipt.sumOrToken());
            }
            previousVersion = receipt.version();
            previousActor = receipt.actor();
        }
    }

    /** @param maxVersion the record's timestamp, which no version exceeds */
    static Receipts read(ByteSource source, long maxVersion) throws MalformedRecordException {
        long horizon = source.varint(maxVersion);
        Receipt[] all = new Receipt[source.readCount(MAX_RETAINED, MIN_RECEIPT_BYTES)];
        long version = horizon;
        long previousActor = 0;
        for (int i = 0; i < all.length; i++) {
            int flags = source.fixed8();
            long fingerprint = source.fixed64();
            version += source.varint(maxVersion - version);
            long actor = (flags & NEW_ACTOR_FLAG) == 0 ? previousActor : source.fixed64();
            long number = (flags & NUMBER_FLAG) == 0 ? 0 : source.fixed64();
            if (((flags & NEW_ACTOR_FLAG) != 0 && actor == previousActor)
                    || ((flags & NUMBER_FLAG) != 0 && number == 0)) {
                throw new MalformedRecordException("receipt flags " + flags + " announce a field that is not needed");
            }
            all[i] = new Receipt(fingerprint, version, actor, flags & RESULT_CODE_MASK, number);
            previousActor = actor;
        }
        return new Receipts(horizon, List.of(all));
    }
}
