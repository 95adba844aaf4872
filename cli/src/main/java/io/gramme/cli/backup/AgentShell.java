package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.Agent;
import io.gramme.backup.agent.AgentPorts;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.agent.Home;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.cli.command.CommandFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@link Agent} on the calling thread, and its requests on others. Each request queues one callback, which
 * bounds the queue. An unexpected error on any thread ends the agent, because that request's callback would never come.
 */
final class AgentShell implements AgentPorts {
    private static final long TICK_MILLIS = 100;
    private static final long KEY_CHECK_MILLIS = 5_000;
    private static final long LAST_COMMIT_MILLIS = 7_000;
    private static final long LAST_REPORT_MILLIS = 2_000;
    private static final int STORE_THREADS = 4;
    private static final int MAX_QUEUED_REPORTS = 4;

    private final ClusterLink link;
    private final Consumer<String> log;
    private final SecureRandom random = new SecureRandom();
    private final BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    private final ExecutorService polls = Executors.newSingleThreadExecutor(this::newThread);
    private final ExecutorService storeTasks = Executors.newFixedThreadPool(STORE_THREADS, this::newThread);

    /** One thread keeps the reports in order, and a newer report supersedes an older one. */
    private final ExecutorService reports = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED_REPORTS),
            this::newThread,
            new ThreadPoolExecutor.DiscardOldestPolicy());

    private final List<FeedReader> feeds = new ArrayList<>();
    private volatile boolean stopRequested;
    private volatile @Nullable Throwable crash;
    private String keyInUse = "";
    private String keyFailure = "";
    private String reportFailure = "";
    private long keyCheckMillis;

    AgentShell(ClusterLink link, Consumer<String> log) {
        this.link = link;
        this.log = log;
    }

    /** Makes {@link #runAgent} commit its buffered pages and return, within ten seconds. Thread-safe. */
    void requestStop() {
        stopRequested = true;
    }

    /** Returns after {@link #requestStop} or an interrupt. */
    void runAgent(Repository repository, AgentSettings settings, Path keyFile) throws InterruptedException {
        Agent agent = new Agent(this, repository, settings);
        keyCheckMillis = monotonicMillis();
        try {
            while (!stopRequested) {
                checkKey(repository, keyFile);
                tick(agent);
            }
            agent.stop();
            long deadlineMillis = monotonicMillis() + LAST_COMMIT_MILLIS;
            while (!agent.hasStopped() && monotonicMillis() < deadlineMillis) {
                tick(agent);
            }
            reports.shutdown();
            reports.awaitTermination(LAST_REPORT_MILLIS, TimeUnit.MILLISECONDS);
            log(
                    agent.hasStopped()
                            ? "Stopped."
                            : "Stopped before the last commit; the next agent repeats its changes.");
        } finally {
            feeds.forEach(FeedReader::close);
            List.of(polls, storeTasks, reports).forEach(ExecutorService::shutdownNow);
        }
    }

    private void tick(Agent agent) {
        agent.tick();
        long endMillis = monotonicMillis() + TICK_MILLIS;
        for (long leftMillis = TICK_MILLIS; leftMillis > 0; leftMillis = endMillis - monotonicMillis()) {
            try {
                Runnable callback = callbacks.poll(leftMillis, TimeUnit.MILLISECONDS);
                if (callback != null) {
                    callback.run();
                }
            } catch (InterruptedException e) {
                requestStop();
            }
        }
        Throwable unexpected = crash;
        if (unexpected != null) {
            throw new IllegalStateException("the backup agent has failed: " + unexpected, unexpected);
        }
    }

    private void checkKey(Repository repository, Path keyFile) {
        if (monotonicMillis() < keyCheckMillis) {
            return;
        }
        keyCheckMillis = Long.MAX_VALUE;
        String previous = keyInUse;
        StoreTask<String> task = () -> {
            BackupKey key = KeyFile.read(keyFile);
            if (!key.format().equals(previous)) {
                repository.useKey(key);
            }
            return key.format();
        };
        run(task, key -> onKeyChecked(key, ""), failure -> onKeyChecked(previous, "" + failure.getMessage()));
    }

    private void onKeyChecked(String key, String failure) {
        if (!keyInUse.isEmpty() && !key.equals(keyInUse)) {
            log("Switched to the rotated key.");
        } else if (!failure.isEmpty() && !failure.equals(keyFailure)) {
            log("Keeping the previous key: " + failure);
        }
        keyInUse = key;
        keyFailure = failure;
        keyCheckMillis = monotonicMillis() + KEY_CHECK_MILLIS;
    }

    private Thread newThread(Runnable task) {
        Thread thread = new Thread(task, "backup-agent");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, error) -> crash = error);
        return thread;
    }

    @Override
    public long monotonicMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public String randomId() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    @Override
    public void fetchSource(Home newest, Consumer<JsonNode> onResponse, Consumer<String> onFailure) {
        link.note(newest);
        polls.execute(() -> {
            try {
                JsonNode source = link.fetchSource();
                callbacks.add(() -> onResponse.accept(source));
            } catch (CommandFailure failure) {
                callbacks.add(() -> onFailure.accept(ClusterLink.describe(failure)));
            }
        });
    }

    @Override
    public void reportProgress(JsonNode progress) {
        report(BackupRoutes.PROGRESS, progress, () -> {});
    }

    @Override
    public void reportDamage(JsonNode verification, Runnable onAccepted) {
        report(BackupRoutes.VERIFICATION, verification, onAccepted);
    }

    private void report(String route, JsonNode report, Runnable onAccepted) {
        reports.execute(() -> {
            String failure = "";
            try {
                link.report(route, report);
                callbacks.add(onAccepted);
            } catch (CommandFailure e) {
                failure = ClusterLink.describe(e);
                if (!failure.equals(reportFailure)) {
                    log("Cannot report to the cluster: " + failure);
                }
            }
            reportFailure = failure;
        });
    }

    @Override
    public FeedConnection openFeed(FeedTarget target, FeedListener listener) {
        FeedReader feed = new FeedReader(link, target, listener, callbacks::add);
        feeds.removeIf(FeedReader::isClosed);
        feeds.add(feed);
        newThread(feed).start();
        return feed;
    }

    @Override
    public <T> void run(StoreTask<T> task, Consumer<T> onDone, Consumer<IOException> onFailure) {
        storeTasks.execute(() -> {
            try {
                T result = task.run();
                callbacks.add(() -> onDone.accept(result));
            } catch (IOException failure) {
                callbacks.add(() -> onFailure.accept(failure));
            }
        });
    }

    @Override
    public void log(String message) {
        log.accept(message);
    }
}
