package io.gramme.chaos.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.Page;
import io.gramme.backup.catalog.Ranges;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Entry;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RetentionPeriods;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.feed.FeedConsumers;
import io.gramme.chaos.feed.PastStates;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.chaos.strong.StrongChanges;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks the guarantees of a restore. Each event passes the checks of a read when its node sends it. A restored entry
 * must then be an event that was sent by the restore's time, and no older than the state at its completeness time.
 */
final class BackupOracle implements AgentTap {
    private static final long AGREED_SKEW_MILLIS = 2_000;

    private final Cluster cluster;
    private final Function<String, FeedConsumers.Conditions> conditions;
    private final FeedConsumers.Observers observers;
    private final StrongChanges strong;
    private final DeliveredPages pages = new DeliveredPages();
    private final Map<String, PastStates> statesByRegion = new TreeMap<>();
    private final Set<Key> keys = new LinkedHashSet<>();

    /** The cluster times just before the sampled states were confirmed, at which the check is strictest. */
    private final List<Long> confirmedMillis = new ArrayList<>();

    private Ranges advertised = Ranges.NONE;
    private long latestClockMillis;

    /** The true time from which clients write without the oracles. */
    private long observedUntilNanos = Long.MAX_VALUE;

    /** @param conditions returns the conditions for a region */
    BackupOracle(
            Cluster cluster, Function<String, FeedConsumers.Conditions> conditions, FeedConsumers.Observers observers) {
        this.cluster = cluster;
        this.conditions = conditions;
        this.observers = observers;
        this.strong = observers.strong().changes();
    }

    private PastStates statesIn(String region) {
        return statesByRegion.computeIfAbsent(
                region, _ -> new PastStates(cluster, conditions.apply(region), observers));
    }

