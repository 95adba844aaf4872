package io.gramme.chaos.reach;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Counts coverage events. Concurrent runs may add to a shared instance; a run's own is confined to its thread. */
public final class CoverageCounts {
    /** The minimum number of occurrences of each event per thousand seeds. */
    public static final long MIN_PER_THOUSAND = 10;

    private final Map<CoverageEvent, Long> counts = new EnumMap<>(CoverageEvent.class);
    private final Set<CoverageDimension> reported = EnumSet.noneOf(CoverageDimension.class);
    private final PairCoverage pairs = new PairCoverage();
    private final Set<CoverageEvent> impossible;

    private Consumer<CoverageEvent> listener = event -> {};

    public CoverageCounts() {
        this(Set.of());
    }

    /** @param impossible events that cannot occur in these runs and are therefore not required */
    public CoverageCounts(Set<CoverageEvent> impossible) {
        this.impossible = impossible;
    }

    synchronized void count(CoverageEvent event) {
        counts.merge(event, 1L, Long::sum);
        listener.accept(event);
    }

    synchronized void setListener(Consumer<CoverageEvent> newListener) {
        listener = newListener;
    }

    synchronized void report(CoverageDimension dimension) {
        reported.add(dimension);
    }

    public synchronized long countOf(CoverageEvent event) {
        return counts.getOrDefault(event, 0L);
    }

    /** The counts of the events that have occurred. */
    public synchronized Map<CoverageEvent, Long> snapshot() {
        return new EnumMap<>(counts);
    }

    /** Adds the counts of another run. */
    public synchronized void add(CoverageCounts other) {
        addEvents(other.counts);
        pairs.add(other.dimensions());
    }

    /** Adds the recorded counts of a run, without its pairs of features and faults. */
    public synchronized void addEvents(Map<CoverageEvent, Long> events) {
        events.forEach((event, count) -> counts.merge(event, count, Long::sum));
    }

    private Set<CoverageDimension> dimensions() {
        Set<CoverageDimension> dimensions = EnumSet.allOf(CoverageDimension.class);
        dimensions.removeIf(dimension ->
                !reported.contains(dimension) && dimension.events().stream().noneMatch(counts::containsKey));
        return dimensions;
    }

    /** Describes the pairs of features and faults that none of the added runs combined. */
    public synchronized List<String> missingPairs() {
        return pairs.missingPairs();
    }

    /** Describes the events that were too rare for this many seeds. There is no minimum below a thousand seeds. */
    public List<String> rareEvents(long seeds) {
        List<String> descriptions = new ArrayList<>();
        long min = MIN_PER_THOUSAND * (seeds / 1_000);
        for (CoverageEvent event : CoverageEvent.values()) {
            if (countOf(event) < min && !impossible.contains(event)) {
                descriptions.add(event.text() + ": " + countOf(event) + " times in " + seeds + " seeds, at least " + min
                        + " required");
            }
        }
        return descriptions;
    }

    /** Every event with its count, one line each. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        for (CoverageEvent event : CoverageEvent.values()) {
            lines.add(String.format(Locale.ROOT, "%10d  %s", countOf(event), event.text()));
        }
        return lines;
    }
}
