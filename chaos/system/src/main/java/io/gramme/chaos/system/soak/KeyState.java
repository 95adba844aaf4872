package io.gramme.chaos.system.soak;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a read of one key may return, given that each write carries the context of a preceding read. Writes are numbered
 * from 1. Not thread-safe: a key has one operation in flight.
 */
final class KeyState {
    private final Set<Integer> uncertainPuts = new HashSet<>();
    /** The last acknowledged put, or 0 if there is none or a delete was acknowledged after it. */
    private int lastAcknowledgedPut;

    private boolean maybeDeleted;
    private int writeCount;

    int nextWriteNumber() {
        return ++writeCount;
    }

    void onPut(int number, boolean acknowledged) {
        if (acknowledged) {
            lastAcknowledgedPut = number;
            maybeDeleted = false;
        } else {
            uncertainPuts.add(number);
        }
    }

    void onDelete(boolean acknowledged) {
        if (acknowledged) {
            lastAcknowledgedPut = 0;
        } else {
            maybeDeleted = true;
        }
    }

    /** Describes why a read must not return these writes, or returns an empty string if it may. */
    String violation(List<Integer> found) {
        if (found.stream().anyMatch(number -> number != lastAcknowledgedPut && !uncertainPuts.contains(number))) {
            return "the read returned " + found + ", which includes an overwritten, deleted or corrupt value";
        }
        if (lastAcknowledgedPut > 0
                && !maybeDeleted
                && found.stream().noneMatch(number -> number >= lastAcknowledgedPut)) {
            return "write " + lastAcknowledgedPut + " was acknowledged, but the read returned " + found;
        }
        return "";
    }
}
