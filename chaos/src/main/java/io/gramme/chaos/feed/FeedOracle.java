package io.gramme.chaos.feed;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.oracle.Responders;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedCursor;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the consumers' events, copies and refused cursors against the clients' writes and the owners' stores. */
final class FeedOracle {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final byte[] LWW_BUCKET = Cluster.LWW_BUCKET.getBytes(StandardCharsets.UTF_8);

    final Cluster cluster;
    final FeedConsumers.Conditions conditions;
    final StoreSampler storeSampler;
    final ClockSkewTracker clockSkew;
    final StrongEventCheck strongEvents;

    private final FeedConsumers.Observers observers;

    FeedOracle(Cluster cluster, FeedConsumers.Conditions conditions, FeedConsumers.Observers observers) {
        this.cluster = cluster;
        this.conditions = conditions;
        this.observers = observers;
        this.storeSampler = new StoreSampler(cluster, conditions.region(), observers.keys());
        this.clockSkew = new ClockSkewTracker(this::nowNanos);
        this.strongEvents = new StrongEventCheck(this, observers.strong());
    }

    /** Whether the consumers' region is the home region. */
    boolean isHome(Ring ring) {
        return ring.regions().home().name().equals(conditions.region());
    }

    /** Whether a key is a plain key, item or document whose writes the oracles know. */
    static boolean isModelled(Key key) {
        String bucket = new String(key.bucket(), StandardCharsets.UTF_8);
        return !key.isStrong()
                && List.of("kv", Cluster.LWW_BUCKET, DocumentClients.BUCKET).contains(bucket);
    }

    /** Returns a test for the keys that a consumer follows. The parts are consecutive runs of partitions. */
    Predicate<Key> selector(ConsumerBehavior behavior) {
        FeedSelection selection = behavior.selection();
        return key -> {
            int length = selection.prefix().length;
            return (selection.strong() || !key.isStrong())
                    && (selection.isCluster() || Arrays.equals(key.bucket(), selection.bucket()))
                    && key.name().length >= length
                    && Arrays.equals(key.name(), 0, length, selection.prefix(), 0, length)
                    && (selection.parts() == 1 || partOf(key, selection.parts()) == selection.part());
        };
    }

    private int partOf(Key key, int parts) {
        Ring ring = Objects.requireNonNull(storeSampler.ring(), "no node has a ring");
        return ((ring.partition(key) + 1) * parts - 1)
                        / ring.shape().partitions().count()
                + 1;
    }

    /**
     * Checks that an event is selected, and that a read could have returned it.
     *
     * @param earliestMillis the serving node's clock when the feed was opened
     */
    void checkEvent(ConsumerBehavior behavior, Change change, long earliestMillis, Object source) {
        if (selector(behavior).test(change.key())) {
            checkChange(change, earliestMillis, source);
        } else {
            reportProblem(source + " received " + change.key() + ", which it has not selected");
        }
    }

    void checkChange(Change change, long earliestMillis, Object source) {
        Key key = change.key();
        LiveView view = change.view();
        long expiredMillis = conditions.clocksAgree() ? earliestMillis : 0;
        if ((change.kind() == Change.Kind.VALUE) != (view != null && !view.isNotFound())) {
            reportProblem(source + " received " + change);
        } else if (!isModelled(key)) {
            return;
        } else if (view == null) {
            checkReason(change, source);
        } else if (DocumentClients.isDocument(key)) {
            observers.documents().checkEvent(key, view, expiredMillis, source);
        } else {
            observers.reads().checkEvent(issuedRead(key, expiredMillis), view, source);
        }
    }

    private ReadCheck.IssuedRead issuedRead(Key key, long earliestMillis) {
        return new ReadCheck.IssuedRead(
                key, nowNanos(), null, 0, earliestMillis, clockSkew.latestMillis(), Responders.NONE);
    }

