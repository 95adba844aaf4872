package io.gramme.node.base.config;

import io.gramme.node.base.config.GrammeConfig.Sync;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.node.base.config.GrammeConfig.TraceExporter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Validation rules that involve several settings. A rule is skipped if one of its settings is itself invalid. */
final class CrossChecks {
    /** A node whose name is taken joins with a suffix of five characters, and gossip carries at most 63. */
    private static final int MAX_REPLACEABLE_NAME_LENGTH = 58;

    /** Gossip carries the region and the zone in one text of at most 63 characters, with a separator. */
    private static final int MAX_REGION_AND_ZONE_LENGTH = 62;

    private static final Duration MIN_REPLACE_AFTER = Duration.ofMinutes(10);

    private final Values values;
    private final boolean hasTokens;
    private final List<String> warnings = new ArrayList<>();

    /** @param hasTokens whether at least one access token is configured */
    CrossChecks(Values values, boolean hasTokens) {
        this.values = values;
        this.hasTokens = hasTokens;
    }

    /** Runs every rule and returns the warnings. */
    List<String> run() {
        checkQuorums();
        checkDurability();
        checkTimeouts();
        checkBootstrap();
        checkPorts();
        checkIdentity();
        checkLocation();
        checkTls();
        checkExposure();
        checkTraces();
        checkEmulation();
        checkReplacementDelay();
        checkObsoleteSettings();
        return List.copyOf(warnings);
    }

    private void checkTraces() {
        if (values.isValid(Schema.TRACES_EXPORTER)
                && values.get(Schema.TRACES_EXPORTER) == TraceExporter.NONE
                && !values.isSet(Schema.TRACES_EXPORTER)
                && (values.isSet(Schema.TRACES_ENDPOINT)
                        || values.isSet(Schema.TRACES_HEADERS)
                        || values.isSet(Schema.TRACES_RATIO))) {
            warnings.add("traces.exporter is not set, so nothing is traced; set it to otlp or zipkin");
        }
    }

    private void checkEmulation() {
        if (values.isValid(Schema.REGIONS_EMULATION)
                && values.get(Schema.REGIONS_EMULATION).isPresent()
                && values.isValid(Schema.LISTEN_PEER)
                && !values.get(Schema.LISTEN_PEER).isLoopback()) {
            values.reject(
                    Schema.REGIONS_EMULATION,
                    "is only for a cluster on one machine; remove it, or set listen.peer to a loopback address");
        }
    }

    /** A short delay would replace a machine during its reboot, so it is only for trials on one machine. */
    private void checkReplacementDelay() {
        if (values.isValid(Schema.REPLACE_AFTER, Schema.LISTEN_PEER)
                && values.get(Schema.REPLACE_AFTER).orElse(MIN_REPLACE_AFTER).compareTo(MIN_REPLACE_AFTER) < 0
                && !values.get(Schema.LISTEN_PEER).isLoopback()) {
            values.reject(Schema.REPLACE_AFTER, "must be at least 10m, unless listen.peer is a loopback address");
        }
    }

    private void checkObsoleteSettings() {
        new TreeMap<>(Schema.OBSOLETE).forEach((key, reason) -> {
            if (values.isSet(key)) {
                warnings.add(key + " no longer has any effect and can be removed: " + reason);
            }
        });
    }

    private void checkQuorums() {
        if (!values.isValid(Schema.N)) {
            return;
        }
        int n = values.get(Schema.N);
        checkQuorum(Schema.R, values.get(Schema.R).orElse(1));
        checkQuorum(Schema.W, values.get(Schema.W).orElse(1));
        checkQuorum(Schema.PR, values.get(Schema.PR));
        checkQuorum(Schema.PW, values.get(Schema.PW));
        boolean hasExplicitQuorum =
                values.get(Schema.R).isPresent() || values.get(Schema.W).isPresent();
        int majority = ConfigBuilder.majority(n);
        if (hasExplicitQuorum
                && values.get(Schema.R).orElse(majority) + values.get(Schema.W).orElse(majority) <= n) {
            warnings.add("replication.r + replication.w is not above replication.n:"
                    + " a read may miss the newest acknowledged write");
        }
    }

