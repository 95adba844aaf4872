package io.gramme.bench.engine;

import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;

/**
 * Repeatedly kills a writing process with SIGKILL and checks in the next process that no acknowledged put was lost. It
 * runs on a real disk and therefore cannot detect a missing fsync; the simulated disk covers that.
 *
 * <p>{@code ./bench/run kill [directory] [rounds] [keys in thousands]}
 */
public final class KillLoop {
    private static final int VALUE_BYTES = 200;
    private static final int OUTSTANDING = 1_000;
    /** The number of most recent puts that are all verified, because a kill is most likely to damage them. */
    private static final int NEWEST_PUTS = 100_000;
    /** The sampling interval for older puts. */
    private static final int SAMPLE_INTERVAL = 97;

    private KillLoop() {}

    public static void main(String[] args) throws Exception {
        if (args.length == 4 && args[0].equals("child")) {
            new Child(Path.of(args[1]), Long.parseLong(args[2]), Integer.parseInt(args[3])).run();
            return;
        }
        Path directory = Path.of(args.length > 0 ? args[0] : "target/kill-loop");
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 50;
        int keys = 1_000 * (args.length > 2 ? Integer.parseInt(args[2]) : 5_000);
        if (Files.exists(directory)) {
            throw new IOException(directory + " already exists; specify a new directory");
        }
        Files.createDirectories(directory);
        SplittableRandom random = new SplittableRandom(1);
        long acknowledged = 0;
        double slowestStartSeconds = 0;
        for (int round = 1; round <= rounds; round++) {
            // The first process runs until every key has been written.
            KillPoint killPoint = new KillPoint(round == 1 ? keys : 0, 300 + random.nextInt(2_000));
            RoundResult result = round(directory, keys, acknowledged, killPoint);
            System.out.printf(
                    Locale.ROOT,
                    "round %d: %,d acknowledged before, start %.2f s%n",
                    round,
                    acknowledged,
                    result.startSeconds());
            acknowledged = result.acknowledged();
            slowestStartSeconds = Math.max(slowestStartSeconds, result.startSeconds());
        }
        System.out.printf(
                Locale.ROOT,
                "%d rounds, %,d keys, %,d puts acknowledged, none lost, slowest start %.2f s%n",
                rounds,
                keys,
                acknowledged,
                slowestStartSeconds);
    }

    /**
     * When to kill a child process: {@code millisAfter} after a given put is acknowledged.
     *
     * @param putNumber the number of that put, counted from the first round
     */
    private record KillPoint(long putNumber, int millisAfter) {}

    /** @param acknowledged the last put acknowledged before the kill */
    private record RoundResult(long acknowledged, double startSeconds) {}

    private static RoundResult round(Path directory, int keys, long acknowledged, KillPoint killPoint)
            throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process child = new ProcessBuilder(List.of(
                        java,
                        "-Xmx512m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        KillLoop.class.getName(),
                        "child",
                        directory.toString(),
                        Long.toString(acknowledged),
                        Integer.toString(keys)))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        long lastAcknowledged = acknowledged;
        double startSeconds = 0;
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(child.getInputStream(), StandardCharsets.UTF_8))) {
            String readyLine = out.readLine();
            if (readyLine == null || !readyLine.startsWith("ready ")) {
                throw new IllegalStateException("after put " + acknowledged + ": " + readyLine);
            }
            startSeconds = Double.parseDouble(readyLine.substring("ready ".length()));
            Thread killer = new Thread(() -> kill(child, killPoint.millisAfter()));
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                if (line.endsWith(".")) {
                    lastAcknowledged = Long.parseLong(line.substring(0, line.length() - 1));
                }
                if (lastAcknowledged >= killPoint.putNumber() && killer.getState() == Thread.State.NEW) {
                    killer.start();
                }
            }
            killer.join();
        }
        child.waitFor();
        return new RoundResult(lastAcknowledged, startSeconds);
    }

    private static void kill(Process child, int delayMillis) {
        try {
            Thread.sleep(delayMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Kill through the handle, which leaves the pipe open: it still holds acknowledgements.
        child.toHandle().destroyForcibly();
    }

    /** The child process: verifies the acknowledged puts, then writes continuously and prints each durable put. */
    private static final class Child {
        private final Path directory;
        private final long acknowledged;
        private final int keys;
        private final byte[] payload = new byte[VALUE_BYTES];
        private long next;

        Child(Path directory, long acknowledged, int keys) {
            this.directory = directory;
            this.acknowledged = acknowledged;
            this.keys = keys;
            this.next = acknowledged + 1;
        }

        void run() throws Exception {
            long startNanos = System.nanoTime();
            EngineUnderTest node = new EngineUnderTest(directory);
            double startSeconds = (System.nanoTime() - startNanos) / 1e9;
            CountDownLatch verified = new CountDownLatch(1);
            node.loop.execute(() -> {
                verify(node.engine.storage(0));
                verified.countDown();
            });
            verified.await();
            System.out.printf(Locale.ROOT, "ready %.2f%n", startSeconds);
            node.loop.execute(() -> {
                for (int i = 0; i < OUTSTANDING; i++) {
                    put(node.engine.storage(0));
                }
            });
            new CountDownLatch(1).await();
        }

        /** Puts cycle through the keys, so each key must hold its last acknowledged put or a later one. */
        private void verify(Storage storage) {
            long oldestPut = Math.max(1, acknowledged - keys + 1);
            long firstRecentPut = Math.max(oldestPut, acknowledged - NEWEST_PUTS + 1);
            for (long number = oldestPut; number < firstRecentPut; number += SAMPLE_INTERVAL) {
                verify(storage, number);
            }
            for (long number = firstRecentPut; number <= acknowledged; number++) {
                verify(storage, number);
            }
        }

        private void verify(Storage storage, long number) {
            Storage.ReadOutcome outcome = EngineUnderTest.read(storage, key(number));
            long storedNumber = outcome instanceof Storage.Found stored
                    ? stored.entry().header().hlc()
                    : -1;
            if (storedNumber < number || (storedNumber - number) % keys != 0) {
                throw new IllegalStateException(
                        "put " + number + " was acknowledged, found " + storedNumber + " " + outcome);
            }
        }

        private Key key(long number) {
            return EngineUnderTest.key(number % keys);
        }

        private void put(Storage storage) {
            long number = next++;
            // Relief writes are not limited when compaction is behind.
            var reserved = (Storage.Reserved) storage.reserve(Storage.WriteKind.RELIEF, payload.length);
            Storage.Entry entry = new Storage.Entry(new Header(number, 0, number, 0), payload);
            storage.write(reserved.reservation(), KeySpace.LIVE, key(number), entry, durability -> {
                System.out.println(number + ".");
                put(storage);
            });
        }
    }
}