    private void checkReason(Change change, Object source) {
        boolean purged = change.kind() == Change.Kind.PURGED;
        count(purged ? CoverageEvent.FEED_PURGED : CoverageEvent.FEED_DELETED);
        if (purged && !conditions.purges() && conditions.retainsData()) {
            reportProblem(source + " received a purge of " + change.key() + " in a run without purges");
        } else if (!purged && !DocumentClients.isDocument(change.key())) {
            observers.reads().checkAbsent(issuedRead(change.key(), 0), change.kind() == Change.Kind.EXPIRED, source);
        }
    }

    /** Checks that a version which a key's next event lacks was replaced or has expired. */
    void checkRemoved(Key key, Sibling version, Object source) {
        observers.reads().checkRemoved(issuedRead(key, 0), version, source);
    }

    /** Checks that a copy has a state that the feed claims to have passed, or a later one. */
    void checkDelivered(FeedConsumer consumer, StoreSampler.DurableRecord state, Object source) {
        Key key = state.key();
        KeyRecord record = state.record();
        if (!selector(consumer.behavior).test(key) || matchesCopy(consumer, key, record)) {
            return;
        }
        LiveView view = consumer.state().view(key);
        boolean hasReplacedVersion = view != null
                && view.siblings().stream()
                        .map(Sibling::dot)
                        .anyMatch(dot -> record.context().covers(dot) && record.sibling(dot) == null);
        boolean mustMatch = storeSampler.isStillCurrent(state) && !isOversizedMergeOf(view, record);
        if ((hasReplacedVersion || mustMatch) && !storeSampler.mayBeLost(state)) {
            reportProblem(source + " claims to be complete beyond " + state.sampledNanos() / NANOS_PER_MILLI
                    + " ms, but " + describeDifference(consumer, key, record));
        }
    }

    /** Siblings that no owner can store together are delivered without a majority, and their holder may be down. */
    boolean isOversizedMergeOf(@Nullable LiveView view, KeyRecord record) {
        return view != null
                && view.context().covers(record.context())
                && RecordCodec.sizeBound(new KeyRecord(
                                        view.context(), view.siblings(), record.mode(), record.retiredRequests()))
                                + RecordCodec.MARKER_BYTES
                        > cluster.simulation().network().maxRecordBytes();
    }

    /** Whether a consumer's copy of a key equals a record, or the consumer need not know the key. */
    boolean matchesCopy(FeedConsumer consumer, Key key, @Nullable KeyRecord record) {
        LiveView view = consumer.state().view(key);
        if (key.isStrong()) {
            return strongEvents.matchesCopy(consumer, key, record);
        } else if (record == null) {
            return view == null;
        } else if (!consumer.behavior.initialCopy() && !consumer.state().events.containsKey(key)) {
            return !consumer.expectsEvent(key, record.context());
        }
        return shows(key, view, record);
    }

    boolean shows(Key key, @Nullable LiveView view, KeyRecord record) {
        return DocumentClients.isDocument(key) ? isDocumentOf(view, record) : isViewOf(key, view, record);
    }

    /** Expiry sends no event before the purge, so a copy may or may not have the values that have expired. */
    private boolean isViewOf(Key key, @Nullable LiveView view, KeyRecord record) {
        List<Sibling> versions = Arrays.equals(key.bucket(), LWW_BUCKET)
                ? record.siblings().stream().max(Sibling::byTimestamp).stream().toList()
                : record.siblings();
        List<Dot> viewDots = view == null
                ? List.of()
                : view.siblings().stream().map(Sibling::dot).toList();
        return versions.stream().map(Sibling::dot).toList().containsAll(viewDots)
                && versions.stream()
                        .filter(version -> version.content().isLiveAt(clockSkew.latestMillis()))
                        .allMatch(version -> viewDots.contains(version.dot()));
    }

    private boolean isDocumentOf(@Nullable LiveView view, KeyRecord record) {
        return LongStream.concat(
                        LongStream.of(0),
                        record.siblings().stream()
                                .mapToLong(entry -> entry.content().expiryMillis()))
                .filter(millis -> millis <= clockSkew.latestMillis())
                .distinct()
                .mapToObj(millis -> DocumentRenderer.view(record, millis))
                .anyMatch(rendered ->
                        view == null ? rendered.isNotFound() : rendered.etag().equals(view.etag()));
    }

