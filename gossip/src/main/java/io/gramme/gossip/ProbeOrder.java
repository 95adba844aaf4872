package io.gramme.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next probe target (SWIM §4.3) by round robin over a list that is reshuffled after each pass. New members
 * are inserted at a random position. Every member is probed once per pass, so a failure is detected within at most 2n -
 * 1 intervals.
 */
final class ProbeOrder {
    private static final int MAX_URGENT = 64;

    private final RandomSource random;
    private final List<NodeId> order = new ArrayList<>();
    private final Deque<NodeId> urgent = new ArrayDeque<>();
    private int nextIndex;
    private boolean lastWasUrgent;

    ProbeOrder(RandomSource random) {
        this.random = random;
    }

    void add(NodeId node) {
        int index = random.nextInt(order.size() + 1);
        order.add(index, node);
        if (index < nextIndex) {
            nextIndex++;
        }
    }

    void remove(NodeId node) {
        int index = order.indexOf(node);
        if (index >= 0) {
            order.remove(index);
            if (index < nextIndex) {
                nextIndex--;
            }
        }
    }

    /**
     * Schedules an extra, early probe. The member keeps its regular position; otherwise a suspect that all members had
     * probed early would not be probed again in this pass. At most every second probe is an extra one.
     */
    void scheduleExtraProbe(NodeId node) {
        if (urgent.size() < MAX_URGENT && !urgent.contains(node)) {
            urgent.addLast(node);
        }
    }

    /** The next matching member, or null if a whole pass finds none. */
    @Nullable
    NodeId next(Predicate<NodeId> filter) {
        while (!lastWasUrgent && !urgent.isEmpty()) {
            NodeId promoted = urgent.removeFirst();
            if (filter.test(promoted)) {
                lastWasUrgent = true;
                return promoted;
            }
        }
        lastWasUrgent = false;
        for (int tries = 2 * order.size(); tries > 0; tries--) {
            if (nextIndex >= order.size()) {
                shuffle();
            }
            NodeId candidate = order.get(nextIndex++);
            if (filter.test(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    private void shuffle() {
        for (int last = order.size() - 1; last > 0; last--) {
            Collections.swap(order, last, random.nextInt(last + 1));
        }
        nextIndex = 0;
    }
}