    private void checkQuorum(Setting<?> setting, int replicas) {
        if (values.isValid(setting) && replicas > values.get(Schema.N)) {
            values.reject(setting, "must be at most replication.n, which is " + values.get(Schema.N));
        }
    }

    private void checkDurability() {
        if (values.get(Schema.SYNC) == Sync.INTERVAL) {
            warnings.add("storage.sync is interval: a crash of a node may lose writes it acknowledged in the last "
                    + values.get(Schema.SYNC_INTERVAL).toMillis() + " ms");
        }
    }

    private void checkTimeouts() {
        if (values.isValid(Schema.REQUEST_TIMEOUT, Schema.REPLICA_TIMEOUT)
                && values.get(Schema.REPLICA_TIMEOUT).compareTo(values.get(Schema.REQUEST_TIMEOUT)) >= 0) {
            values.reject(
                    Schema.REPLICA_TIMEOUT,
                    "must be shorter than timeouts.request, which is "
                            + values.get(Schema.REQUEST_TIMEOUT).toMillis() + "ms");
        }
        if (values.isValid(Schema.PROBE_INTERVAL, Schema.PROBE_TIMEOUT)
                && values.get(Schema.PROBE_TIMEOUT).compareTo(values.get(Schema.PROBE_INTERVAL)) >= 0) {
            values.reject(
                    Schema.PROBE_TIMEOUT,
                    "must be shorter than gossip.probeInterval, which is "
                            + values.get(Schema.PROBE_INTERVAL).toMillis() + "ms");
        }
    }

    /** Bootstrap needs a majority of one seed list. A seed that bootstraps alone could create a second cluster. */
    private void checkBootstrap() {
        if (!values.isValid(Schema.SEEDS, Schema.BOOTSTRAP_EXPECT)) {
            return;
        }
        int seeds = Math.max(1, values.get(Schema.SEEDS).size());
        int expect = values.get(Schema.BOOTSTRAP_EXPECT).orElse(seeds);
        if (expect > seeds) {
            values.reject(Schema.BOOTSTRAP_EXPECT, "must be at most the number of cluster.seeds, which is " + seeds);
        } else if (expect == 1 && seeds > 1) {
            values.reject(Schema.BOOTSTRAP_EXPECT, "may be 1 only when there is no other seed; there are " + seeds);
        }
        if (values.get(Schema.SEEDS).stream().anyMatch(seed -> seed.port() == 0 || seed.isWildcard())) {
            values.reject(Schema.SEEDS, "must name hosts and ports that can be reached");
        }
    }

    private void checkPorts() {
        List<Setting<Address>> listeners = List.of(Schema.LISTEN_DATA, Schema.LISTEN_ADMIN, Schema.LISTEN_PEER);
        for (int i = 0; i < listeners.size(); i++) {
            for (Setting<Address> other : listeners.subList(0, i)) {
                Address address = values.get(listeners.get(i));
                boolean samePort = address.port() != 0
                        && address.port() == values.get(other).port();
                boolean sameHost = address.hasSameHost(values.get(other))
                        || address.isWildcard()
                        || values.get(other).isWildcard();
                if (samePort && sameHost && values.isValid(listeners.get(i), other)) {
                    values.reject(listeners.get(i), "is the same port as " + other.key());
                }
            }
        }
        if (values.isValid(Schema.LISTEN_PEER, Schema.ADVERTISE)
                && values.get(Schema.LISTEN_PEER).isWildcard()
                && values.get(Schema.ADVERTISE).isEmpty()) {
            values.reject(
                    Schema.LISTEN_PEER,
                    "binds all addresses, so listen.advertise must be set to a host that others can reach");
        }
    }

    private void checkIdentity() {
        values.get(Schema.ADVERTISE)
                .filter(host -> new Address(host, 0).isWildcard())
                .ifPresent(host -> warnings.add("listen.advertise is " + host
                        + ", which other machines cannot connect to; set it to this machine's name or address"));
        if (values.get(Schema.NODE_NAME).length() > MAX_REPLACEABLE_NAME_LENGTH) {
            warnings.add("node.name has more than " + MAX_REPLACEABLE_NAME_LENGTH + " characters, so the node cannot"
                    + " rejoin under that name with an empty disk; choose a shorter name");
        }
    }

