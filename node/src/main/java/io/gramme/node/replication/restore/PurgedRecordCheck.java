package io.gramme.node.replication.restore;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.background.Background;
import io.gramme.node.base.isolation.Work;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckItem;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.replication.purge.PurgePeers;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.VersionVector;
import io.gramme.node.store.storage.KeyPage;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks one partition in one key space for records that the other owners may have purged. This is needed on a restored
 * disk, and for the retired data of a former owner that becomes an owner again. A record that no other owner knows and
 * that one may have purged is quarantined, so that no read or exchange can see it.
 *
 * <p>All other owners must respond, or with several regions all {@link Witnesses}. A record stays if one of them knows
 * all its dots, or if none of them can have purged it. Records are compared by version hash first, and by dots only if
 * an owner has a different version. Confined to the shard's event loop.
 */
public final class PurgedRecordCheck {
    private static final int MAX_KEYS = 256;
    private static final long ITEM_BYTES = 64;

    private final Ports ports;
    private final Subject subject;
    private final int partition;
    private final Consumer<Boolean> onEnd;
    private @Nullable Key lastKey;
    private boolean skippedRecord;

    /**
     * The dependencies. All are confined to the shard's event loop.
     *
     * @param witnesses returns the other owners to query under a ring; all of them must respond
     * @param stopped whether the node is stopping; a check in progress then never completes
     */
    public record Ports(
            PurgePeers peers,
            ClusterViews views,
            Background background,
            Quarantine quarantine,
            PurgeMetrics metrics,
            Function<Ring, List<Integer>> witnesses,
            BooleanSupplier stopped) {}

    /** The records to check. */
    public interface Subject {
        KeySpace space();

        Storage storage();

        /** Returns a key's record, or {@code null} if it is missing or unreadable. */
        @Nullable
        KeyRecord record(Key key);

        /** Removes a record. Returns {@code false} if the disk currently has no space. */
        boolean remove(int partition, Key key);
    }

    private PurgedRecordCheck(Ports ports, Subject subject, int partition, Consumer<Boolean> onEnd) {
        this.ports = ports;
        this.subject = subject;
        this.partition = partition;
        this.onEnd = onEnd;
    }

    /** @param onEnd called once on this event loop, with whether the check completed; if not, it must be restarted */
    public static void start(Ports ports, Subject subject, int partition, Consumer<Boolean> onEnd) {
        PurgedRecordCheck check = new PurgedRecordCheck(ports, subject, partition, onEnd);
        check.unlessStopped(check::checkNextPage);
    }

    private void unlessStopped(Runnable step) {
        if (!ports.stopped().getAsBoolean()) {
            step.run();
        }
    }

    private void checkNextPage() {
        subject.storage()
                .scanPage(subject.space(), partition, lastKey, MAX_KEYS, page -> unlessStopped(() -> check(page)));
    }

    /** Applies an action to each item once its record is cached. */
    private <T> void forEachCached(List<T> items, Function<T, Key> keyOf, Consumer<T> action, Runnable next) {
        subject.storage()
                .prefetcher()
                .forEach(
                        items,
                        keyOf,
                        Part.RECORD,
                        item -> unlessStopped(() -> tryRun(keyOf.apply(item), () -> action.accept(item))),
                        () -> unlessStopped(next));
    }

    private void tryRun(Key key, Runnable step) {
        if (!subject.storage().guard().tryRun(Work.RESTORE, key, step)) {
            skippedRecord = true;
        }
    }

    private void check(KeyPage page) {
        if (page.failed()) {
            onEnd.accept(false);
            return;
        }
        lastKey = page.lastKey();
        List<PurgeCheckItem> items = page.items().stream()
                .map(item -> new PurgeCheckItem(
                        item.key(), item.header().versionHash(), item.header().hlc(), new byte[0]))
                .toList();
        if (items.isEmpty()) {
            onEnd.accept(!skippedRecord);
        } else if (!ports.background()
                .request(
                        Task.REPAIR,
                        items.size() * ITEM_BYTES,
                        () -> unlessStopped(
                                () -> queryOwners(items, resultsByItem -> onHashResults(items, resultsByItem))))) {
            onEnd.accept(false);
        }
    }

    /** Queries all other owners. {@code onResults} receives their responses for each item, in any order. */
    private void queryOwners(List<PurgeCheckItem> items, Consumer<List<List<PurgeCheckResult>>> onResults) {
        Ring ring = ports.views().current().ring();
        if (ring == null) {
            onEnd.accept(false);
            return;
        }
        List<Integer> others = ports.witnesses().apply(ring);
        if (!others.stream().allMatch(owner -> ring.isOwnerAnywhere(partition, owner))) {
            // A former owner no longer has the records, and would report them all as purged.
            onEnd.accept(false);
            return;
        }
        PurgeCheckRequest request = new PurgeCheckRequest(partition, ring.epoch(), items);
        ScatterGather.<Integer, List<PurgeCheckResult>>queryEach(
                others,
                (other, done) -> ports.peers().send(ring, other, request, reply -> done.accept(resultsOf(reply))),
                replies -> unlessStopped(() -> onReplies(items.size(), replies, onResults)));
    }

