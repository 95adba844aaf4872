package io.gramme.chaos.system.storm;

import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.chaos.system.storm.Mix.Style;
import java.io.IOException;

/**
 * Connections that each pipeline a put behind a watch, and stay open until the load ends a moment later. The node may
 * close any of them, but must go on serving others.
 */
record Leavers(int connections, int valueBytes) implements Crowd {
    private static final int WATCH_SECONDS = 60;
    private static final int STAY_MILLIS = 2_000;

    @Override
    public int clients() {
        return 1;
    }

    @Override
    public void run(Trial trial, int client) throws InterruptedException {
        Group group = new Group(connections, Mix.PUT, valueBytes, Style.PLAIN, 1);
        String etag = trial.etagOf("/v1/kv/values/watched");
        for (int i = 0; i < connections && !Thread.currentThread().isInterrupted(); i++) {
            try {
                Connection connection = trial.connect(trial.newSocket(), group, i);
                connection.send(Workload.watch(etag, WATCH_SECONDS));
                connection.send(trial.workload.next(group, 0, 0, etag).withParameter("timeout=60s"));
                connection.flush();
            } catch (IOException closed) {
                trial.refusals.increment();
            }
        }
        Thread.sleep(STAY_MILLIS);
    }
}
