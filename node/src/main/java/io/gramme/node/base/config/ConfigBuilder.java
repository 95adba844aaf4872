package io.gramme.node.base.config;

import io.gramme.node.base.config.GrammeConfig.Auth;
import io.gramme.node.base.config.GrammeConfig.Cluster;
import io.gramme.node.base.config.GrammeConfig.Gossip;
import io.gramme.node.base.config.GrammeConfig.Hints;
import io.gramme.node.base.config.GrammeConfig.Limits;
import io.gramme.node.base.config.GrammeConfig.Listen;
import io.gramme.node.base.config.GrammeConfig.Log;
import io.gramme.node.base.config.GrammeConfig.Node;
import io.gramme.node.base.config.GrammeConfig.Objectives;
import io.gramme.node.base.config.GrammeConfig.Repair;
import io.gramme.node.base.config.GrammeConfig.Replication;
import io.gramme.node.base.config.GrammeConfig.Storage;
import io.gramme.node.base.config.GrammeConfig.Timeouts;
import io.gramme.node.base.config.GrammeConfig.Tls;
import io.gramme.node.base.config.GrammeConfig.Token;
import io.gramme.node.base.config.GrammeConfig.Traces;
import io.gramme.node.base.config.GrammeConfig.Upgrade;
import java.util.List;
import java.util.Optional;

/** Builds the configuration records from validated values. */
final class ConfigBuilder {
    private final Values values;

    ConfigBuilder(Values values) {
        this.values = values;
    }

    GrammeConfig config(Optional<Secret> secret, Optional<Secret> previous, List<Token> tokens) {
        return new GrammeConfig(
                cluster(secret, previous),
                new GrammeConfig.Bootstrap(
                        values.get(Schema.BOOTSTRAP_AUTO), values.get(Schema.CONTACTS), values.get(Schema.MEMBER_FILE)),
                node(),
                listen(),
                tls(),
                replication(),
                new Timeouts(values.get(Schema.REQUEST_TIMEOUT), values.get(Schema.REPLICA_TIMEOUT)),
                storage(),
                new Hints(values.get(Schema.HINTS_MAX_AGE), values.get(Schema.HINTS_MAX_BYTES)),
                repair(),
                new GrammeConfig.Regions(
                        values.get(Schema.REGIONS_MAX_LAG),
                        values.get(Schema.REGIONS_THROTTLE),
                        values.get(Schema.REGIONS_EMULATION)),
                gossip(),
                new Upgrade(values.get(Schema.UPGRADE_AUTO)),
                new Limits(
                        values.get(Schema.MAX_VALUE),
                        values.get(Schema.MAX_CONNECTIONS),
                        values.get(Schema.MAX_INFLIGHT),
                        values.get(Schema.MAX_FEEDS)),
                new Objectives(values.get(Schema.OBJECTIVE_AVAILABILITY), values.get(Schema.OBJECTIVE_LATENCY)),
                new Auth(tokens),
                new Log(values.get(Schema.LOG_LEVEL), values.get(Schema.LOG_FORMAT), values.get(Schema.LOG_FILE)),
                new Traces(
                        values.get(Schema.TRACES_EXPORTER),
                        values.get(Schema.TRACES_ENDPOINT),
                        values.get(Schema.TRACES_HEADERS),
                        values.get(Schema.TRACES_RATIO)));
    }

    private Cluster cluster(Optional<Secret> secret, Optional<Secret> previous) {
        List<Address> seeds = values.get(Schema.SEEDS);
        int expect = values.get(Schema.BOOTSTRAP_EXPECT).orElse(Math.max(1, seeds.size()));
        return new Cluster(values.get(Schema.CLUSTER_NAME), seeds, expect, secret, previous);
    }

    private Node node() {
        return new Node(
                values.get(Schema.NODE_NAME),
                values.get(Schema.REGION),
                values.get(Schema.ZONE),
                values.get(Schema.WEIGHT),
                values.get(Schema.DATA_DIR),
                values.get(Schema.SHARDS),
                values.get(Schema.REPLACE_AFTER));
    }

    Listen listen() {
        return new Listen(
                values.get(Schema.LISTEN_DATA),
                values.get(Schema.LISTEN_ADMIN),
                values.get(Schema.LISTEN_PEER),
                values.get(Schema.ADVERTISE),
                values.get(Schema.INSECURE),
                values.get(Schema.ALLOWED_ORIGINS));
    }

    Tls tls() {
        return new Tls(
                values.get(Schema.TLS_MODE),
                values.get(Schema.TLS_CERT),
                values.get(Schema.TLS_KEY),
                values.get(Schema.TLS_CLIENT_CA));
    }

    private Replication replication() {
        return new Replication(
                values.get(Schema.N),
                values.get(Schema.R),
                values.get(Schema.W),
                values.get(Schema.PR),
                values.get(Schema.PW),
                values.get(Schema.SLOPPY),
                values.get(Schema.PARTITIONS),
                values.get(Schema.HEDGE_READS_FROM));
    }

    static int majority(int replicas) {
        return replicas / 2 + 1;
    }

    private Storage storage() {
        return new Storage(
                values.get(Schema.SYNC),
                values.get(Schema.SYNC_INTERVAL),
                values.get(Schema.SEGMENT_SIZE),
                values.get(Schema.HIGH_WATERMARK),
                values.get(Schema.MAX_HEADROOM),
                values.get(Schema.COMPRESSION));
    }

    private Repair repair() {
        return new Repair(
                values.get(Schema.REPAIR_INTERVAL),
                values.get(Schema.SCRUB_INTERVAL),
                values.get(Schema.PURGE_AFTER),
                values.get(Schema.LEDGER_RETENTION),
                values.get(Schema.CLEANUP_AFTER),
                values.get(Schema.REPAIR_THROTTLE));
    }

    private Gossip gossip() {
        return new Gossip(
                values.get(Schema.GOSSIP_INTERVAL),
                values.get(Schema.PROBE_INTERVAL),
                values.get(Schema.PROBE_TIMEOUT),
                values.get(Schema.SUSPICION_MULTIPLIER));
    }
}
