package io.gramme.chaos.system.storm;

import io.gramme.chaos.system.storm.Mix.Group;
import java.util.concurrent.TimeUnit;

/**
 * A crowd of {@link HonestClient}s.
 *
 * @param rounds the number of requests per client, without retries and further pages
 * @param rows the number of operations in a batch
 * @param query parameters for each request
 * @param spreadSeconds the time over which the clients arrive
 * @param patience how many refusals in a row a request may get
 */
record Transfers(Group group, int rounds, int rows, String query, int spreadSeconds, int patience) implements Crowd {
    Transfers(Group group, int rounds, String query) {
        this(group, rounds, 1, query, 0, Integer.MAX_VALUE);
    }

    Transfers withRows(int count) {
        return new Transfers(group, rounds, count, query, spreadSeconds, patience);
    }

    Transfers spreadOver(int seconds) {
        return new Transfers(group, rounds, rows, query, seconds, patience);
    }

    Transfers withPatience(int refusals) {
        return new Transfers(group, rounds, rows, query, spreadSeconds, refusals);
    }

    @Override
    public int clients() {
        return group.clients();
    }

    @Override
    public void run(Trial trial, int client) throws InterruptedException {
        Thread.sleep(TimeUnit.SECONDS.toMillis(spreadSeconds) * (client + 1) / clients());
        new HonestClient(trial, this, client).run();
    }

    @Override
    public String toString() {
        return group + ", " + rounds + " rounds" + (group.route().isBatch() ? " of " + rows + " rows" : "");
    }
}
