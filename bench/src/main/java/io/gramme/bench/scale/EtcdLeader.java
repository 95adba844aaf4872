package io.gramme.bench.scale;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** The member of etcd that is its leader, according to its metrics. */
record EtcdLeader(OtherStore etcd, int member, String tools) implements Failover.Victim {
    static EtcdLeader find(OtherStore etcd, String tools) throws IOException {
        for (int member = 1; member <= 3; member++) {
            URI metrics = URI.create("http://127.0.0.1:" + (etcd.port + member - 1) + "/metrics");
            try (InputStream body = metrics.toURL().openStream()) {
                if (new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("\netcd_server_is_leader 1\n")) {
                    return new EtcdLeader(etcd, member, tools);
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
        etcd.script("restart", Integer.toString(member), tools);
    }
}
