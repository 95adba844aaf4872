package io.gramme.bench.scale;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Cassandra with its default commit log, and its Java driver with and without speculative execution. */
final class CassandraTailStore implements TailStore {
    private final ExternalCluster cluster;
    private final TailClient.Factory factory;
    private final List<TailClient> clients = new ArrayList<>();

    CassandraTailStore(Map<String, String> environment)
            throws IOException, InterruptedException, ReflectiveOperationException {
        this.cluster = ExternalCluster.startCassandra("periodic", "1g", environment);
        this.factory = cluster.connect(TailClient.class, TailClient.Factory.class, "CassandraTailClients");
    }

    private TailClient connect(boolean speculates) {
        TailClient client = factory.connect(speculates);
        clients.add(client);
        return client;
    }

    @Override
    public TailClient client() {
        return connect(false);
    }

    @Override
    public Map<String, TailLoad> startLoads(TailLoad.Keys keys, int rate) {
        int share = Math.max(1, rate / 2);
        Map<String, TailLoad> loads = new LinkedHashMap<>();
        loads.put("Cassandra", new PacedLoad(connect(false), keys, share, new Latencies()));
        loads.put("Cassandra, speculative", new PacedLoad(connect(true), keys, share, new Latencies()));
        return loads;
    }

    @Override
    public long victimPid() {
        return cluster.pids().get(2);
    }

    @Override
    public void killVictim() throws IOException, InterruptedException {
        cluster.kill(3);
        cluster.runOnDirectory("start-replacement");
    }

    @Override
    public void replaceVictim() throws IOException, InterruptedException {
        cluster.runOnDirectory("await-replacement");
    }

    @Override
    public void close() {
        clients.forEach(TailClient::close);
        cluster.close();
    }
}
