package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.agent.Agent;
import io.gramme.backup.agent.AgentPorts;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.agent.Home;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.cli.command.CliVersion;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.ProgressBar;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs an {@link Agent} on the calling thread, and its requests on others. Each request queues one callback, which
 * bounds the queue. An unexpected error on any thread ends the agent, because that request's callback would never come.
 */
final class AgentShell implements AgentPorts {
    /** About one line a minute during a copy. */
    private static final int REPORTS_PER_LINE = 6;

    private static final long TICK_MILLIS = 100;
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
    private @Nullable String keyProblem;
    private String reportFailure = "";
    private long pacedReports;
    private long keyCheckMillis;

    AgentShell(ClusterLink link, Consumer<String> log) {
        this.link = link;
        this.log = log;
    }

    /** Makes {@link #runAgent} commit its buffered pages and return, within ten seconds. Thread-safe. */
    void requestStop() {
        stopRequested = true;
    }

    /**
     * Returns after {@link #requestStop} or an interrupt.
     *
     * @throws CommandFailure if the last commit does not finish in time
     */
    void runAgent(Repository repository, AgentSettings settings, Path keyFile) throws InterruptedException {
        Agent agent = new Agent(this, repository, settings);
        keyCheckMillis = monotonicMillis();
        try {
            while (!stopRequested) {
                if (monotonicMillis() >= keyCheckMillis) {
                    checkKey(agent, repository, keyFile, settings.commitMillis() / 2);
                }
                tick(agent);
            }
            agent.stop();
            long deadlineMillis = monotonicMillis() + settings.commitMillis() * 7 / 10;
            while (!agent.hasStopped() && monotonicMillis() < deadlineMillis) {
                tick(agent);
            }
            String unsaved = agent.abandon();
            reports.shutdown();
            reports.awaitTermination(LAST_REPORT_MILLIS, TimeUnit.MILLISECONDS);
            if (unsaved != null) {
                throw new CommandFailure(ExitCodes.ERROR, unsaved, "run an agent again, which continues from there");
            }
            log("Stopped.");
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

    /** A failure of the store decides nothing about the key file, unlike a refusal. */
    private void checkKey(Agent agent, Repository repository, Path keyFile, long intervalMillis) {
        keyCheckMillis = Long.MAX_VALUE;
        String previous = keyInUse;
        StoreTask<String> task = () -> {
            BackupKey key = KeyFile.read(keyFile);
            if (!key.format().equals(previous)) {
                repository.useKey(key);
            }
            return key.format();
        };
        BiConsumer<String, @Nullable String> onChecked = (key, problem) -> {
            if (!keyInUse.isEmpty() && !key.equals(keyInUse)) {
                log("Switched to the rotated key.");
            }
            if (!Objects.equals(problem, keyProblem)) {
                log(problem == null ? "The key file opens the backup again." : "Keeping the previous key: " + problem);
                agent.onKeyFileChecked(problem);
            }
            keyInUse = key;
            keyProblem = problem;
            keyCheckMillis = monotonicMillis() + intervalMillis;
        };
        run(
                task,
                key -> onChecked.accept(key, null),
                failure -> onChecked.accept(
                        previous, failure instanceof BackupException ? failure.getMessage() : keyProblem));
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
        ObjectNode withRelease = progress.deepCopy();
        report(BackupRoutes.PROGRESS, withRelease.put("release", CliVersion.version()), status -> {
            String pace = ProgressBar.formatPace(status);
            if (!pace.isEmpty() && ++pacedReports % REPORTS_PER_LINE == 1) {
                log("The copy is " + pace);
            }
        });
    }

    @Override
    public void reportDamage(JsonNode verification, Runnable onAccepted) {
        report(BackupRoutes.VERIFICATION, verification, status -> onAccepted.run());
    }

    private void report(String route, JsonNode report, Consumer<JsonNode> onAccepted) {
        reports.execute(() -> {
            String failure = "";
            try {
                JsonNode status = link.report(route, report);
                callbacks.add(() -> onAccepted.accept(status));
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
