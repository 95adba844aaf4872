package io.gramme.node.replication.coordinator.replica;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.cluster.transport.AdminMessage.Explain;
import io.gramme.node.cluster.transport.AdminMessage.Explained;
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
import io.gramme.node.store.document.Documents;
import io.gramme.node.store.document.EntryCounts;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.ReplicaUse;
import io.gramme.node.store.storage.Space;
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
    private IntToLongFunction lastRepair = partition -> 0;
    private IntFunction<KeyReplicaState.@Nullable Acceptor> acceptor = partition -> null;

    public Explainer(Shard shard) {
        this.shard = shard;
    }

    public void listen() {
        shard.ports.transport().handle(Explain.class, this::onExplain);
    }

    public void lastRepair(IntToLongFunction millisOfPartition) {
        lastRepair = millisOfPartition;
    }

    /** Sets the source of this node's promise and vote in a partition. */
    public void acceptor(IntFunction<KeyReplicaState.@Nullable Acceptor> ofPartition) {
        acceptor = ofPartition;
    }

    private void onExplain(Explain explain, Responder responder) {
        KeyReplicaState state = replicaState(explain.partition(), explain.key());
        if (state == null) {
            responder.refuse(new Refusal.NotServed(Refusal.Reason.NOT_READY));
        } else {
            responder.reply(new Explained(KeyReplicaStateCodec.encode(state)));
        }
    }

    private @Nullable KeyReplicaState replicaState(int partition, Key key) {
        ShardStore store = shard.store();
        if (store == null) {
            return null;
        }
        List<Copy> copies = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        for (Space space : List.of(Space.LIVE, Space.RETIRED)) {
            RecordStore.Lookup lookup = store.records().lookup(space, key);
            if (lookup instanceof RecordStore.Held held) {
                Kept kept = new Kept(held.stored(), held.entry().payload().length, List.of());
                copies.add(copy(store, space, key, kept));
            } else if (lookup instanceof RecordStore.Broken broken) {
                unreadable.add(named(space, broken.reason()));
            }
        }
        HintStore.Lookup hint = store.hints().lookup(key);
        if (hint instanceof HintStore.Held held) {
            List<Integer> owners = IntStream.of(held.owners()).boxed().toList();
            int bytes = RecordCodec.encode(held.stored().record()).length;
            copies.add(copy(store, Space.HINT, key, new Kept(held.stored(), bytes, owners)));
        } else if (hint instanceof HintStore.Broken broken) {
            unreadable.add(named(Space.HINT, broken.reason()));
        }
        Storage.HeaderOutcome ledger = store.records().storage().header(Space.LEDGER, key);
        return new KeyReplicaState(
                copies,
                unreadable,
                ledger instanceof Storage.HeaderFound,
                lastRepair.applyAsLong(partition),
                vote(partition),
                key.isStrong() ? acceptor.apply(partition) : null);
    }

    private KeyReplicaState.Vote vote(int partition) {
        if (shard.trust().allows(partition, ReplicaUse.REPORT_ABSENCE)) {
            return KeyReplicaState.Vote.FULL;
        }
        return shard.trust().allows(partition, ReplicaUse.SERVE_RECORD)
                ? KeyReplicaState.Vote.NO_ABSENCE
                : KeyReplicaState.Vote.NONE;
    }

    private static String named(Space space, String reason) {
        String text = space.text() + ": " + reason;
        return text.length() > 250 ? text.substring(0, 250) : text;
    }

    private record Kept(StoredRecord stored, int bytes, List<Integer> keptFor) {}

    private Copy copy(ShardStore store, Space space, Key key, Kept kept) {
        KeyRecord record = kept.stored.record();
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
        Durability reached = store.records().storage().settled(space, key, durability -> {});
        return new Copy(
                space,
                store.records().versionHash(record),
                kept.bytes,
                reached != null && reached.isDurable(),
                record.mode(),
                record.context(),
                versions,
                kept.keptFor,
                strong(kept.stored),
                record.isDocument() ? EntryCounts.of(record) : null);
    }

    /** Returns a document's current value, or else its expired value, or else a tombstone. */
    private Sibling valueOf(KeyRecord record) {
        List<Sibling> values =
                Documents.view(record, shard.ports.clock().wallMillis()).siblings();
        if (values.isEmpty()) {
            values = Documents.view(record, 0).siblings();
        }
        if (!values.isEmpty()) {
            return values.get(0);
        }
        Sibling newest = record.siblings().stream().max(Sibling::byStamp).orElseThrow();
        return new Sibling(
                newest.dot(), newest.hlc(), Content.deletion(HybridClock.millis(newest.hlc())), null, List.of());
    }

    private static KeyReplicaState.@Nullable Strong strong(StoredRecord stored) {
        StrongState state = stored.record().strong();
        return state == null
                ? null
                : new KeyReplicaState.Strong(
                        state.ballot(),
                        stored.isVote(),
                        state.fence(),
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
        new ExplainQuery(route, key, onExplained).start(Math.min(budgetMillis, shard.settings.replicaMillis()));
    }

    /** One query in flight. Every node responds or fails within the time budget. */
    private final class ExplainQuery {
        private final Route route;
        private final Key key;
        private final Consumer<@Nullable Explanation> onExplained;
        private final List<@Nullable Replica> replies = new ArrayList<>();
        private int pending;
        private int notAsked;

        ExplainQuery(Route route, Key key, Consumer<@Nullable Explanation> onExplained) {
            this.route = route;
            this.key = key;
            this.onExplained = onExplained;
        }

        void start(int budgetMillis) {
            int[] candidates = candidates();
            int[] nodes = Arrays.copyOf(candidates, Math.min(candidates.length, MAX_QUERIED));
            notAsked = candidates.length - nodes.length;
            pending = nodes.length;
            for (int i = 0; i < nodes.length; i++) {
                replies.add(null);
            }
            for (int i = 0; i < nodes.length; i++) {
                query(i, nodes[i], budgetMillis);
            }
        }

        /** The owners of all regions and then their fallbacks, each beginning with this node's region. */
        private int[] candidates() {
            IntStream owners = IntStream.of(route.preferences().owners());
            IntStream fallbacks = IntStream.of(route.preferences().fallbacks());
            for (Region other : route.ring().regions().others()) {
                IntStream current =
                        IntStream.of(other.current(route.partition()).toArray());
                IntStream target = IntStream.of(other.target(route.partition()).toArray());
                owners = IntStream.concat(owners, IntStream.concat(current, target));
                fallbacks = IntStream.concat(
                        fallbacks, IntStream.of(route.ring().in(other.id()).fallbacks(route.partition())));
            }
            return IntStream.concat(owners, fallbacks).distinct().toArray();
        }

        private void query(int at, int node, int budgetMillis) {
            if (node == route.preferences().self()) {
                addReplica(at, node, replicaState(route.partition(), key), "not ready");
                return;
            }
            if (!route.ring().isLocal(node)
                    && route.view().peer(node).liveness().isGone()) {
                // A link that is cut drops packets, so the request would only time out.
                addReplica(at, node, null, "unreachable");
                return;
            }
            shard.send(route, node, new Explain(route.partition(), key), budgetMillis, new Shard.OnAnswer() {
                @Override
                public void onReply(Reply reply) {
                    addReplica(at, node, decoded(reply), "sent no key state");
                }

                @Override
                public void onFailure(PeerFailure failure) {
                    addReplica(at, node, null, failure.reason());
                }
            });
        }

        private static @Nullable KeyReplicaState decoded(Reply reply) {
            try {
                return reply instanceof Explained explained ? KeyReplicaStateCodec.decode(explained.body()) : null;
            } catch (MalformedRecordException malformed) {
                return null;
            }
        }

        private Region regionOf(int node) {
            Member member = Invariants.present(route.ring().member(node), "a replica is a member");
            return Invariants.present(route.ring().regions().byId(member.region()), "a member has a region");
        }

        private void addReplica(int at, int node, @Nullable KeyReplicaState state, String failure) {
            Region region = regionOf(node);
            Role role = region.current(route.partition()).contains(node)
                    ? Role.OWNER
                    : region.target(route.partition()).contains(node) ? Role.TARGET : Role.FALLBACK;
            String regionName = route.ring().regions().isSeveral() ? region.name() : "";
            replies.set(at, new Replica(node, regionName, role, state, state == null ? failure : ""));
            if (--pending == 0) {
                List<Replica> all = new ArrayList<>();
                replies.forEach(all::add);
                onExplained.accept(new Explanation(route.epoch(), route.partition(), all, notAsked));
            }
        }
    }
}
