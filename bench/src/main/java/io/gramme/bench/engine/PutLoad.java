package io.gramme.bench.engine;

import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.concurrent.CountDownLatch;
import org.HdrHistogram.Histogram;

/** A closed loop of durable puts: each acknowledgement triggers the next put, so the number in flight is constant. */
final class PutLoad {
    private final EngineUnderTest node;
    private final int valueBytes;
    private final CountDownLatch done;
    private final Histogram latency = new Histogram(3);

    PutLoad(EngineUnderTest node, int valueBytes) {
        this.node = node;
        this.valueBytes = valueBytes;
        this.done = new CountDownLatch(node.shards);
    }

    /**
     * Sends the puts numbered {@code first} to {@code first + count - 1}, in order.
     *
     * @return puts per second
     */
    double run(long first, long count, int outstanding) throws InterruptedException {
        long startNanos = System.nanoTime();
        for (int shard = 0; shard < node.shards; shard++) {
            Sender sender = new Sender(shard, first, first + count);
            node.loops.get(shard).execute(() -> sender.start(outstanding / node.shards));
        }
        done.await();
        return count * 1e9 / (System.nanoTime() - startNanos);
    }

    /** Returns a percentile of the time until a put was durable, in milliseconds. */
    double percentileMillis(double percent) {
        return latency.getValueAtPercentile(percent) / 1e6;
    }

    private final class Sender {
        private final int shard;
        private final Storage storage;
        private final byte[] payload = new byte[valueBytes];
        private final long end;
        private long next;
        private int inFlight;

        Sender(int shard, long next, long end) {
            this.shard = shard;
            this.storage = node.engine.storage(shard);
            this.next = next;
            this.end = end;
        }

        void start(int outstanding) {
            for (int i = 0; i < outstanding; i++) {
                send();
            }
        }

        private Key nextKey() {
            return EngineUnderTest.key(next++);
        }

        private void send() {
            Key key = nextKey();
            while (next <= end && node.shardOf(key) != shard) {
                key = nextKey();
            }
            if (next > end) {
                if (inFlight == 0) {
                    synchronized (done) {
                        done.countDown();
                    }
                }
                return;
            }
            inFlight++;
            long sentNanos = System.nanoTime();
            Storage.Entry entry = new Storage.Entry(new Header(next, 0, next, 0), payload);
            var reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.ORDINARY, payload.length);
            storage.write(reserved.reservation(), KeySpace.LIVE, key, entry, durability -> {
                inFlight--;
                if (shard == 0) {
                    latency.recordValue(System.nanoTime() - sentNanos);
                }
                send();
            });
        }
    }
}