    private long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }

    /** Samples the home region, and those that have been followed before. */
    void sample() {
        Ring ring = cluster.newestRing();
        if (ring != null) {
            statesIn(ring.regions().home().name());
        }
        statesByRegion.values().forEach(PastStates::sample);
        sampleClocks();
    }

    private void sampleClocks() {
        cluster.running().forEach(node -> latestClockMillis = Math.max(latestClockMillis, node.wallMillis()));
    }

    void confirmStates() {
        statesByRegion.values().forEach(PastStates::confirm);
        cluster.running().stream().mapToLong(RunningNode::wallMillis).min().ifPresent(millis -> {
            confirmedMillis.add(millis - Math.min(AGREED_SKEW_MILLIS, pages.maxSkewMillis()) - 2);
        });
    }

    void stopObserving() {
        observedUntilNanos = Math.min(observedUntilNanos, nowNanos());
    }

    /** The keys of the clients that have oracles, which excludes the SDK's. */
    Set<Key> keys() {
        keys.addAll(observers.keys().get());
        keys.addAll(observers.strong().keys());
        return keys;
    }

    @Override
    public void onPage(RunningNode node, long openedMillis, FeedPage sent, Page parsed) {
        if (!pages.add(node, sent, parsed, nowNanos() / 1_000_000)) {
            onProblem("the lines of a page from " + node.machine() + " do not match its changes " + sent.changes());
        }
        for (Change change : nowNanos() < observedUntilNanos ? sent.changes() : List.<Change>of()) {
            if (keys.contains(change.key()) || keys().contains(change.key())) {
                String source = "the backup's feed at " + node.machine() + ", at " + nowNanos() / 1_000_000 + " ms";
                statesIn(node.effectiveRegion()).checkEvent(node, openedMillis, change, source);
            }
        }
    }

    @Override
    public void onSource(long currentUntilMillis) {
        pages.addSourceLimit(currentUntilMillis);
    }

    @Override
    public void onProgress(JsonNode progress) {
        List<Ranges.Range> ranges = new ArrayList<>();
        progress.path("ranges")
                .forEach(range -> ranges.add(new Ranges.Range(
                        range.path("from").asLong(), range.path("until").asLong())));
        advertised = advertised.union(new Ranges(ranges));
    }

    @Override
    public void onProblem(String text) {
        observers.oracle().reportProblem(text);
    }

    /** Restores the latest state, or a random time that an agent has advertised. */
    void checkRandomTime(SimBackup backup, Randomness random) throws IOException {
        List<Ranges.Range> ranges = advertised.list();
        if (ranges.isEmpty()) {
            return;
        }
        List<Long> confirmed =
                confirmedMillis.stream().filter(advertised::contains).toList();
        int choice = random.nextInt(4);
        if (choice == 0) {
            checkLatest(backup);
        } else if (choice == 1 || confirmed.isEmpty()) {
            Ranges.Range range = ranges.get(random.nextInt(ranges.size()));
            checkAdvertised(backup, range.from() + (long) (random.nextDouble() * (range.until() - range.from())));
        } else {
            long millis = confirmed.get(random.nextInt(confirmed.size()));
            confirmedMillis.remove(millis);
            checkAdvertised(backup, millis);
        }
    }

    /** Restores both ends of every advertised range, and the oldest time that the retention must keep. */
    void checkRanges(SimBackup backup) throws IOException {
        for (Ranges.Range range : advertised.list()) {
            checkAdvertised(backup, range.from());
            checkAdvertised(backup, range.until());
        }
        if (advertised.contains(keptFromMillis(backup))) {
            checkAdvertised(backup, keptFromMillis(backup));
        }
    }

    private long keptFromMillis(SimBackup backup) {
        sampleClocks();
        return latestClockMillis - backup.settings.keepMillis();
    }

    private void checkAdvertised(SimBackup backup, long atMillis) throws IOException {
        RestorePoint point;
        try {
            point = backup.catalog.at(atMillis, false);
        } catch (BackupException e) {
            if (!backup.store.hasDeleted() || atMillis >= keptFromMillis(backup)) {
                onProblem("an agent has advertised a time, but " + e.getMessage() + "; " + backup.agents());
            }
            return;
        }
        if (point.atMillis() != atMillis || atMillis - point.completeMillis() > Ranges.MAX_BEHIND_MILLIS) {
            onProblem(describe(point) + " was returned for " + atMillis + " without a gap being allowed");
        }
        check(backup, point);
    }

    private void checkLatest(SimBackup backup) throws IOException {
        RestorePoint point = backup.catalog.latest();
        check(backup, point);
        long completeNanos = pages.earliestNanos(point.completeMillis(), point.atMillis());
        long granted = strong.highestToken(tokensVisibleFromNanos(point), Math.min(completeNanos, observedUntilNanos));
        if (granted > 0) {
            observers.coverage().accept(CoverageEvent.BACKUP_TOKEN_CHECKED);
        }
        if (backup.catalog.highestToken() < granted) {
            onProblem(describe(point) + " has the highest token " + backup.catalog.highestToken() + ", but a lock with "
                    + granted + " was granted before");
        }
    }

    /** A released lock is a tombstone. An initial copy does not list it, and its purge removes its token. */
    private long tokensVisibleFromNanos(RestorePoint point) {
        RetentionPeriods retention =
                Objects.requireNonNullElse(cluster.shape().retention(), RetentionPeriods.UNLIMITED);
        long purgedMillis = point.atMillis() - retention.purgeAfter().toMillis() + pages.maxSkewMillis();
        return Math.max(pages.lastCopyNanos(), pages.latestNanos(purgedMillis));
    }

    private void check(SimBackup backup, RestorePoint point) throws IOException {
        observers.coverage().accept(CoverageEvent.BACKUP_RESTORED);
        Function<Key, List<Change>> restored = restore(backup, point);
        Set<String> regions = pages.regionsCompleteAt(point.completeMillis(), point.atMillis());
        long completeNanos = pages.earliestNanos(point.completeMillis(), point.atMillis());
        long atNanos = pages.latestNanos(point.atMillis());
        if (regions.isEmpty()) {
            onProblem(describe(point) + " has a completeness time that no feed has reported after its copy");
        } else if (atNanos < observedUntilNanos && observers.oracle().hasNoProblems()) {
            // Around a change of the home region, the point must be complete for one of the regions that it may stem
            // from.
            regions.stream()
                    .map(region -> statesIn(region).findMissing(restored, completeNanos, atNanos))
                    .min(Comparator.comparingInt(List::size))
                    .orElseThrow()
                    .forEach(state -> onProblem(describe(point) + " lacks " + state));
            for (Key key : strong.keys()) {
                List<@Nullable String> missing = new ArrayList<>();
                restored.apply(key)
                        .forEach(event -> missing.add(strong.findMissing(key, version(event), completeNanos, atNanos)));
                if (!missing.contains(null)) {
                    onProblem(describe(point) + " lacks " + missing.get(0) + "; it has " + restored.apply(key));
                }
            }
        }
    }

    private static long version(Change event) {
        LiveView view = event.view();
        return view != null && DeliveredPages.kindOf(event) == Entry.Kind.VALUE
                ? view.siblings().get(0).hlc()
                : 0;
    }

    /** Returns the events that each key's entry may stem from. Several may have the same line. */
    private Function<Key, List<Change>> restore(SimBackup backup, RestorePoint point) throws IOException {
        Map<Key, List<Change>> sources = new HashMap<>();
        backup.read(point).forEach((key, entry) -> {
            List<Change> events = pages.sourcesOf(key, entry, point.atMillis());
            if (events.isEmpty()) {
                onProblem(describe(point) + " has a state that no read had returned by then: "
                        + new String(entry.line(), StandardCharsets.UTF_8));
            } else {
                sources.put(key, events);
            }
        });
        return key -> sources.getOrDefault(key, List.of(new Change(key, null, Change.Kind.PURGED)));
    }

    /** Requires the latest state to equal these records. */
    void compare(SimBackup backup, Map<Key, @Nullable KeyRecord> records) throws IOException {
        observers.coverage().accept(CoverageEvent.BACKUP_COMPARED);
        checkLatest(backup);
        RestorePoint point = backup.catalog.latest();
        Function<Key, List<Change>> restored = restore(backup, point);
        PastStates states = statesIn(
                Objects.requireNonNull(cluster.newestRing()).regions().home().name());
        records.forEach((key, record) -> {
            if (restored.apply(key).stream().noneMatch(event -> states.shows(event, record))) {
                onProblem(describe(point) + " has caught up, but the owners have " + key + " as " + record
                        + ", and it has " + restored.apply(key));
            }
        });
    }

    private static String describe(RestorePoint point) {
        return "the backup as of " + point.atMillis() + ", complete until " + point.completeMillis() + ",";
    }
}
