package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares the queue with a naive model: a list that is sorted by (sends, age) at every selection. */
class RetransmitQueuePropertyTest {
    private static final class NaiveQueue {
        private static final class Item {
            final int subject;
            final byte[] bytes;
            int sends;
            long sequence;

            Item(int subject, byte[] bytes, long sequence) {
                this.subject = subject;
                this.bytes = bytes;
                this.sequence = sequence;
            }
        }

        final List<Item> items = new ArrayList<>();
        final int capacity;
        long sequence;

        NaiveQueue(int capacity) {
            this.capacity = capacity;
        }

        private List<Item> sorted() {
            List<Item> sorted = new ArrayList<>(items);
            sorted.sort(Comparator.<Item>comparingInt(item -> item.sends).thenComparingLong(item -> item.sequence));
            return sorted;
        }

        void put(int subject, byte[] bytes) {
            boolean replaced = items.removeIf(item -> item.subject == subject);
            if (!replaced && items.size() >= capacity) {
                int maxSends = items.stream().mapToInt(item -> item.sends).max().orElseThrow();
                items.remove(sorted().stream()
                        .filter(item -> item.sends == maxSends)
                        .findFirst()
                        .orElseThrow());
            }
            items.add(new Item(subject, bytes, sequence++));
        }

        List<byte[]> selectForPacket(int count, int limit) {
            List<byte[]> selected = new ArrayList<>();
            for (Item item : sorted().stream().limit(count).toList()) {
                selected.add(item.bytes);
                item.sends++;
                item.sequence = sequence++;
                if (item.sends >= limit) {
                    items.remove(item);
                }
            }
            return selected;
        }
    }

    @Test
    void matchesTheNaiveModel() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            int capacity = 1 + random.nextInt(12);
            RetransmitQueue queue = new RetransmitQueue(capacity);
            NaiveQueue naive = new NaiveQueue(capacity);
            for (int step = 0; step < 100; step++) {
                if (random.nextInt(3) == 0) {
                    int subject = random.nextInt(16);
                    byte[] bytes = {(byte) step, (byte) subject};
                    queue.put(subject, bytes);
                    naive.put(subject, bytes);
                } else {
                    int count = 1 + random.nextInt(4);
                    assertThat(queue.selectForPacket(1_000, count, 3))
                            .as("seed %d step %d", seed, step)
                            .containsExactlyElementsOf(naive.selectForPacket(count, 3));
                }
                assertThat(queue.size()).isEqualTo(naive.items.size()).isLessThanOrEqualTo(capacity);
            }
        }
    }

    @Test
    void neverReturnsMoreThanFits() {
        Random random = new Random(9);
        RetransmitQueue queue = new RetransmitQueue(100);
        for (int step = 0; step < 10_000; step++) {
            queue.put(random.nextInt(200), new byte[1 + random.nextInt(100)]);
            int freeBytes = random.nextInt(300);
            List<byte[]> selected = queue.selectForPacket(freeBytes, 5, 4);
            assertThat(selected.stream().mapToInt(bytes -> bytes.length).sum()).isLessThanOrEqualTo(freeBytes);
            assertThat(selected).hasSizeLessThanOrEqualTo(5);
        }
    }
}
