package io.gramme.bench.scale;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** A program that makes blocking calls with the SDK of the measured distribution, so it uses no other benchmark class. */
public final class BlockingLoad {
    private static final int THREADS = 64;

    private BlockingLoad() {}

    /**
     * The arguments are the endpoints, the bucket, the number of keys and the size of a value. For each line {@code
     * READ_PERCENT SECONDS} of its input, it prints the number of calls. It exits at the first failure.
     */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        GrammeClient.Builder builder = GrammeClient.builder();
        List.of(arguments[0].split(",", -1)).forEach(builder::endpoint);
        int keys = Integer.parseInt(arguments[2]);
        byte[] value = new byte[Integer.parseInt(arguments[3])];
        new Random(1).nextBytes(value);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (GrammeClient client = builder.build();
                BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            Bucket<String, byte[]> bucket = client.bucket(arguments[1], Codec.utf8(), Codec.bytes());
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ", -1);
                int readPercent = Integer.parseInt(words[0]);
                long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.parseLong(words[1]));
                Callable<Long> caller = () -> callUntil(endNanos, bucket, keys, readPercent, value);
                long calls = 0;
                for (Future<Long> result : threads.invokeAll(Collections.nCopies(THREADS, caller))) {
                    calls += result.get();
                }
                System.out.println(calls);
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static long callUntil(
            long endNanos, Bucket<String, byte[]> bucket, int keys, int readPercent, byte[] value) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        long calls = 0;
        for (; System.nanoTime() - endNanos < 0; calls++) {
            String key = "key" + random.nextInt(keys);
            if (random.nextInt(100) < readPercent) {
                if (bucket.get(key).isEmpty()) {
                    throw new IllegalStateException(key + " was not found");
                }
            } else {
                bucket.put(key, value, Context.none());
            }
        }
        return calls;
    }
}
