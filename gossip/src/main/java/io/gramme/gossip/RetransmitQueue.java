package io.gramme.gossip;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The changes that await dissemination (SWIM §4.1). The least transmitted change goes first, each is sent at most
 * {@code limit} times, and a newer change about the same subject replaces an older one. There is one queue per
 * transmission count; replaced entries are marked and removed lazily. Beyond {@code capacity} subjects, the most
 * transmitted change is dropped.
 */
final class RetransmitQueue {
    /** A packet counts as full once this many changes have failed to fit. */
    private static final int MAX_SKIPPED = 8;

    private final int capacity;
    /** Never iterated; the queues define the order. */
    private final Map<Object, Entry> bySubject = new HashMap<>();

    private final List<Deque<Entry>> queuesBySendCount = new ArrayList<>();

    RetransmitQueue(int capacity) {
        this.capacity = capacity;
    }

    int size() {
        return bySubject.size();
    }

    /** Adds a change with a transmission count of zero. Subjects are compared with {@code equals}. */
    void put(Object subject, byte[] encoded) {
        Entry replaced = bySubject.remove(subject);
        if (replaced != null) {
            replaced.live = false;
        } else if (bySubject.size() >= capacity) {
            dropMostSent();
        }
        Entry entry = new Entry(subject, encoded);
        bySubject.put(subject, entry);
        queue(0).addLast(entry);
    }

    /**
     * Selects up to maxCount changes within maxBytes and counts a transmission of each, dropping those at the limit.
     */
    List<byte[]> selectForPacket(int maxBytes, int maxCount, int limit) {
        List<byte[]> selected = new ArrayList<>();
        List<Entry> sent = new ArrayList<>();
        int freeBytes = maxBytes;
        int skipped = 0;
        for (Deque<Entry> queue : queuesBySendCount) {
            for (int remaining = queue.size();
                    remaining > 0 && selected.size() < maxCount && skipped < MAX_SKIPPED;
                    remaining--) {
                Entry entry = queue.removeFirst();
                if (entry.live && entry.encoded.length <= freeBytes) {
                    freeBytes -= entry.encoded.length;
                    selected.add(entry.encoded);
                    sent.add(entry);
                } else if (entry.live) {
                    queue.addLast(entry);
                    skipped++;
                }
            }
        }
        sent.forEach(entry -> countSend(entry, limit));
        return selected;
    }

    private void countSend(Entry entry, int limit) {
        entry.sendCount++;
        if (entry.sendCount >= limit) {
            bySubject.remove(entry.subject);
        } else {
            queue(entry.sendCount).addLast(entry);
        }
    }

    private void dropMostSent() {
        for (int sendCount = queuesBySendCount.size() - 1; sendCount >= 0; sendCount--) {
            Deque<Entry> queue = queuesBySendCount.get(sendCount);
            while (!queue.isEmpty()) {
                Entry oldest = queue.removeFirst();
                if (oldest.live) {
                    bySubject.remove(oldest.subject);
                    return;
                }
            }
        }
    }

    private Deque<Entry> queue(int sendCount) {
        while (queuesBySendCount.size() <= sendCount) {
            queuesBySendCount.add(new ArrayDeque<>());
        }
        return queuesBySendCount.get(sendCount);
    }

    private static final class Entry {
        final Object subject;
        final byte[] encoded;
        int sendCount;
        boolean live = true;

        Entry(Object subject, byte[] encoded) {
            this.subject = subject;
            this.encoded = encoded;
        }
    }
}
