package io.gramme.bench.scale;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** The member of etcd that is its leader, according to its metrics. */
record EtcdLeader(ExternalCluster etcd, int member, String toolsDirectory) implements FailoverTimer.Victim {
    static EtcdLeader find(ExternalCluster etcd, String toolsDirectory) throws IOException {
        for (int member = 1; member <= 3; member++) {
            URI metrics = URI.create("http://127.0.0.1:" + (etcd.port + member - 1) + "/metrics");
            try (InputStream body = metrics.toURL().openStream()) {
                if (new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("\netcd_server_is_leader 1\n")) {
                    return new EtcdLeader(etcd, member, toolsDirectory);
                }
            }
        }
        throw new IllegalStateException("no member of etcd reports that it is the leader");
    }

    @Override
    public void kill() {
        etcd.kill(member);
    }

    @Override
    public void restart() throws IOException, InterruptedException {
        etcd.runScript("restart", Integer.toString(member), toolsDirectory);
    }
}
