package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.feed.StoreSampler.DurableRecord;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the checks of a feed in one region to copies that are read later, such as those in a backup. A live consumer
 * is compared with the present, so this class also records until when each sampled state has lasted.
 */
public final class PastStates {
    private final FeedOracle oracle;
    private final StoreSampler sampler;
    private final IdentityHashMap<DurableRecord, Long> currentUntilNanos = new IdentityHashMap<>();

    public PastStates(Cluster cluster, FeedConsumers.Conditions conditions, FeedConsumers.Observers observers) {
        this.oracle = new FeedOracle(cluster, conditions, observers);
        this.sampler = oracle.storeSampler;
    }

    /** Samples the clocks and the next few keys. */
    public void sample() {
        oracle.cluster.running().forEach(oracle.clockSkew::sample);
        if (isRegionInRing()) {
            sampler.sample();
        }
    }

    /** Records which keys are unchanged since they were last sampled. */
    public void confirm() {
        if (isRegionInRing()) {
            // Inspecting a slow disk advances the time, but no node runs meanwhile.
            long startNanos = oracle.cluster.simulation().loop().eventStartNanos();
            newestBy(oracle.nowNanos()).values().stream()
                    .filter(sampler::isStillCurrent)
                    .forEach(state -> currentUntilNanos.put(state, startNanos));
        }
    }

    private boolean isRegionInRing() {
        Ring ring = sampler.ring();
        return ring != null && ring.regions().byName(oracle.conditions.region()).isPresent();
    }

    private Map<Key, DurableRecord> newestBy(long nanos) {
        Map<Key, DurableRecord> newest = new LinkedHashMap<>();
        sampler.majorityStates().stream()
                .takeWhile(state -> state.sampledNanos() <= nanos)
                .forEach(state -> newest.put(state.key(), state));
        return newest;
    }

    /** Checks that a read could return an event now, and that a strong value was chosen. */
    public void checkEvent(RunningNode node, long openedMillis, Change change, Object source) {
        oracle.clockSkew.sample(node);
        oracle.checkChange(change, openedMillis, source);
        if (change.key().isStrong()) {
            oracle.strongEvents.checkEvent(FeedSelection.ofCluster(1, 1), change, new HashMap<>(), source);
        }
    }

    /** Whether an event shows a record. A key without an event counts as deleted. */
    public boolean shows(Change event, @Nullable KeyRecord record) {
        oracle.cluster.running().forEach(oracle.clockSkew::sample);
        return record == null ? event.view() == null : oracle.shows(event.key(), event.view(), record);
    }

    /**
     * Describes the states that a majority had stored by {@code completeNanos}, and that a copy from before {@code
     * atNanos} neither includes nor supersedes.
     *
     * @param copy returns the events that a key's entry may stem from
     */
    public List<String> findMissing(Function<Key, List<Change>> copy, long completeNanos, long atNanos) {
        List<String> missing = new ArrayList<>();
        newestBy(completeNanos).forEach((key, state) -> {
            if (copy.apply(key).stream().allMatch(event -> lacks(event.view(), state, atNanos)) && !mayBeLost(state)) {
                missing.add(key + " as " + state.record().context() + ", which a majority had at "
                        + state.sampledNanos() / 1_000_000 + " ms; it has " + copy.apply(key));
            }
        });
        return missing;
    }

    private boolean lacks(@Nullable LiveView view, DurableRecord state, long atNanos) {
        if (oracle.shows(state.key(), view, state.record()) || oracle.isOversizedMergeOf(view, state.record())) {
            return false;
        } else if (currentUntilNanos.getOrDefault(state, Long.MIN_VALUE) >= atNanos) {
            return true;
        } else if (view == null) {
            return false;
        }
        // A key that is written after its purge starts with a new context.
        CausalContext stored = state.record().context();
        return !view.context().covers(stored) && (!oracle.conditions.purges() || stored.covers(view.context()));
    }

    private boolean mayBeLost(DurableRecord state) {
        return !isRegionInRing() || sampler.mayBeLost(state) || sampler.movedWithoutMajority(state);
    }
}
