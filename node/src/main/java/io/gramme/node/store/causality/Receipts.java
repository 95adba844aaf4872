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
 * receipt  = verdict and flags (1) | fingerprint (8) | distance from the previous version | [actor (8)] | [number (8)]
 * </pre>
 *
 * @param horizon the newest version whose receipt was dropped
 * @param list in ascending order of version
 */
public record Receipts(long horizon, List<Receipt> list) {
    /** The number of receipts that are kept at any age. */
    public static final int MIN_KEPT = 8;
    /** The number of receipts that are kept while they are younger than {@link #KEEP_MILLIS}. */
    public static final int MAX_KEPT = 256;

    public static final long KEEP_MILLIS = 60_000;

    /** An upper bound of an encoded receipt's length. */
    static final int BYTES_EACH = 35;

    private static final int SMALLEST_BYTES = 10;
    private static final int VERDICT = 0x3f;
    private static final int NEW_ACTOR = 0x40;
    private static final int NUMBER = 0x80;

    public Receipts {
        list = List.copyOf(list);
    }

    public static Receipts noneAfter(long horizon) {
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
        int dropped = Math.max(0, all.size() - MAX_KEPT);
        while (all.size() - dropped > MIN_KEPT
                && HybridClock.millis(all.get(dropped).version()) < nowMillis - KEEP_MILLIS) {
            dropped++;
        }
        return new Receipts(dropped == 0 ? horizon : all.get(dropped - 1).version(), all.subList(dropped, all.size()));
    }

    void write(ByteSink sink) {
        sink.varint(horizon).varint(list.size());
        long version = horizon;
        long actor = 0;
        for (int i = 0; i < list.size(); i++) {
            Receipt each = list.get(i);
            sink.raw(each.verdict() | (each.actor() != actor ? NEW_ACTOR : 0) | (each.number() != 0 ? NUMBER : 0));
            sink.fixed64(each.fingerprint()).varint(each.version() - version);
            if (each.actor() != actor) {
                sink.fixed64(each.actor());
            }
            if (each.number() != 0) {
                sink.fixed64(each.number());
            }
            version = each.version();
            actor = each.actor();
        }
    }

    /** @param newest the record's timestamp, which no version exceeds */
    static Receipts read(ByteSource source, long newest) throws MalformedRecordException {
        long horizon = source.varint(newest);
        Receipt[] all = new Receipt[source.count(MAX_KEPT, SMALLEST_BYTES)];
        long version = horizon;
        long before = 0;
        for (int i = 0; i < all.length; i++) {
            int flags = source.raw();
            long fingerprint = source.fixed64();
            version += source.varint(newest - version);
            long actor = (flags & NEW_ACTOR) == 0 ? before : source.fixed64();
            long number = (flags & NUMBER) == 0 ? 0 : source.fixed64();
            if (((flags & NEW_ACTOR) != 0 && actor == before) || ((flags & NUMBER) != 0 && number == 0)) {
                throw new MalformedRecordException("receipt flags " + flags + " announce a field that is not needed");
            }
            all[i] = new Receipt(fingerprint, version, actor, flags & VERDICT, number);
            before = actor;
        }
        return new Receipts(horizon, List.of(all));
    }
}
