package io.gramme.chaos.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.Agent;
import io.gramme.backup.agent.AgentPorts;
import io.gramme.backup.agent.Home;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.api.http.admin.BackupDocuments;
import io.gramme.node.app.BackupWiring;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/** The process of one agent. Its clock is correct, and it reaches every running node. */
final class AgentProcess implements AgentPorts {
    private static final int TICK_MILLIS = 200;
    private static final int REQUEST_TIMEOUT_MILLIS = 3_000;
    private static final int STORE_TIMEOUT_MILLIS = 20_000;
    private static final int MAX_LOG_LINES = 8;

    private final SimBackup backup;
    private final Randomness random;
    private final Agent agent;
    private final List<AgentFeed> feeds = new ArrayList<>();
    private final Deque<String> log = new ArrayDeque<>();
    private final int firstNode;
    private long pausedUntilMillis;
    private boolean killed;

    AgentProcess(SimBackup backup, Randomness random) {
        this.backup = backup;
        this.random = random;
        this.firstNode = random.nextInt(100);
        this.agent = new Agent(this, backup.repository, backup.settings);
        respond(this::tick);
    }

    private void tick() {
        agent.tick();
        feeds.removeIf(AgentFeed::checkClosed);
        if (agent.hasStopped()) {
            kill();
        }
        after(TICK_MILLIS, this::tick);
    }

    /** Whether the agent reads the feed, instead of waiting for its turn. */
    boolean isActive() {
        return !feeds.isEmpty();
    }

    boolean isKilled() {
        return killed;
    }

    /** Lets the agent commit and exit, as on SIGTERM. */
    void stop() {
        respond(agent::stop);
    }

    /** The store may still execute the tasks that are in flight. */
    void kill() {
        killed = true;
        feeds.forEach(AgentFeed::close);
        feeds.clear();
    }

    void pauseFor(long millis) {
        pausedUntilMillis = monotonicMillis() + millis;
    }

    /** Runs a callback on the agent's thread, after a short latency. */
    void respond(Runnable callback) {
        after(1 + random.nextInt(5), callback);
    }

    private void after(long millis, Runnable callback) {
        backup.after(millis, () -> {
            if (!killed && monotonicMillis() < pausedUntilMillis) {
                after(TICK_MILLIS, callback);
            } else if (!killed) {
                callback.run();
            }
        });
    }

    @Override
    public long monotonicMillis() {
        return backup.nowMillis();
    }

    @Override
    public long wallMillis() {
        return SimClock.START_MILLIS + monotonicMillis();
    }

    @Override
    public String randomId() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    @Override
    public void fetchSource(Home newest, Consumer<JsonNode> onResponse, Consumer<String> onFailure) {
        boolean[] ended = {false};
        Consumer<Runnable> end = callback -> {
            if (!ended[0]) {
                ended[0] = true;
                respond(callback);
            }
        };
        Consumer<String> fail = reason -> end.accept(() -> onFailure.accept(reason));
        boolean sent = send(
                FeatureLevel.BACKUPS,
                documents -> documents.sourceRefusal().ifPresentOrElse(fail, () -> {
                    JsonNode source = documents.source();
                    backup.tap.onSource(source.path("time").asLong() + backup.settings.sourceLifetimeMillis());
                    end.accept(() -> onResponse.accept(source));
                }));
        backup.after(sent ? REQUEST_TIMEOUT_MILLIS : 0, () -> fail.accept("no response"));
    }

    @Override
    public void reportProgress(JsonNode progress) {
        backup.tap.onProgress(progress);
        int level = progress.has("standbyFor") ? FeatureLevel.BACKUP_AGENTS : FeatureLevel.BACKUPS;
        send(level, documents -> documents.reportProgress(progress, Deadline.NONE, replication -> {}));
    }

    @Override
    public void reportDamage(JsonNode verification, Runnable onAccepted) {
        backup.tap.onProblem("an agent reports damage, but the store has none: " + verification + "; " + log);
    }

    /** Sends an admin request to a random node. Returns {@code false} if it is refused at once. */
    private boolean send(int featureLevel, Consumer<BackupDocuments> request) {
        List<RunningNode> nodes = backup.cluster.running();
        RunningNode node = nodes.isEmpty() ? null : nodes.get(random.nextInt(nodes.size()));
        Ring ring = node == null ? null : node.ring();
        if (node == null || ring == null || !ring.level().allows(featureLevel)) {
            return false;
        }
        node.loops().get(0).execute(() -> request.accept(BackupWiring.documents(node.node())));
        return true;
    }

    /** Tries the nodes in turn that are in the home region according to their own rings, which may be outdated. */
    @Override
    public FeedConnection openFeed(FeedTarget target, FeedListener listener) {
        List<RunningNode> nodes =
                backup.cluster.running().stream().filter(AgentProcess::isHome).toList();
        int choice = firstNode + target.part() + target.attempt();
        AgentFeed feed = new AgentFeed(this, backup, listener);
        feeds.add(feed);
        feed.open(nodes.isEmpty() ? null : nodes.get(choice % nodes.size()), target);
        if (target.attempt() == 1 && target.cursor() != null) {
            backup.coverage.accept(CoverageEvent.BACKUP_TAKEN_OVER);
        }
        return feed;
    }

    private static boolean isHome(RunningNode node) {
        Ring ring = node.ring();
        return ring != null && ring.isHome();
    }

    @Override
    public <T> void run(StoreTask<T> task, Consumer<T> onDone, Consumer<IOException> onFailure) {
        long deadlineMillis = monotonicMillis() + STORE_TIMEOUT_MILLIS;
        int latencyMillis = 1 + random.nextInt(random.nextInt(8) == 0 ? 1_000 : 30);
        backup.after(latencyMillis, () -> execute(task, deadlineMillis, onDone, onFailure));
    }

    private <T> void execute(
            StoreTask<T> task, long deadlineMillis, Consumer<T> onDone, Consumer<IOException> onFailure) {
        if (!backup.store.hangs()) {
            try {
                T result = task.run();
                respond(() -> onDone.accept(result));
            } catch (IOException e) {
                respond(() -> onFailure.accept(e));
            }
        } else if (monotonicMillis() < deadlineMillis) {
            backup.coverage.accept(CoverageEvent.BACKUP_STORE_HUNG);
            backup.after(TICK_MILLIS, () -> execute(task, deadlineMillis, onDone, onFailure));
        } else {
            respond(() -> onFailure.accept(new IOException("the store did not respond")));
        }
    }

    @Override
    public void log(String message) {
        backup.cluster.simulation().trace().record("agent", message, firstNode);
        log.add(monotonicMillis() + " ms: " + message);
        if (log.size() > MAX_LOG_LINES) {
            log.remove();
        }
    }

    /** The last lines of the log. */
    @Override
    public String toString() {
        return log.toString();
    }
}
