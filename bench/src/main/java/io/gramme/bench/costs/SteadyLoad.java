package io.gramme.bench.costs;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;

/** A closed-loop load of 50 % reads and 50 % writes, sent through the SDK by a fixed number of threads. */
final class SteadyLoad implements AutoCloseable {
    private static final int THREADS = 64;
    private static final int KEYS = 10_000;
    private static final int BYTES = 1_000;

    private final List<GrammeClient> clients = new ArrayList<>();
    private final List<Bucket<String, byte[]>> buckets = new ArrayList<>();
    private final LongAdder done = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile int target;
    private volatile boolean over;

    SteadyLoad(List<MeasuredNode> nodes) {
        for (MeasuredNode node : nodes) {
            GrammeClient client = GrammeClient.builder().endpoint(node.url()).build();
            clients.add(client);
            buckets.add(client.bucket("costs", Codec.utf8(), Codec.bytes()));
        }
        for (int i = 0; i < THREADS; i++) {
            Thread thread = new Thread(this::run, "load");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void run() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        byte[] value = new byte[BYTES];
        random.nextBytes(value);
        while (!over) {
            Bucket<String, byte[]> bucket = buckets.get(target);
            String key = "key" + random.nextInt(KEYS);
            try {
                if (random.nextBoolean()) {
                    bucket.get(key);
                } else {
                    bucket.put(key, value, Context.none());
                }
                done.increment();
            } catch (GrammeException fault) {
                failed.increment();
            }
        }
    }

    /** Directs all further requests to the node with this index. */
    void target(int node) {
        target = node;
    }

    long done() {
        return done.sum();
    }

    long failed() {
        return failed.sum();
    }

    @Override
    public void close() {
        over = true;
        TimeSlices.await(System.currentTimeMillis() + 200);
        clients.forEach(GrammeClient::close);
    }
}
