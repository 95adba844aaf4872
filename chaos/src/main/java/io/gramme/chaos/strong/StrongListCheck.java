package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.base.requests.RequestTimeline;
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
 * exempt for that partition, because a list, unlike a read, does not query the target owners.
 */
final class StrongListCheck {
    private final Cluster cluster;
    private final StrongClients.Observers observers;
    private final Map<Key, KeyState> keys = new LinkedHashMap<>();

    /** What the responses so far prove about one key. */
    private static final class KeyState {
        long version;
        /** The number of requests so far that delete the key or give it a lifetime. */
        int removals;
        /** Those of them that may still be applied. */
        int pendingRemovals;

        boolean exists;
    }

    private record ExpectedState(KeyState state, long version, int removals, boolean exists) {}

    StrongListCheck(Cluster cluster, StrongClients.Observers observers) {
        this.cluster = cluster;
        this.observers = observers;
    }

    /** Records the start of a call, and returns the listener for its end. */
    Consumer<RetriedCall.CallResult> onCall(Key key, ModeledRequest request) {
        KeyState state = keys.computeIfAbsent(key, _ -> new KeyState());
        Kind kind = request.command().kind();
        boolean removes = kind == Kind.DELETE || request.lifetimeMillis() > 0;
        if (removes) {
            state.removals++;
            state.pendingRemovals++;
            state.exists = false;
        }
        boolean isPermanent = kind == Kind.PUT && state.pendingRemovals == 0;
        int removals = state.removals;
        return callResult -> {
            state.pendingRemovals -= removes && !callResult.mayBeApplied() ? 1 : 0;
            if (callResult.result() instanceof StrongResult.Applied applied) {
                state.version = Math.max(state.version, applied.version());
                state.exists |= isPermanent && state.removals == removals;
            }
        };
    }

    /** Drops all expectations of a key whose acknowledged changes may be lost. */
    void forget(Key key) {
        keys.remove(key);
    }

    /** @param onEnd receives whether the list was complete; not called if a node dies before its response */
    void list(byte[] bucket, Randomness random, Consumer<Boolean> onEnd) {
        new PagedScan(bucket, random, onEnd).request(ListPosition.START);
    }

    /** One list, each of whose pages comes from a random node. */
    private final class PagedScan {
        private final Selection selection;
        private final Randomness random;
        private final Consumer<Boolean> onEnd;
        private final Map<Key, ExpectedState> expected = new LinkedHashMap<>();
        private final Map<Key, Long> listed = new HashMap<>();
        private final Set<Key> movedKeys = new HashSet<>();
        private boolean partial;

        PagedScan(byte[] bucket, Randomness random, Consumer<Boolean> onEnd) {
            this.selection = new Selection.OfBucket(bucket, new byte[0], false, true);
            this.random = random;
            this.onEnd = onEnd;
            keys.forEach((key, state) -> {
                if (Arrays.equals(key.bucket(), bucket)) {
                    expected.put(key, new ExpectedState(state, state.version, state.removals, state.exists));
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
                        new RequestTimeline());
                RunningNode node = nodes.get(random.nextInt(nodes.size()));
                node.list(request, result -> {
                    recordMoves(node.ring(), cluster.newestRing());
                    onResult(result);
                });
            }
        }

        private void recordMoves(@Nullable Ring used, @Nullable Ring newest) {
            if (used != null && newest != null) {
                expected.keySet().stream()
                        .filter(key -> !used.seenFromHome()
                                .ownersOf(key)
                                .equals(newest.seenFromHome().ownersOf(key)))
                        .forEach(movedKeys::add);
            }
        }

        private void onResult(ListResult result) {
            if (!(result instanceof ListResult.Page page)) {
                end(false);
                return;
            }
            partial |= page.omissions() > 0;
            for (ListResult.ListedKey entry : page.keys()) {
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
                        ? complete && before.exists && before.removals == before.state.removals
                        : version < before.version;
                if (wrong && !movedKeys.contains(key) && before.state.equals(keys.get(key))) {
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