    String describeDifference(FeedConsumer consumer, Key key, @Nullable KeyRecord record) {
        Change lastEvent = consumer.state().events.get(key);
        LiveView view = consumer.state().view(key);
        return "the owners have " + key + " as "
                + (record == null ? "nothing" : describe(record.siblings()) + " in " + record.context())
                + ", and its last event is " + (lastEvent == null ? "missing" : lastEvent.kind())
                + (view == null ? "" : " " + describe(view.siblings()) + " in " + view.context())
                + (key.isStrong() && lastEvent != null
                        ? ", fence " + lastEvent.fence() + ", token " + lastEvent.lockToken()
                        : "");
    }

    private static List<String> describe(List<Sibling> versions) {
        return versions.stream()
                .limit(8)
                .map(version -> version.dot()
                        + (version.content().tombstone() ? " (deleted)" : "")
                        + (version.content().expiryMillis() == 0
                                ? ""
                                : " until " + version.content().expiryMillis()))
                .toList();
    }

    /** A cursor may be refused only beyond the ledger's retention, after a clock step, a recovery, or the
     * restore of most owners of a partition. */
    void checkTooOld(FeedConsumer consumer, RequestFailure failure) {
        count(CoverageEvent.CURSOR_TOO_OLD);
        ConsumerState.SavedCursor saved = consumer.state().cursor;
        long ageMillis = saved == null ? 0 : (nowNanos() - saved.completeUntilNanos()) / NANOS_PER_MILLI;
        boolean expired = ageMillis + ageMillis / 500 + clockSkew.maxSkewMillis() + 2 >= conditions.ledgerKeepMillis();
        if (conditions.clocksAgree()
                && !expired
                && !anyNodeInOtherTerm(consumer.term())
                && !predatesMostDisks(consumer.cursor())
                && !predatesAcceptedLoss(consumer.cursor())) {
            reportProblem(consumer + " was refused at " + nowNanos() / NANOS_PER_MILLI + " ms with a cursor that is "
                    + ageMillis + " ms old: " + failure.detail());
        }
    }

    private boolean predatesMostDisks(@Nullable FeedCursor cursor) {
        return cursor != null && storeSampler.predatesMostDisks(cursor);
    }

    private boolean predatesAcceptedLoss(@Nullable FeedCursor cursor) {
        return cursor != null
                && cursor.strongSince() != 0
                && ringsOfShards(cluster.running())
                        .max(Comparator.comparingLong(ring -> ring.epoch().packed()))
                        .filter(newest -> newest.level().strongSince() != cursor.strongSince())
                        .isPresent();
    }

    /** The shards of a node receive a ring one after the other. */
    private static Stream<Ring> ringsOfShards(List<RunningNode> nodes) {
        return nodes.stream()
                .flatMap(node -> IntStream.range(0, node.loops().size())
                        .mapToObj(shard -> node.node().views(shard).current().ring()))
                .filter(Objects::nonNull);
    }

    /** A node that has not received the ring of a recovery yet also refuses the cursors from after it. */
    private boolean anyNodeInOtherTerm(@Nullable Integer term) {
        return term != null
                && ringsOfShards(cluster.runningIn(conditions.region()))
                        .anyMatch(ring -> ring.epoch().term() != term);
    }

    boolean cursorPredatesRecovery(FeedConsumer consumer) {
        FeedCursor cursor = consumer.cursor();
        Ring ring = storeSampler.ring();
        return cursor != null
                && ring != null
                && cursor.epoch().term() != ring.epoch().term();
    }

    long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }

    void after(long millis, Runnable task) {
        cluster.simulation().loop().schedule(millis * NANOS_PER_MILLI, "consumer", task);
    }

    void count(CoverageEvent event) {
        observers.coverage().accept(event);
    }

    void reportProblem(String text) {
        observers.oracle().reportProblem(text);
    }
}
