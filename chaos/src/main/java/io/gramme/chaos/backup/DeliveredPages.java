package io.gramme.chaos.backup;

import io.gramme.backup.agent.Page;
import io.gramme.backup.format.Entry;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The pages that were sent to any agent. It traces restored entries to reads, and cluster times to true times. */
final class DeliveredPages {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Two clocks drift apart by at most one part in this many. */
    private static final long DRIFT_DIVISOR = 500;

    private final Map<Key, List<Event>> events = new HashMap<>();
    private final NavigableMap<Long, List<Report>> reportsByComplete = new TreeMap<>();
    private final Set<Long> sourceLimitsMillis = new HashSet<>();

    /** How far the clocks of the serving nodes were ahead of the true time. */
    private final LongSummaryStatistics offsetsMillis = new LongSummaryStatistics();

    private long lastCopyMillis;

    /** @param wallMillis the serving node's clock when it sent the event */
    private record Event(Change change, Entry entry, long wallMillis) {}

    /** A page after the initial copy, with its cluster time. */
    private record Report(String region, long atMillis) {}

    /** Returns whether the page's entries match its changes. */
    boolean add(RunningNode node, FeedPage sent, Page parsed, long nowMillis) {
        long wallMillis = node.wallMillis();
        offsetsMillis.accept(wallMillis - nowMillis);
        if (parsed.position().copying()) {
            lastCopyMillis = nowMillis;
        } else {
            reportsByComplete
                    .computeIfAbsent(parsed.position().complete(), _ -> new ArrayList<>())
                    .add(new Report(node.effectiveRegion(), parsed.atMillis()));
        }
        int next = 0;
        for (Change change : sent.changes()) {
            Entry.Kind kind = kindOf(change);
            // The token of a lease that has ended precedes the state.
            next += kind != Entry.Kind.LOCK && change.lockToken() != 0 ? 1 : 0;
            Entry entry = parsed.entries().get(next++);
            if (entry.kind() != kind || !SimBackup.keyOf(entry.key()).equals(change.key())) {
                return false;
            }
            events.computeIfAbsent(change.key(), _ -> new ArrayList<>()).add(new Event(change, entry, wallMillis));
        }
        return next == parsed.entries().size();
    }

    void addSourceLimit(long currentUntilMillis) {
        sourceLimitsMillis.add(currentUntilMillis);
    }

    static Entry.Kind kindOf(Change change) {
        LiveView view = change.view();
        if (view == null) {
            return Entry.Kind.DELETED;
        }
        return change.key().isStrong() && Leases.isLease(view.siblings().get(0).content())
                ? Entry.Kind.LOCK
                : Entry.Kind.VALUE;
    }

    /** The events with this entry's line that a node has sent by a time on its own clock. */
    List<Change> sourcesOf(Key key, Entry entry, long atMillis) {
        return events.getOrDefault(key, List.of()).stream()
                .filter(event -> event.wallMillis <= atMillis && Arrays.equals(event.entry.line(), entry.line()))
                .map(Event::change)
                .toList();
    }

    /** The true time of the last page of any initial copy. */
    long lastCopyNanos() {
        return (lastCopyMillis + 1) * NANOS_PER_MILLI;
    }

    /**
     * The regions whose feeds have reported this completeness time. An agent whose settings are outdated claims less
     * than its feeds, so the limit of a source document belongs to those that had passed it by {@code atMillis}.
     */
    Set<String> regionsCompleteAt(long completeMillis, long atMillis) {
        Stream<Report> reports = reportsByComplete.getOrDefault(completeMillis, List.of()).stream();
        if (sourceLimitsMillis.contains(completeMillis)) {
            reports = Stream.concat(
                    reports,
                    reportsByComplete.tailMap(completeMillis).values().stream()
                            .flatMap(List::stream)
                            .filter(report -> report.atMillis <= atMillis));
        }
        return reports.map(Report::region).collect(Collectors.toSet());
    }

    /** The earliest true time that a completeness time can mean, if it was reported by {@code atMillis}. */
    long earliestNanos(long completeMillis, long atMillis) {
        long errorMillis = 3 + (atMillis - completeMillis + 1_000) / DRIFT_DIVISOR;
        return (completeMillis - offsetsMillis.getMax() - errorMillis) * NANOS_PER_MILLI;
    }

    /** The latest true time at which a serving node's clock can have shown a time. */
    long latestNanos(long wallMillis) {
        return (wallMillis - offsetsMillis.getMin() + 1) * NANOS_PER_MILLI;
    }

    /** The largest difference between the serving nodes' clocks so far, including their jumps. */
    long maxSkewMillis() {
        return offsetsMillis.getCount() == 0 ? 0 : offsetsMillis.getMax() - offsetsMillis.getMin();
    }
}
