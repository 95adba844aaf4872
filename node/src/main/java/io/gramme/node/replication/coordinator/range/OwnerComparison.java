package io.gramme.node.replication.coordinator.range;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadAbsent;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadMode;
import io.gramme.node.cluster.transport.ReplicaMessage.ReadRecord;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.storage.KeyNames;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.Prefetcher;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares one page of names on the owners of a partition, and fetches each owner's versions of the keys on which
 * they differ. Unlike a list, it waits for all of them, and reports those that failed. Confined to the event loop of
 * the partition's shard.
 */
public final class OwnerComparison {
    private static final int NAMES_PER_PAGE = 1_000;

    private final Shard shard;
    private final Route route;
    private final NameRange range;
    private final Consumer<Result> onResult;
    private final Map<Integer, List<Notice>> versions = new TreeMap<>();
    private final List<ListedKey> agreed = new ArrayList<>();
    private final List<ListedKey> undetermined = new ArrayList<>();
    private final Set<Integer> failed = new TreeSet<>();
    private final KeyNames.Decoder decoder = new KeyNames.Decoder();

    /**
     * @param agreed the keys that have the same value on all owners
     * @param undetermined the other keys on which the owners agree; only a read shows whether they have a value
     * @param versions by owner, its records of the keys on which the owners differ
     * @param failed the owners that could not be compared
     * @param remainder the part of the range that remains
     */
    public record Result(
            List<ListedKey> agreed,
            List<ListedKey> undetermined,
            Map<Integer, List<Notice>> versions,
            Set<Integer> failed,
            NameRange remainder) {}

    /** Requires that the shard knows a ring and has opened its store. */
    public OwnerComparison(Shard shard, int partition, NameRange range, Consumer<Result> onResult) {
        this.shard = shard;
        this.route = Invariants.checkNotNull(shard.route(partition), "a ring is never forgotten");
        this.range = range;
        this.onResult = onResult;
    }

    /** @param skipped the members to leave out */
    public void start(Set<Integer> skipped) {
        List<Integer> owners = Arrays.stream(route.preferences().current().toArray())
                .boxed()
                .filter(owner -> !skipped.contains(owner))
                .toList();
        ScatterGather.<Integer, Optional<NamePage>>queryEach(owners, this::scan, pages -> {
            for (int i = 0; i < owners.size(); i++) {
                if (pages.get(i).isEmpty()) {
                    failed.add(owners.get(i));
                }
            }
            NameMerge merge =
                    NameMerge.of(range, pages.stream().flatMap(Optional::stream).toList());
            // A majority read can miss a version on which fewer than half of the owners agree.
            boolean isHalf = 2 * owners.size() >= route.preferences().current().size();
            List<NameMerge.Candidate> differing = new ArrayList<>();
            for (NameMerge.Candidate candidate : merge.candidates()) {
                NamePage.Entry entry = candidate.agreed();
                if (entry == null || !isHalf) {
                    differing.add(candidate);
                } else {
                    (entry.visible() ? agreed : undetermined)
                            .add(new ListedKey(decoder.key(candidate.name()), null, entry.bytes()));
                }
            }
            fetchNext(owners, differing.iterator(), range.remainderAfter(merge.position()));
        });
    }

    private void scan(int owner, Consumer<Optional<NamePage>> onPage) {
        ScanNames scan = new ScanNames(
                route.partition(), route.replicaSetVersion(), range.from(), range.to(), false, NAMES_PER_PAGE, false);
        if (owner == route.preferences().self()) {
            new NameScanner(shard)
                    .scan(
                            scan,
                            result -> onPage.accept(
                                    result instanceof NameScanner.Scan completed
                                            ? Optional.of(completed.page())
                                            : Optional.empty()));
        } else {
            send(owner, scan, reply -> onPage.accept(Optional.ofNullable(pageOf(reply))));
        }
    }

    private @Nullable NamePage pageOf(@Nullable Reply reply) {
        try {
            return reply instanceof ScanReply scanReply ? NamePage.decode(scanReply.body(), range) : null;
        } catch (MalformedRecordException e) {
            return null;
        }
    }

    private void fetchNext(List<Integer> owners, Iterator<NameMerge.Candidate> differing, NameRange remainder) {
        if (!failed.isEmpty() || !differing.hasNext()) {
            onResult.accept(new Result(agreed, undetermined, versions, failed, failed.isEmpty() ? remainder : range));
            return;
        }
        Key key = decoder.key(differing.next().name());
        Consumer<Boolean> onFetched = shard.inFlight.track(
                key,
                shard.settings.replicaTimeoutMillis(),
                completed -> {
                    if (!completed) {
                        failed.addAll(owners);
                    }
                    fetchNext(owners, differing, remainder);
                },
                () -> false);
        ScatterGather.<Integer, Boolean>queryEach(
                owners,
                (owner, onDone) -> fetch(owner, key, fetched -> {
                    if (!fetched) {
                        failed.add(owner);
                    }
                    onDone.accept(fetched);
                }),
                results -> onFetched.accept(true));
    }

    private void fetch(int owner, Key key, Consumer<Boolean> onDone) {
        if (owner != route.preferences().self()) {
            send(
                    owner,
                    new ReplicaRead(route.partition(), route.replicaSetVersion(), ReadMode.FULL, key),
                    reply -> onDone.accept(addReply(owner, key, reply)));
            return;
        }
        shard.prefetcher().whenCached(key, Prefetcher.Part.RECORD, 0, () -> {
            RecordStore.Lookup lookup = records().lookup(KeySpace.LIVE, key);
            if (lookup instanceof RecordStore.Present present) {
                add(owner, key, present.stored().record(), present.entry().payload().length);
            }
            onDone.accept(!(lookup instanceof RecordStore.ReadFailed));
        });
    }

    private boolean addReply(int owner, Key key, @Nullable Reply reply) {
        if (!(reply instanceof ReadRecord found)) {
            return reply instanceof ReadAbsent;
        }
        try {
            add(owner, key, RecordCodec.decode(found.record()), found.record().length);
            return true;
        } catch (MalformedRecordException e) {
            return false;
        }
    }

    private void add(int owner, Key key, KeyRecord record, int bytes) {
        versions.computeIfAbsent(owner, _ -> new ArrayList<>())
                .add(new Notice(key, records().versionHash(record), record.context(), bytes));
    }

    private RecordStore records() {
        return Invariants.checkNotNull(shard.store(), "the store must be open").records();
    }

    private void send(int owner, Request request, Consumer<@Nullable Reply> onReply) {
        shard.send(route, owner, request, shard.settings.replicaTimeoutMillis(), new Shard.ReplyCallback() {
            @Override
            public void onReply(Reply reply) {
                onReply.accept(reply);
            }

            @Override
            public void onFailure(PeerFailure failure) {
                onReply.accept(null);
            }
        });
    }
}
