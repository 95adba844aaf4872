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
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final long PROGRESS_INTERVAL_NANOS = 5 * SECOND_NANOS;
    private static final List<String> CHECK_NAMES = List.of("plain-writes", "strong-keys", "locks");

    private final Console console;
    private final HistoryWriter writer;
    private final RunClock clock = new RunClock();
    private final List<Workload> workloads = new ArrayList<>();

    /** The keys whose final read must be repeated. */
    private final Set<Target> unfinished = new LinkedHashSet<>();

    private final Map<Target, FinalRead> lastResponses = new LinkedHashMap<>();

    private record Target(Workload workload, String key) {}

    VerifyRun(GrammeClient client, VerifyPlan plan, Console console, @Nullable Path historyFile) throws IOException {
        this.console = console;
        this.writer = historyFile == null ? HistoryWriter.discarding() : HistoryWriter.open(historyFile);
        workloads.add(new PlainWorkload(client.bucket(plan.bucket(), Codec.utf8(), Codec.utf8()), plan, writer));
        if (plan.strongEnabled()) {
            StrongBucket<String, String> strongBucket = client.strongBucket(plan.bucket(), Codec.utf8(), Codec.utf8());
            workloads.add(new StrongWorkload(strongBucket, plan, writer));
            workloads.add(new LockWorkload(client.locks(plan.bucket()), strongBucket, plan, writer));
        }
    }

    /** Ends the workload and all waiting. Any thread may call it. */
    void stop() {
        clock.stop();
    }

    /** Runs the workload and returns when no operation is in flight. */
    void runWorkload(Duration duration, int clients, int rate) {
        long startNanos = clock.nowNanos();
        long endNanos = startNanos + duration.toNanos();
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (int number = 1; number <= clients; number++) {
            VerifyClient client = new VerifyClient("c" + number, clock, SECOND_NANOS * clients / rate, endNanos);
            int firstStep = number;
            running.add(CompletableFuture.runAsync(
                    () -> runClient(client, firstStep), task -> new Thread(task, "verify-" + client.name()).start()));
        }
        for (long atNanos = startNanos + PROGRESS_INTERVAL_NANOS;
                atNanos < endNanos && clock.sleepUntil(atNanos);
                atNanos += PROGRESS_INTERVAL_NANOS) {
            console.note((atNanos - startNanos) / SECOND_NANOS + " s: " + sum(OperationCounts::completed)
                    + " completed, " + sum(OperationCounts::failed) + " failed, "
                    + sum(OperationCounts::unknownOutcomes) + " unknown");
        }
        try {
            CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException wrapped) {
            throw wrapped.getCause() instanceof RuntimeException failure ? failure : wrapped;
        }
    }

    private void runClient(VerifyClient client, int firstStep) {
        try {
            // A client whose thread starts after the end of a short run still takes one step.
            for (int step = firstStep; step == firstStep || client.hasTimeLeft(0); step++) {
                workloads.get(step % workloads.size()).step(client);
            }
        } catch (RuntimeException | Error failure) {
            clock.stop();
            throw failure;
        }
    }

    private long sum(ToLongFunction<OperationCounts> count) {
        return workloads.stream().map(Workload::counts).mapToLong(count).sum();
    }

    private List<Target> targets() {
        return workloads.stream()
                .flatMap(workload -> workload.keys().stream().map(key -> new Target(workload, key)))
                .toList();
    }

    /** Reads every key, and repeats the reads that fail or miss a write until the cluster has had time to recover. */
    void readBack(Duration timeout) {
        VerifyClient reader = new VerifyClient("final", clock, 1, 0);
        long deadlineNanos = clock.nowNanos() + timeout.toNanos();
        unfinished.addAll(targets());
        for (int round = 0; ; round++) {
            for (Target target : List.copyOf(unfinished)) {
                FinalRead read = target.workload().finalRead(target.key(), reader);
                lastResponses.put(target, read);
                if (read == FinalRead.DONE) {
                    unfinished.remove(target);
                } else if (read == FinalRead.FAILED && (clock.isStopped() || clock.nowNanos() >= deadlineNanos)) {
                    return;
                }
            }
            if (unfinished.isEmpty() || clock.nowNanos() >= deadlineNanos) {
                return;
            }
            if (round % 5 == 0) {
                console.note("waiting for the cluster to recover; keys that fail or lack writes: " + unfinished.size());
            }
            if (!clock.sleepUntil(Math.min(deadlineNanos, clock.nowNanos() + SECOND_NANOS))) {
                return;
            }
        }
    }

    List<Check> check() {
        List<Check> checks = new ArrayList<>();
        for (Workload workload : workloads) {
            Verdict verdict = workload.check();
            boolean interrupted = clock.isStopped()
                    && unfinished.stream()
                            .anyMatch(target -> target.workload().equals(workload)
                                    && lastResponses.get(target) == FinalRead.INCOMPLETE);
            if (interrupted) {
                verdict = Verdict.inconclusive("the run was interrupted before all acknowledged writes were found");
            }
            checks.add(new Check(
                    CHECK_NAMES.get(checks.size()),
                    verdict.worst(workload.counts().checkAnyWriteSucceeded()).worst(checkFinalReads(workload)),
                    workload.counts()));
        }
        Verdict skipped =
                new Verdict(Result.SKIPPED, "not enabled in this cluster (gramme cluster enable strong)", List.of());
        while (checks.size() < CHECK_NAMES.size()) {
            checks.add(new Check(CHECK_NAMES.get(checks.size()), skipped, new OperationCounts()));
        }
        return checks;
    }

    private Verdict checkFinalReads(Workload workload) {
        long unread = unfinished.stream()
                .filter(target -> target.workload().equals(workload))
                .filter(target -> lastResponses.get(target) != FinalRead.INCOMPLETE)
                .count();
        return unread == 0
                ? Verdict.PASSED
                : Verdict.inconclusive("keys without a final read: " + unread
                        + workload.counts().lastErrorSuffix());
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
