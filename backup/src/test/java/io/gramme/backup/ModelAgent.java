package io.gramme.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.Agent;
import io.gramme.backup.agent.AgentPorts;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.agent.Home;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** The process of an agent beside a {@link ModelCluster}. Each request and each task takes one step. */
final class ModelAgent implements AgentPorts {
    final Agent agent;
    final List<String> log = new ArrayList<>();
    final List<FeedTarget> opened = new ArrayList<>();
    final List<FeedListener> listeners = new ArrayList<>();
    /** A paused process continues where it was; one that never continues has been killed. */
    boolean paused;

    boolean storeHangs;
    boolean adminUnreachable;
    long clockOffsetMillis;
    int pages;

    private final ModelCluster cluster;
    private final Random random;
    private final List<Runnable> responses = new ArrayList<>();
    private final List<Runnable> tasks = new ArrayList<>();
    private long monotonicMillis;

    ModelAgent(ModelCluster cluster, Repository repository, AgentSettings settings, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.agent = new Agent(this, repository, settings);
    }

    void step(long millis) {
        monotonicMillis += millis;
        runAll(responses);
        if (!storeHangs) {
            runAll(tasks);
        }
        if (!paused) {
            agent.tick();
        }
    }

    private void runAll(List<Runnable> queue) {
        for (int due = queue.size(); due > 0 && !paused; due--) {
            queue.remove(0).run();
        }
    }

    @Override
    public long monotonicMillis() {
        return monotonicMillis;
    }

    @Override
    public long wallMillis() {
        return cluster.millis + clockOffsetMillis;
    }

    @Override
    public String randomId() {
        return HexFormat.of().toHexDigits(random.nextLong());
    }

    @Override
    public void fetchSource(Home newest, Consumer<JsonNode> onResponse, Consumer<String> onFailure) {
        responses.add(
                adminUnreachable ? () -> onFailure.accept("no response") : () -> onResponse.accept(cluster.source()));
    }

    @Override
    public void reportProgress(JsonNode progress) {
        cluster.onProgress(progress);
    }

    @Override
    public void reportDamage(JsonNode verification, Runnable onAccepted) {
        cluster.verifications.add(verification);
        responses.add(onAccepted);
    }

    @Override
    public FeedConnection openFeed(FeedTarget target, FeedListener listener) {
        opened.add(target);
        listeners.add(listener);
        ModelCluster.Feed feed = cluster.new Feed(target);
        return new FeedConnection() {
            @Override
            public void requestPage() {
                responses.add(() -> {
                    pages++;
                    if (feed.isRefused()) {
                        listener.onRefused("the cluster has been restored");
                    } else {
                        listener.onPage(feed.nextPage());
                    }
                });
            }

            @Override
            public void close() {
                // A requested page still arrives, as it may from a real connection's thread.
            }
        };
    }

    @Override
    public <T> void run(StoreTask<T> task, Consumer<T> onDone, Consumer<IOException> onFailure) {
        tasks.add(() -> {
            try {
                T result = task.run();
                responses.add(() -> onDone.accept(result));
            } catch (IOException e) {
                responses.add(() -> onFailure.accept(e));
            }
        });
    }

    @Override
    public void log(String message) {
        log.add(message);
    }
}
