package io.gramme.node.replication.coordinator.replica;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.AdminMessage.Explain;
import io.gramme.node.cluster.transport.AdminMessage.ExplainReply;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Reply;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.Explanation.Replica;
import io.gramme.node.replication.coordinator.Explanation.Role;
import io.gramme.node.replication.coordinator.KeyReplicaState;
import io.gramme.node.replication.coordinator.KeyReplicaState.Copy;
import io.gramme.node.replication.coordinator.KeyReplicaState.Version;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.HintStore;
import io.gramme.node.replication.coordinator.shard.PeerFailure;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.replication.coordinator.shard.ShardStore;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.node.store.document.EntryCounts;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Prefetcher.Part;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Durability;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reports a shard's stored state for a key, and collects that state from all replicas. It is read-only and triggers no
 * repair. Confined to the shard's event loop.
 */
public final class Explainer {
    /** Maximum nodes queried for one key: the owners, then fallbacks in preference order. */
    static final int MAX_QUERIED = 64;

    private final Shard shard;
    private IntToLongFunction lastRepairMillis = partition -> 0;
    private IntFunction<KeyReplicaState.@Nullable Acceptor> acceptorState = partition -> null;

    public Explainer(Shard shard) {
        this.shard = shard;
    }

    public void listen() {
        shard.ports.transport().handle(Explain.class, this::onExplain);
    }

    public void setLastRepairSource(IntToLongFunction millisOfPartition) {
        lastRepairMillis = millisOfPartition;
    }

    /** Sets the source of this node's promise and vote in a partition. */
    public void setAcceptorSource(IntFunction<KeyReplicaState.@Nullable Acceptor> ofPartition) {
        acceptorState = ofPartition;
    }

    private void onExplain(Explain explain, Responder responder) {
        shard.prefetcher().whenCached(explain.key(), Part.RECORD, 0, () -> {
            KeyReplicaState state = replicaState(explain.partition(), explain.key());
            if (state == null) {
                responder.refuse(new Refusal.NotServed(Refusal.Reason.NOT_READY));
            } else {
                responder.reply(new ExplainReply(KeyReplicaStateCodec.encode(state)));
            }
        });
    }

    private @Nullable KeyReplicaState replicaState(int partition, Key key) {
        ShardStore store = shard.store();
        if (store == null) {
            return null;
        }
        List<Copy> copies = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        for (KeySpace space : List.of(KeySpace.LIVE, KeySpace.RETIRED)) {
            RecordStore.Lookup lookup = store.records().lookup(space, key);
            if (lookup instanceof RecordStore.Present present) {
                StoredCopy storedCopy =
                        new StoredCopy(present.stored(), present.entry().payload().length, List.of());
                copies.add(describeCopy(store, space, key, storedCopy));
            } else if (lookup instanceof RecordStore.ReadFailed readFailed) {
                unreadable.add(describeFailure(space, readFailed.reason()));
            }
        }
        HintStore.Lookup hint = store.hints().lookup(key);
        if (hint instanceof HintStore.Hint storedHint) {
            List<Integer> owners = IntStream.of(storedHint.owners()).boxed().toList();
            int bytes = RecordCodec.encode(storedHint.stored().record()).length;
            copies.add(describeCopy(store, KeySpace.HINT, key, new StoredCopy(storedHint.stored(), bytes, owners)));
        } else if (hint instanceof HintStore.ReadFailed readFailed) {
            unreadable.add(describeFailure(KeySpace.HINT, readFailed.reason()));
        }
        Storage.HeaderOutcome ledger = store.records().storage().header(KeySpace.LEDGER, key);
        return new KeyReplicaState(
                copies,
                unreadable,
                ledger instanceof Storage.HeaderFound,
                lastRepairMillis.applyAsLong(partition),
                vote(partition),
                key.isStrong() ? acceptorState.apply(partition) : null);
    }

    private KeyReplicaState.ReadAuthority vote(int partition) {
        if (shard.trust().allows(partition, ReplicaUse.REPORT_ABSENCE)) {
            return KeyReplicaState.ReadAuthority.FULL;
        }
        return shard.trust().allows(partition, ReplicaUse.SERVE_RECORD)
                ? KeyReplicaState.ReadAuthority.NO_ABSENCE
                : KeyReplicaState.ReadAuthority.NONE;
    }

    private static String describeFailure(KeySpace space, String reason) {
        String text = space.text() + ": " + reason;
        return text.length() > 250 ? text.substring(0, 250) : text;
    }

    private record StoredCopy(StoredRecord stored, int bytes, List<Integer> hintedFor) {}

    private Copy describeCopy(ShardStore store, KeySpace space, Key key, StoredCopy storedCopy) {
        KeyRecord record = storedCopy.stored.record();
        List<Version> versions = new ArrayList<>();
        for (Sibling sibling : record.isDocument() ? List.of(valueOf(record)) : record.siblings()) {
            versions.add(new Version(
                    sibling.dot(),
                    sibling.hlc(),
                    sibling.content().tombstone(),
                    sibling.content().value().length(),
                    sibling.content().contentType(),
                    sibling.content().lastModifiedMillis(),
                    sibling.content().expiryMillis(),
                    sibling.aliases().size()));
        }
        Durability settled = store.records().storage().checkDurability(space, key, durability -> {});
        return new Copy(
                space,
                store.records().versionHash(record),
                storedCopy.bytes,
                settled != null && settled.isDurable(),
                record.mode(),
                record.context(),
                versions,
                storedCopy.hintedFor,
                strongStateOf(storedCopy.stored),
                record.isDocument() ? EntryCounts.of(record) : null);
    }