    /** Returns an owner's responses, or an empty list if it did not respond. */
    private static List<PurgeCheckResult> resultsOf(@Nullable Reply reply) {
        return reply instanceof PurgeCheckReply report ? report.results() : List.of();
    }

    private void onReplies(
            int itemCount, List<List<PurgeCheckResult>> replies, Consumer<List<List<PurgeCheckResult>>> onResults) {
        if (replies.stream().anyMatch(reply -> reply.size() != itemCount || reply.contains(PurgeCheckResult.NOT_NOW))) {
            onEnd.accept(false);
            return;
        }
        List<List<PurgeCheckResult>> resultsByItem = new ArrayList<>();
        for (int i = 0; i < itemCount; i++) {
            int item = i;
            resultsByItem.add(replies.stream().map(reply -> reply.get(item)).toList());
        }
        onResults.accept(resultsByItem);
    }

    private void onHashResults(List<PurgeCheckItem> items, List<List<PurgeCheckResult>> resultsByItem) {
        List<PurgeCheckItem> toQuarantine = new ArrayList<>();
        List<PurgeCheckItem> differing = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            List<PurgeCheckResult> results = resultsByItem.get(i);
            if (!results.contains(PurgeCheckResult.KNOWN) && results.contains(PurgeCheckResult.OTHER)) {
                differing.add(items.get(i));
            } else if (mayBePurged(results)) {
                toQuarantine.add(items.get(i));
            }
        }
        List<PurgeCheckItem> undecided = new ArrayList<>();
        Consumer<PurgeCheckItem> addDots = item -> {
            KeyRecord record = read(item.key());
            if (record != null) {
                undecided.add(withDots(item, record));
            }
        };
        forEachCached(differing, PurgeCheckItem::key, addDots, () -> compareDots(undecided, toQuarantine));
    }

    private void compareDots(List<PurgeCheckItem> undecided, List<PurgeCheckItem> toQuarantine) {
        if (undecided.isEmpty()) {
            quarantine(toQuarantine);
            return;
        }
        queryOwners(undecided, dotResults -> {
            for (int i = 0; i < undecided.size(); i++) {
                if (mayBePurged(dotResults.get(i))) {
                    toQuarantine.add(undecided.get(i));
                }
            }
            quarantine(toQuarantine);
        });
    }

    /** A record that may be readable later must be checked then. A corrupt one is never served. */
    private @Nullable KeyRecord read(Key key) {
        KeyRecord record = subject.record(key);
        if (record == null) {
            skippedRecord |= subject.storage().read(subject.space(), key) instanceof Storage.Unreadable failed
                    ? !failed.corrupt()
                    : subject.record(key) != null;
        }
        return record;
    }

    private static boolean mayBePurged(List<PurgeCheckResult> results) {
        return !results.contains(PurgeCheckResult.KNOWN)
                && (results.contains(PurgeCheckResult.PURGED) || results.contains(PurgeCheckResult.BEHIND_HORIZON));
    }

    private static PurgeCheckItem withDots(PurgeCheckItem item, KeyRecord record) {
        CausalContext dots = CausalContext.of(
                VersionVector.EMPTY,
                record.siblings().stream().map(Sibling::dot).toList(),
                record.hlc());
        ByteSink sink = new ByteSink(32);
        ContextCodec.write(dots, sink);
        return new PurgeCheckItem(item.key(), item.versionHash(), item.hlc(), sink.toByteArray());
    }

    private void quarantine(List<PurgeCheckItem> items) {
        List<KeyedRecord> records = new ArrayList<>();
        Consumer<PurgeCheckItem> add = item -> {
            KeyRecord record = read(item.key());
            if (record != null && isUnchanged(item)) {
                records.add(new KeyedRecord(item.key(), RecordCodec.encode(record)));
            }
        };
        forEachCached(items, PurgeCheckItem::key, add, () -> {
            if (records.isEmpty()) {
                checkNextPage();
            } else {
                ports.quarantine().store(partition, records, () -> unlessStopped(() -> removeRecords(records)));
            }
        });
    }

    /** A write may have replaced the record while the owners were queried. The verdict does not apply to that write. */
    private boolean isUnchanged(PurgeCheckItem item) {
        return subject.storage().header(subject.space(), item.key()) instanceof Storage.HeaderFound found
                && found.header().versionHash() == item.versionHash();
    }

    private void removeRecords(List<KeyedRecord> records) {
        boolean[] removed = {true};
        Consumer<KeyedRecord> remove = record -> {
            KeyRecord current = read(record.key());
            // A record that was written meanwhile is new, and stays.
            boolean same = current != null && Arrays.equals(RecordCodec.encode(current), record.record());
            removed[0] = removed[0] && (!same || subject.remove(partition, record.key()));
        };
        forEachCached(records, KeyedRecord::key, remove, () -> {
            if (!removed[0]) {
                onEnd.accept(false);
                return;
            }
            ports.metrics().quarantined(records.size());
            // Otherwise a crash could keep the regained trust and lose the removals.
            subject.storage().force(() -> unlessStopped(this::checkNextPage));
        });
    }
}
