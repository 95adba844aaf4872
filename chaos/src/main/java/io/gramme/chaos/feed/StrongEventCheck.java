package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.AckCheck;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.strong.StrongClients;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Receipt;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks the events of strong keys against the acknowledged changes and the stores of the voting owners. Keys that may
 * have lost acknowledged changes are exempt.
 */
final class StrongEventCheck {
    private final FeedOracle oracle;
    private final StrongClients clients;
    private boolean leftHomeRegion;

    /** @param removed whether an event without a value has followed */
    record LastValue(long version, boolean removed) {}

    /** The records of the running owners that vote; {@code null} for an owner without one. */
    private record Votes(List<@Nullable KeyRecord> records, int majority) {}

    StrongEventCheck(FeedOracle oracle, StrongClients clients) {
        this.oracle = oracle;
        this.clients = clients;
    }

    List<Key> keys() {
        return clients.keys();
    }

    List<StrongClients.Acknowledged> acknowledged() {
        return clients.acknowledged();
    }

    /** Notes whether the consumers' region has ever been another than the home region. */
    void sampleHome() {
        Ring ring = oracle.storeSampler.ring();
        leftHomeRegion |= ring != null && !oracle.isHome(ring);
    }

    /**
     * Checks that a value was chosen, and is not older than the connection's earlier events.
     *
     * @param lastValues by key, the connection's last value
     */
    void checkEvent(FeedSelection selection, Change change, Map<Key, LastValue> lastValues, Object source) {
        Key key = change.key();
        Sibling value = valueOf(change.view());
        boolean isLease = value != null && Leases.isLease(value.content());
        oracle.count(change.lockToken() != 0 ? CoverageEvent.FEED_LOCK_TOKEN : CoverageEvent.FEED_STRONG_KEY);
        if (!selection.isCluster() && (isLease || change.lockToken() != 0 || change.fence() != 0)) {
            oracle.reportProblem(source + " received a lock or a fence: " + change);
        }
        if (value == null || !clients.isHistoryWhole(key)) {
            lastValues.computeIfPresent(key, (_, last) -> new LastValue(last.version, true));
            return;
        }
        Votes votes = votesOf(key);
        LastValue last = lastValues.get(key);
        long olderVotes = votes.records.stream()
                .filter(record -> record == null ? !oracle.conditions.purges() : versionOf(record) < value.hlc())
                .count();
        if (olderVotes >= votes.majority) {
            oracle.reportProblem(
                    source + " received the unchosen version " + value.hlc() + " of the strong key " + key);
        } else if (last != null && value.hlc() < last.version + (last.removed ? 1 : 0)) {
            oracle.reportProblem(source + ": the strong key " + key + " went back to the version " + value.hlc());
        }
        lastValues.put(key, new LastValue(value.hlc(), false));
    }

    /** Checks that a copy has a change that the feed claims to have passed, or a later one. */
    void checkDelivered(FeedConsumer consumer, StrongClients.Acknowledged change, Object source) {
        Key key = change.key();
        // Outside the home region, a feed's lag does not include that of the copies.
        boolean isOwed = (consumer.behavior.selection().isCluster() || !leftHomeRegion)
                && (consumer.behavior.initialCopy() || change.startNanos() > consumer.firstPageNanos());
        if (!isOwed || !oracle.selector(consumer.behavior).test(key) || !clients.isHistoryWhole(key)) {
            return;
        }
        Sibling value = valueOf(consumer.state().view(key));
        if (value != null ? value.hlc() < change.version() : isCurrentValue(consumer, change)) {
            oracle.reportProblem(source + " claims to be complete beyond " + change + ", but its last event is "
                    + consumer.state().events.get(key));
        }
    }

    private boolean isCurrentValue(FeedConsumer consumer, StrongClients.Acknowledged change) {
        Votes votes = votesOf(change.key());
        return votes.records.size() >= votes.majority
                && votes.records.stream().allMatch(record -> record == null || versionOf(record) <= change.version())
                && votes.records.stream()
                        .anyMatch(record -> record != null
                                && versionOf(record) == change.version()
                                && mustDeliver(consumer, record.siblings().get(0)));
    }

    /** An initial copy omits a value that has expired. */
    private boolean mustDeliver(FeedConsumer consumer, Sibling version) {
        return version.content().isLiveAt(oracle.clockSkew.latestMillis())
                && (consumer.behavior.selection().isCluster() || !Leases.isLease(version.content()));
    }

    /** Whether a consumer's copy of a key equals the record on which the owners agree. */
    boolean matchesCopy(FeedConsumer consumer, Key key, @Nullable KeyRecord record) {
        Change event = consumer.state().events.get(key);
        Sibling value = valueOf(consumer.state().view(key));
        if (record == null) {
            return value == null;
        }
        Sibling version = record.siblings().get(0);
        if (event == null) {
            return !consumer.behavior.initialCopy() || !mustDeliver(consumer, version);
        } else if (value == null ? mustDeliver(consumer, version) : !value.dot().equals(version.dot())) {
            return false;
        }
        // A value that has expired may never have been delivered.
        boolean mayBeOlder = value == null && !version.content().tombstone();
        StrongState state = StrongState.of(record);
        return !consumer.behavior.selection().isCluster()
                || mayBeOlder
                || (event.fence() == state.highestFencingToken() && event.lockToken() >= lastGrant(state));
    }

    /** The token of an acquire is its version. */
    private static long lastGrant(StrongState state) {
        return state.receipts().list().stream()
                .filter(receipt -> receipt.sumOrToken() == receipt.version())
                .mapToLong(Receipt::version)
                .max()
                .orElse(0);
    }

    private Votes votesOf(Key key) {
        Ring ring = oracle.storeSampler.ring();
        if (ring == null) {
            return new Votes(List.of(), 1);
        }
        int partition = ring.partition(key);
        int[] owners = ring.regions().home().current(partition).toArray();
        List<@Nullable KeyRecord> records = new ArrayList<>();
        for (int owner : owners) {
            Member member = ring.member(owner);
            List<RunningNode> nodes = oracle.cluster.running().stream()
                    .filter(node -> member != null && node.id().equals(member.id()))
                    .toList();
            RecordStore store = nodes.size() == 1 ? AckCheck.recordsOf(nodes.get(0), key) : null;
            if (store != null && nodes.get(0).inspector().canVote(partition)) {
                RecordStore.Lookup lookup = store.lookup(KeySpace.LIVE, key);
                if (!(lookup instanceof RecordStore.ReadFailed)) {
                    records.add(
                            lookup instanceof RecordStore.Present present
                                    ? present.stored().record()
                                    : null);
                }
            }
        }
        return new Votes(records, owners.length / 2 + 1);
    }

    private static long versionOf(KeyRecord record) {
        return record.siblings().get(0).hlc();
    }

    private static @Nullable Sibling valueOf(@Nullable LiveView view) {
        return view == null ? null : view.siblings().get(0);
    }
}