    /** Returns a document's current value, or else its expired value, or else a tombstone. */
    private Sibling valueOf(KeyRecord record) {
        List<Sibling> values =
                DocumentRenderer.view(record, shard.ports.clock().wallMillis()).siblings();
        if (values.isEmpty()) {
            values = DocumentRenderer.view(record, 0).siblings();
        }
        if (!values.isEmpty()) {
            return values.get(0);
        }
        Sibling newest = record.siblings().stream().max(Sibling::byTimestamp).orElseThrow();
        return new Sibling(
                newest.dot(), newest.hlc(), Content.deletion(HybridClock.millis(newest.hlc())), null, List.of());
    }

    private static KeyReplicaState.@Nullable Strong strongStateOf(StoredRecord stored) {
        StrongState state = stored.record().strong();
        return state == null
                ? null
                : new KeyReplicaState.Strong(
                        state.ballot(),
                        stored.isVote(),
                        state.highestFencingToken(),
                        state.receipts().list().size(),
                        state.receipts().horizon());
    }

    /** Queries every replica of a key. The callback receives {@code null} if no ring is known yet. */
    public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
        Route route = shard.route(key);
        if (route == null) {
            onExplained.accept(null);
            return;
        }
        int timeoutMillis = Math.min(budgetMillis, shard.settings.replicaTimeoutMillis());
        shard.prefetcher()
                .whenCached(
                        key, Part.RECORD, 0, () -> new ExplainQuery(route, key, timeoutMillis, onExplained).start());
    }

    /** One query in flight. Every node responds or fails within the time budget. */
    private final class ExplainQuery {
        private final Route route;
        private final Key key;
        private final int budgetMillis;
        private final Consumer<Explanation> onEnd;
        private final List<Replica> replies = new ArrayList<>();
        private int pending;
        private int notQueried;

        ExplainQuery(Route route, Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
            this.route = route;
            this.key = key;
            this.budgetMillis = budgetMillis;
            this.onEnd = shard.inFlight.track(key, budgetMillis, onExplained, this::explanation);
        }

        void start() {
            int[] candidates = candidates();
            int[] nodes = Arrays.copyOf(candidates, Math.min(candidates.length, MAX_QUERIED));
            notQueried = candidates.length - nodes.length;
            pending = nodes.length;
            for (int node : nodes) {
                replies.add(replica(node, null, "interrupted by a failure; see the node's log"));
            }
            for (int i = 0; i < nodes.length; i++) {
                query(i, nodes[i]);
            }
        }

        /** The owners of all regions and then their fallbacks, each beginning with this node's region. */
        private int[] candidates() {
            IntStream owners = IntStream.of(route.preferences().owners());
            IntStream fallbacks = IntStream.of(route.preferences().fallbacks());
            for (Region other : route.ring().regions().remoteRegions()) {
                IntStream current =
                        IntStream.of(other.current(route.partition()).toArray());
                IntStream target = IntStream.of(other.target(route.partition()).toArray());
                owners = IntStream.concat(owners, IntStream.concat(current, target));
                fallbacks = IntStream.concat(
                        fallbacks,
                        IntStream.of(route.ring().seenFromRegion(other.id()).fallbacks(route.partition())));
            }
            return IntStream.concat(owners, fallbacks).distinct().toArray();
        }

        private void query(int index, int node) {
            if (node == route.preferences().self()) {
                addReplica(index, node, replicaState(route.partition(), key), "not ready");
                return;
            }
            if (!route.ring().isLocal(node)
                    && route.view().peer(node).liveness().isDeadOrLeft()) {
                // A link that is cut drops packets, so the request would only time out.
                addReplica(index, node, null, "unreachable");
                return;
            }
            shard.send(route, node, new Explain(route.partition(), key), budgetMillis, new Shard.ReplyCallback() {
                @Override
                public void onReply(Reply reply) {
                    addReplica(index, node, decode(reply), "sent no key state");
                }

                @Override
                public void onFailure(PeerFailure failure) {
                    addReplica(index, node, null, failure.reason());
                }
            });
        }

        private static @Nullable KeyReplicaState decode(Reply reply) {
            try {
                return reply instanceof ExplainReply explainReply
                        ? KeyReplicaStateCodec.decode(explainReply.body())
                        : null;
            } catch (MalformedRecordException e) {
                return null;
            }
        }

        private Region regionOf(int node) {
            Member member = Invariants.checkNotNull(route.ring().member(node), "a replica is a member");
            return Invariants.checkNotNull(route.ring().regions().byId(member.region()), "a member has a region");
        }

        private void addReplica(int index, int node, @Nullable KeyReplicaState state, String failure) {
            replies.set(index, replica(node, state, failure));
            if (--pending == 0) {
                onEnd.accept(explanation());
            }
        }

        private Explanation explanation() {
            return new Explanation(route.epoch(), route.partition(), List.copyOf(replies), notQueried);
        }

        private Replica replica(int node, @Nullable KeyReplicaState state, String failure) {
            Region region = regionOf(node);
            Role role = region.current(route.partition()).contains(node)
                    ? Role.OWNER
                    : region.target(route.partition()).contains(node) ? Role.TARGET : Role.FALLBACK;
            String regionName = route.ring().regions().isMultiRegion() ? region.name() : "";
            return new Replica(node, regionName, role, state, state == null ? failure : "");
        }
    }
}
