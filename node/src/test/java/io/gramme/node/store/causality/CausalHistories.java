package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The oracle. It numbers every write and explicitly tracks the writes that its author had observed. It does not rely on
 * dots, so a dot that identifies two writes, or a context that covers too much, appears as a difference.
 */
final class CausalHistories {
    /** One write: the writes that its author had observed, and the dot and timestamp that the system assigned. */
    record Event(
            int number,
            BitSet observed,
            Dot dot,
            long hlc,
            @Nullable RequestTag request) {}

    /** A replica's expected state: the writes that reached it and those that they overwrite. */
    record ExpectedState(BitSet received, BitSet overwritten) {
        static ExpectedState none() {
            return new ExpectedState(new BitSet(), new BitSet());
        }

        ExpectedState copy() {
            return new ExpectedState((BitSet) received.clone(), (BitSet) overwritten.clone());
        }

        void join(ExpectedState other) {
            received.or(other.received);
            overwritten.or(other.overwritten);
        }

        BitSet covered() {
            BitSet all = (BitSet) received.clone();
            all.or(overwritten);
            return all;
        }
    }

    private final List<Event> events = new ArrayList<>();
    private final TreeMap<Dot, Event> byDot = new TreeMap<>();

    /** I1: a dot always identifies the same write. */
    Event recordWrite(BitSet observed, Dot dot, long hlc, @Nullable RequestTag request) {
        Event event = new Event(events.size(), observed, dot, hlc, request);
        Event previous = byDot.put(dot, event);
        if (previous != null) {
            throw new AssertionError("dot " + dot + " names write " + previous.number + " and write " + event.number);
        }
        events.add(event);
        return event;
    }

    Event event(int number) {
        return events.get(number);
    }

    Event eventOf(Dot dot) {
        Event event = byDot.get(dot);
        if (event == null) {
            throw new AssertionError("phantom " + dot);
        }
        return event;
    }

    /** Whether a replica has ever received a write with this tag. */
    boolean hasReceived(ExpectedState state, RequestTag request) {
        return state.received.stream().anyMatch(e -> request.equals(events.get(e).request));
    }

    /** The live siblings: dot to aliases. */
    TreeMap<Dot, List<Dot>> live(ExpectedState state, SiblingsMode mode) {
        return mode == SiblingsMode.LWW ? newest(state) : concurrent(state);
    }

    private TreeMap<Dot, List<Dot>> newest(ExpectedState state) {
        TreeMap<Dot, List<Dot>> live = new TreeMap<>();
        state.received.stream()
                .mapToObj(events::get)
                .max((one, other) ->
                        one.hlc != other.hlc ? Long.compare(one.hlc, other.hlc) : one.dot.compareTo(other.dot))
                .ifPresent(event -> live.put(event.dot, List.of()));
        return live;
    }

    /**
     * Returns the writes that no known write overwrites. Retries of one write count once, and are dead if any of them
     * is.
     */
    private TreeMap<Dot, List<Dot>> concurrent(ExpectedState state) {
        TreeMap<Dot, List<Dot>> live = new TreeMap<>();
        state.received.stream().mapToObj(events::get).forEach(event -> {
            List<Event> attempts = event.request == null
                    ? List.of(event)
                    : state.received.stream()
                            .mapToObj(events::get)
                            .filter(other -> Objects.equals(other.request, event.request))
                            .toList();
            if (attempts.stream().noneMatch(other -> state.overwritten.get(other.number))) {
                List<Dot> dots = attempts.stream().map(Event::dot).sorted().toList();
                live.put(dots.get(0), dots.subList(1, dots.size()));
            }
        });
        return live;
    }

    /** Compares a record with its replica's expected state: no lost write, no phantom write, exact coverage. */
    void check(KeyRecord record, ExpectedState state, SiblingsMode mode, String description) {
        TreeMap<Dot, List<Dot>> expected = live(state, mode);
        TreeMap<Dot, List<Dot>> found = new TreeMap<>();
        for (Sibling sibling : record.siblings()) {
            Event event = eventOf(sibling.dot());
            if (!sibling.content().value().toString().equals(value(event)) || sibling.hlc() != event.hlc) {
                throw new AssertionError(description + ": " + sibling + " is not write " + event);
            }
            if (expected.containsKey(sibling.dot()) || !isForgottenRetry(event, record, state, mode)) {
                found.put(sibling.dot(), sibling.aliases());
            }
        }
        if (!found.equals(expected)) {
            throw new AssertionError(description + ": siblings " + found + ", expected " + expected + " in " + record);
        }
        checkCoverage(record.context(), state.covered(), description);
    }

    /** Whether only another attempt of this write was overwritten, and the record cannot know that any more. */
    private boolean isForgottenRetry(Event event, KeyRecord record, ExpectedState state, SiblingsMode mode) {
        return mode == SiblingsMode.KEEP
                && mayHaveForgotten(record, event.request)
                && !state.overwritten.get(event.number)
                && state.overwritten.stream().anyMatch(e -> Objects.equals(events.get(e).request, event.request));
    }

    /** Whether a record's list of replaced requests is full, and lacks this one. */
    static boolean mayHaveForgotten(KeyRecord record, @Nullable RequestTag request) {
        return request != null
                && record.retiredRequests().size() == KeyRecord.MAX_RETIRED_WITHOUT_MARKS
                && record.retiredRequests().stream().noneMatch(retired -> retired.isFor(request));
    }

    void checkCoverage(CausalContext context, BitSet covered, String description) {
        long dots = context.isolated().size();
        for (int i = 0; i < context.vector().size(); i++) {
            dots += context.vector().counterAt(i);
        }
        boolean coversAll = covered.stream().allMatch(e -> context.covers(events.get(e).dot));
        if (!coversAll || dots != covered.cardinality()) {
            throw new AssertionError(description + ": " + context + " covers " + dots + " dots, expected "
                    + covered.stream().mapToObj(e -> events.get(e).dot).sorted().toList());
        }
        long maxHlc = covered.stream().mapToLong(e -> events.get(e).hlc).max().orElse(0);
        if (context.hlc() != maxHlc) {
            throw new AssertionError(description + ": stamp " + context.hlc() + ", expected " + maxHlc);
        }
    }

    /** A write's value: that of its tag if it has one, so that retries agree, and otherwise its number. */
    static String value(Event event) {
        return event.request == null
                ? "w" + event.number
                : "r" + event.request.id().low();
    }

    int size() {
        return events.size();
    }
}
