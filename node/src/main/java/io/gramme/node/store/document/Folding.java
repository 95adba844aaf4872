package io.gramme.node.store.document;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SipHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a document's metadata without changing its value. It is safe only if the records of all owners have the same
 * {@link #digest} and no other node holds anything that they lack, as a purge round establishes.
 *
 * <p>Every actor has then seen which shares are closed, so their totals are final and their resets are no longer
 * needed. The closed shares of a counter become one, under the dot of the newest. Folding issues no dot, so owners that
 * fold the same shares get the same share, and a concurrent removal, which has seen that dot, removes it. The open
 * shares are closed for the next round.
 */
public final class Folding {
    /** The number of entries that folding must be able to remove, eventually, before it starts. */
    private static final int MIN_SAVINGS = KeyRecord.MAX_UNFOLDED_ENTRIES;

    /** Each owner adds a share again as soon as it coordinates an increment. */
    private static final int EXPECTED_SHARES = 4;

    /** A fixed, non-secret key, because every node must compute the same digest. */
    private static final SipHash DIGEST_HASH = SipHash.withKey(0x4772616d6d650005L, 0x666f6c6444696773L);

    private final KeyRecord record;
    private final Document document;
    private final List<Sibling> retained = new ArrayList<>();
    private final Map<Counter, List<Sibling>> shares = new HashMap<>();

    /** Shares can be combined only if they expire together. */
    private record Counter(List<String> path, long expiryMillis) {}

    private Folding(KeyRecord record) {
        this.record = record;
        this.document = new Document(record, Document.IGNORE_EXPIRY);
        for (Sibling sibling : document.fieldEntries()) {
            if (sibling.entry() instanceof Share share) {
                Counter counter = new Counter(share.path(), sibling.content().expiryMillis());
                shares.computeIfAbsent(counter, _ -> new ArrayList<>()).add(sibling);
            } else if (!document.convertedRegisterCounts.containsKey(sibling.dot())) {
                retained.add(sibling);
            }
        }
        record.siblings().stream().filter(sibling -> sibling.entry() == null).forEach(retained::add);
    }

    /**
     * Returns the folded record, or {@code null} if there is too little to fold.
     *
     * @param nowMillis the wall clock, which determines only the receipts to drop
     */
    public static @Nullable KeyRecord fold(KeyRecord record, long nowMillis) {
        return record.mayNeedFolding() ? fold(record, nowMillis, MIN_SAVINGS) : null;
    }

    /**
     * Returns a hash of everything that folding would combine or drop. It leaves out the open shares and recent
     * receipts, so that owners can agree on it while patches continue.
     */
    public static long digest(KeyRecord record, long nowMillis) {
        return new Folding(record).digest(nowMillis);
    }

    private long digest(long nowMillis) {
        ByteSink sink = new ByteSink(1024).fixed8(isSurplusOnlyInClosedShares() ? 1 : 0);
        Map<List<String>, List<Long>> expiriesByCounter = new HashMap<>();
        for (Sibling sibling : record.siblings()) {
            DocumentEntry entry = sibling.entry();
            if (entry instanceof Share share && document.isClosed(sibling, share)) {
                sink.varint(share.revision()).fixed64(document.netTotal(sibling, share));
                addGroup(sibling, expiriesByCounter.computeIfAbsent(share.path(), _ -> new ArrayList<>()), sink);
            } else if (document.doubledPatches.isDoubled(sibling) || document.doubledPatches.isRemoved(sibling)) {
                sink.fixed8(0);
            } else if (!(entry instanceof Reset
                    || (entry instanceof PatchReceipt && PatchReceipts.isOld(sibling, nowMillis)))) {
                continue;
            }
            sink.fixed64(sibling.dot().actor()).varint(sibling.dot().counter());
        }
        byte[] bytes = sink.toByteArray();
        return DIGEST_HASH.of(bytes, 0, bytes.length);
    }

    /** A renewal changes which shares expire together, and an owner that has missed it would combine other shares. */
    private static void addGroup(Sibling share, List<Long> expiriesMillis, ByteSink sink) {
        if (!expiriesMillis.contains(share.content().expiryMillis())) {
            expiriesMillis.add(share.content().expiryMillis());
        }
        int group = expiriesMillis.indexOf(share.content().expiryMillis());
        if (group > 0) {
            sink.varint(group);
        }
    }

    /** Tests use a lower threshold, so that short histories fold. */
    static @Nullable KeyRecord fold(KeyRecord record, long nowMillis, int minSavings) {
        return new Folding(record).fold(nowMillis, minSavings);
    }

    private @Nullable KeyRecord fold(long nowMillis, int minSavings) {
        boolean canCombine = isSurplusOnlyInClosedShares();
        Set<Dot> extraReceipts = document.doubledPatches.extraReceipts();
        // The newest receipt stays, so that no merge can leave the record without siblings.
        Sibling newest = document.receipts.stream().max(Sibling::byTimestamp).orElse(null);
        List<Sibling> receipts = new ArrayList<>(document.receipts);
        receipts.removeIf(receipt -> !receipt.equals(newest)
                && (extraReceipts.contains(receipt.dot()) || PatchReceipts.isOld(receipt, nowMillis)));
        int savings = document.resets.size() + document.receipts.size() - receipts.size();
        for (List<Sibling> counterShares : shares.values()) {
            savings += Math.max(0, counterShares.size() - EXPECTED_SHARES);
        }
        // The hidden entries of a doubled patch would keep a deleted document from being purged.
        boolean blocksPurge =
                document.root.isAbsent() && record.siblings().stream().anyMatch(document.doubledPatches::isRemoved);
        if (savings < minSavings && !blocksPurge) {
            return null;
        }
        shares.values().forEach(group -> foldCounter(group, canCombine));
        retained.addAll(canCombine ? receipts : document.receipts);
        if (!canCombine) {
            retained.addAll(document.resets.values());
        }
        if (!canCombine && document.doubledPatches.hasCycle()) {
            document.hiddenEntries.values().forEach(retained::addAll);
        }
        retained.addAll(Removals.selectRetained(document, canCombine ? receipts : document.receipts));
        retained.sort(Comparator.comparing(Sibling::dot));
        return record.with(record.context(), retained);
    }

    /** An open share's total may still be replaced, so a correction of it would be lost. */
    private boolean isSurplusOnlyInClosedShares() {
        return shares.values().stream()
                .flatMap(List::stream)
                .allMatch(sibling -> document.isClosed(sibling, shareOf(sibling))
                        || document.doubledPatches.duplicateAmount(Document.seriesOf(sibling, shareOf(sibling))) == 0);
    }

    private void foldCounter(List<Sibling> counterShares, boolean canCombine) {
        List<Sibling> closed = new ArrayList<>();
        for (Sibling sibling : counterShares) {
            if (!document.isClosed(sibling, shareOf(sibling))) {
                retained.add(revised(sibling, shareOf(sibling).total(), Share.CLOSED));
            } else {
                (canCombine ? closed : retained).add(sibling);
            }
        }
        if (closed.isEmpty()) {
            return;
        }
        Sibling newest = closed.stream().max(Sibling::byTimestamp).orElseThrow();
        long total = closed.stream()
                .mapToLong(sibling -> document.netTotal(sibling, shareOf(sibling)))
                .sum();
        retained.add(
                revised(newest, total, Math.max(Share.CLOSED, shareOf(newest).revision()) + 1));
    }

    private static Sibling revised(Sibling sibling, long total, long revision) {
        DocumentEntry entry =
                new Share(shareOf(sibling).path(), shareOf(sibling).first(), total, revision);
        return new Sibling(sibling.dot(), sibling.hlc(), sibling.content(), null, List.of(), entry);
    }

    private static Share shareOf(Sibling sibling) {
        if (sibling.entry() instanceof Share share) {
            return share;
        }
        throw new IllegalArgumentException(sibling.dot() + " is not a share");
    }
}
