package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.StrongCommand.Kind;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists strong keys and checks the pages. A list is not linearizable, but it reads a majority. It therefore shows no
 * version older than one that was acknowledged before it began, and no key twice. With full coverage, it also has every
 * key that was put before and that no request can have removed. A coordinator that has missed a partition's move is
 * exempt for that partition, because a list, unlike a read, does not ask the target owners.
 */
final class StrongLists {
    private final Cluster cluster;
    private final StrongClients.Observers observers;
    private final Map<Key, Known> keys = new LinkedHashMap<>();

    /** What the responses so far prove about one key. */
    private static final class Known {
        long version;
        /** The number of requests so far that delete the key or give it a lifetime. */
        int removals;
        /** Those of them that may still be applied. */
        int openRemovals;

        boolean exists;
    }

    private record Expected(Known known, long version, int removals, boolean exists) {}

    StrongLists(Cluster cluster, StrongClients.Observers observers) {
        this.cluster = cluster;
        this.observers = observers;
    }

    /** Notes the start of a call, and returns the listener for its end. */
    Consumer<RetriedCall.Ending> onCall(Key key, Request request) {
        Known known = keys.computeIfAbsent(key, unused -> new Known());
        Kind kind = request.command().kind();
        boolean removes = kind == Kind.DELETE || request.lifetimeMillis() > 0;
        if (removes) {
            known.removals++;
            known.openRemovals++;
            known.exists = false;
        }
        boolean lasts = kind == Kind.PUT && known.openRemovals == 0;
        int removals = known.removals;
        return ending -> {
            known.openRemovals -= removes && !ending.mayApply() ? 1 : 0;
            if (ending.result() instanceof StrongResult.Applied applied) {
                known.version = Math.max(known.version, applied.version());
                known.exists |= lasts && known.removals == removals;
            }
        };
    }

    /** Drops all expectations of a key whose acknowledged changes may be lost. */
    void forget(Key key) {
        keys.remove(key);
    }

    /** @param onEnd receives whether the list was complete; not called if a node dies before its response */
    void list(byte[] bucket, Randomness random, Consumer<Boolean> onEnd) {
        new Walk(bucket, random, onEnd).request(ListPosition.START);
    }

    /** One list, each of whose pages comes from a random node. */
    private final class Walk {
        private final Selection selection;
        private final Randomness random;
        private final Consumer<Boolean> onEnd;
        private final Map<Key, Expected> expected = new LinkedHashMap<>();
        private final Map<Key, Long> listed = new HashMap<>();
        private final Set<Key> movedAway = new HashSet<>();
        private boolean partial;

        Walk(byte[] bucket, Randomness random, Consumer<Boolean> onEnd) {
            this.selection = new Selection.OfBucket(bucket, new byte[0], false, true);
            this.random = random;
            this.onEnd = onEnd;
            keys.forEach((key, known) -> {
                if (Arrays.equals(key.bucket(), bucket)) {
                    expected.put(key, new Expected(known, known.version, known.removals, known.exists));
                }
            });
        }

        void request(ListPosition from) {
            List<RunningNode> nodes = cluster.running();
            if (!nodes.isEmpty()) {
                ListRequest request = new ListRequest(
                        selection,
                        from,
                        1 + random.nextInt(StrongWorkload.MAX_KEYS),
                        ListRequest.Detail.VALUES,
                        null,
                        Cluster.BUDGET_MILLIS,
                        "strong",
                        new Phases());
                RunningNode node = nodes.get(random.nextInt(nodes.size()));
                node.list(request, result -> {
                    noteMoves(node.ring(), cluster.newestRing());
                    onResult(result);
                });
            }
        }

        private void noteMoves(@Nullable Ring used, @Nullable Ring newest) {
            if (used != null && newest != null) {
                expected.keySet().stream()
                        .filter(key -> !used.atHome()
                                .lookup(key)
                                .equals(newest.atHome().lookup(key)))
                        .forEach(movedAway::add);
            }
        }

        private void onResult(ListResult result) {
            if (!(result instanceof ListResult.Page page)) {
                end(false);
                return;
            }
            partial |= page.unread() > 0;
            for (ListResult.Listed entry : page.keys()) {
                long version =
                        Objects.requireNonNull(entry.view()).siblings().get(0).hlc();
                if (!entry.key().isStrong() || listed.put(entry.key(), version) != null) {
                    observers.problems().accept("a list of strong keys has the repeated or plain key " + entry.key());
                }
            }
            if (page.next() == null) {
                end(!partial);
            } else {
                request(page.next());
            }
        }

        private void end(boolean complete) {
            expected.forEach((key, before) -> {
                Long version = listed.get(key);
                boolean wrong = version == null
                        ? complete && before.exists && before.removals == before.known.removals
                        : version < before.version;
                if (wrong && !movedAway.contains(key) && before.known.equals(keys.get(key))) {
                    observers
                            .problems()
                            .accept("a list of strong keys has " + key + " as " + (version == null ? "absent" : version)
                                    + ", but version " + before.version + " was acknowledged before it began");
                }
            });
            onEnd.accept(complete);
        }
    }
}