    private void checkLocation() {
        String region = values.get(Schema.REGION);
        int maxZoneLength = MAX_REGION_AND_ZONE_LENGTH - region.length();
        if (values.isValid(Schema.REGION, Schema.ZONE)
                && !region.isEmpty()
                && values.get(Schema.ZONE).length() > maxZoneLength) {
            values.reject(
                    Schema.ZONE, "must have at most " + maxZoneLength + " characters if node.region is " + region);
        }
    }

    private void checkTls() {
        for (Setting<?> setting : List.of(Schema.TLS_KEY, Schema.TLS_CLIENT_CA)) {
            if (values.isSet(setting) && !values.isSet(Schema.TLS_CERT)) {
                values.reject(setting, "is set without tls.cert, this node's certificate");
            }
        }
        if (!values.isValid(Schema.TLS_MODE)
                || values.get(Schema.TLS_MODE) != TlsMode.OPTIONAL
                || !values.isSet(Schema.TLS_CERT)) {
            return;
        }
        warnings.add(
                "tls.mode is optional, so plain HTTP is also accepted; set it to on once every client uses https://");
        if (values.isSet(Schema.TLS_CLIENT_CA)) {
            warnings.add("tls.clientCa is set, so plain HTTP requests are still rejected:"
                    + " they have no client certificate");
        }
    }

    /** A listener that other machines can reach needs authentication and encryption, or an explicit opt-out. */
    private void checkExposure() {
        if (values.isValid(Schema.INSECURE, Schema.TLS_MODE, Schema.TLS_CERT, Schema.TLS_CLIENT_CA)) {
            checkListener(Schema.LISTEN_DATA, missingClientProtection());
            checkListener(Schema.LISTEN_ADMIN, missingClientProtection());
        }
        if (values.isValid(Schema.INSECURE, Schema.SECRET, Schema.SECRET_FILE)) {
            checkListener(Schema.LISTEN_PEER, missingPeerProtection());
        }
        if (values.get(Schema.ALLOWED_ORIGINS).contains("*")) {
            warnings.add(
                    "listen.allowedOrigins is *: any web page opened in a browser that can reach this node can use it"
                            + " (with auth.tokens, only a page that has a token)");
        }
    }

    /** The protection that an exposed listener lacks, and the consequence. */
    private record MissingProtection(String protection, String consequence) {}

    private Optional<MissingProtection> missingClientProtection() {
        boolean tlsOff = values.get(Schema.TLS_MODE) == TlsMode.OFF;
        boolean hasTls = !tlsOff && values.isSet(Schema.TLS_CERT);
        boolean authenticated = hasTokens || (hasTls && values.isSet(Schema.TLS_CLIENT_CA));
        if (!hasTls && !tlsOff) {
            return Optional.of(new MissingProtection(
                    "TLS (tls.cert, tls.key)" + (authenticated ? "" : " and auth.tokens")
                            + "; gramme init creates certificates and a token."
                            + " Behind a mesh or proxy that encrypts, set tls: off",
                    "without TLS" + (authenticated ? "" : " and tokens")));
        }
        return authenticated
                ? Optional.empty()
                : Optional.of(new MissingProtection(
                        "auth.tokens" + (tlsOff ? "" : ", or client certificates (tls.clientCa)")
                                + "; gramme init creates a token",
                        "without tokens: every client has full access"));
    }

    private Optional<MissingProtection> missingPeerProtection() {
        return values.isSet(Schema.SECRET) || values.isSet(Schema.SECRET_FILE)
                ? Optional.empty()
                : Optional.of(new MissingProtection(
                        "cluster.secret, the same on all nodes; gramme init creates one",
                        "without cluster.secret: any host that can reach it can join the cluster"));
    }

    private void checkListener(Setting<Address> listener, Optional<MissingProtection> missing) {
        if (missing.isEmpty()
                || !values.isValid(listener)
                || values.get(listener).isLoopback()) {
            return;
        }
        if (values.get(Schema.INSECURE)) {
            warnings.add(listener.key() + " can be reached from other machines " + missing.get().consequence
                    + " (listen.insecure)");
        } else {
            values.reject(
                    listener,
                    "can be reached from other machines, which requires " + missing.get().protection
                            + ". On a trusted network, --insecure waives this requirement");
        }
    }
}
