package io.gramme.cli.verify;

import io.gramme.cli.output.Console;
import io.gramme.cli.verify.Verdict.Result;
import io.gramme.cli.verify.VerifyReport.Check;
import io.gramme.cli.verify.Workload.FinalRead;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.StrongBucket;
import io.gramme.history.HistoryWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The phases of one run: the workload, the final reads, the checks and the clean-up. Closing ends the history file. */
final class VerifyRun implements Closeable {
    private static final long SECOND = 1_000_000_000L;
    private static final long PROGRESS_NANOS = 5 * SECOND;
    private static final List<String> CHECKS = List.of("plain-writes", "strong-keys", "locks");

    private final Console console;
    private final HistoryWriter writer;
    private final Timeline timeline = new Timeline();
    private final List<Workload> workloads = new ArrayList<>();

    /** The keys whose final read must be repeated. */
    private final Set<Target> unfinished = new LinkedHashSet<>();

    private final Map<Target, FinalRead> lastResponses = new LinkedHashMap<>();

    private record Target(Workload workload, String key) {}

    VerifyRun(GrammeClient client, VerifyPlan plan, Console console, @Nullable Path history) throws IOException {
        this.console = console;
        this.writer = history == null ? HistoryWriter.discarding() : HistoryWriter.open(history);
        workloads.add(new PlainWorkload(client.bucket(plan.bucket(), Codec.utf8(), Codec.utf8()), plan, writer));
        if (plan.strong()) {
            StrongBucket<String, String> strong = client.strongBucket(plan.bucket(), Codec.utf8(), Codec.utf8());
            workloads.add(new StrongWorkload(strong, plan, writer));
            workloads.add(new LockWorkload(client.locks(plan.bucket()), strong, plan, writer));
        }
    }

    /** Ends the workload and all waiting. Any thread may call it. */
    void stop() {
        timeline.stop();
    }

    /** Runs the workload and returns when no operation is in flight. */
    void work(Duration duration, int clients, int rate) {
        long start = timeline.now();
        long end = start + duration.toNanos();
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int number = 1; number <= clients; number++) {
            VerifyClient client = new VerifyClient("c" + number, timeline, SECOND * clients / rate, end);
            int firstTurn = number;
            running.add(CompletableFuture.runAsync(
                    () -> runClient(client, firstTurn), task -> new Thread(task, "verify-" + client.name()).start()));
        }
        for (long at = start + PROGRESS_NANOS; at < end && timeline.sleepUntil(at); at += PROGRESS_NANOS) {
            console.note((at - start) / SECOND + " s: " + sum(Tally::completed) + " completed, " + sum(Tally::failed)
                    + " failed, " + sum(Tally::unknown) + " unknown");
        }
        try {
            CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof RuntimeException failure ? failure : wrapped;
        }
    }

    private void runClient(VerifyClient client, int firstTurn) {
        try {
            for (int turn = firstTurn; client.hasTimeLeft(0); turn++) {
                workloads.get(turn % workloads.size()).step(client);
            }
        } catch (RuntimeException | Error failure) {
            timeline.stop();
            throw failure;
        }
    }

    private long sum(ToLongFunction<Tally> count) {
        return workloads.stream().map(Workload::tally).mapToLong(count).sum();
    }

    private List<Target> targets() {
        return workloads.stream()
                .flatMap(workload -> workload.keys().stream().map(key -> new Target(workload, key)))
                .toList();
    }

    /** Reads every key, and repeats the reads that fail or miss a write until the cluster has had time to recover. */
    void readBack(Duration timeout) {
        VerifyClient reader = new VerifyClient("final", timeline, 1, 0);
        long deadline = timeline.now() + timeout.toNanos();
        unfinished.addAll(targets());
        for (int round = 0; ; round++) {
            for (Target target : List.copyOf(unfinished)) {
                FinalRead read = target.workload().finalRead(target.key(), reader);
                lastResponses.put(target, read);
                if (read == FinalRead.DONE) {
                    unfinished.remove(target);
                } else if (read == FinalRead.FAILED && (timeline.isStopped() || timeline.now() >= deadline)) {
                    return;
                }
            }
            if (unfinished.isEmpty() || timeline.now() >= deadline) {
                return;
            }
            if (round % 5 == 0) {
                console.note("waiting for the cluster to recover; keys that fail or lack writes: " + unfinished.size());
            }
            if (!timeline.sleepUntil(Math.min(deadline, timeline.now() + SECOND))) {
                return;
            }
        }
    }

    List<Check> check() {
        List<Check> checks = new ArrayList<>();
        for (Workload workload : workloads) {
            Verdict verdict = workload.check();
            boolean cutShort = timeline.isStopped()
                    && unfinished.stream()
                            .anyMatch(target -> target.workload().equals(workload)
                                    && lastResponses.get(target) == FinalRead.INCOMPLETE);
            if (cutShort) {
                verdict = Verdict.inconclusive("the run was interrupted before all acknowledged writes were found");
            }
            checks.add(new Check(
                    CHECKS.get(checks.size()),
                    verdict.and(workload.tally().coverage()).and(finalReads(workload)),
                    workload.tally()));
        }
        Verdict skipped =
                new Verdict(Result.SKIPPED, "not enabled in this cluster (gramme cluster enable strong)", List.of());
        while (checks.size() < CHECKS.size()) {
            checks.add(new Check(CHECKS.get(checks.size()), skipped, new Tally()));
        }
        return checks;
    }

    private Verdict finalReads(Workload workload) {
        long unread = unfinished.stream()
                .filter(target -> target.workload().equals(workload))
                .filter(target -> lastResponses.get(target) != FinalRead.INCOMPLETE)
                .count();
        return unread == 0
                ? Verdict.PASSED
                : Verdict.inconclusive("keys without a final read: " + unread
                        + workload.tally().lastError());
    }

    /** Deletes the keys. It stops at the first failure, because each could take a whole timeout. */
    void cleanUp() {
        for (Target target : targets()) {
            target.workload().delete(target.key());
        }
    }

    @Override
    public void close() throws IOException {
        writer.close();
    }
}
