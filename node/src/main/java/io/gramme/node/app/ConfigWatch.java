package io.gramme.node.app;

import io.gramme.node.base.config.ConfigError;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.config.GrammeConfig.Token;
import io.gramme.node.base.runtime.nio.ThreadExecutor;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.NodeWarning;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports configured values that are not in effect: those that have changed since the node started, and a zone or weight
 * that differs from the ring's, which only a plan changes. Confined to the control loop, except for {@link #start}.
 */
final class ConfigWatch {
    /** Shorter than a drain, after which a rolling restart reads the result. */
    private static final long POLL_MILLIS = 2_000;

    private static final String ZONE = "node.zone";
    private static final String WEIGHT = "node.weight";

    private final Loaded started;
    private List<Token> tokensInUse;
    /** The latest configuration that is known to start. Confined to the reading thread. */
    private Loaded startable;

    /** The certificate of {@link #startable}, whose file can change without an edit. Confined likewise. */
    private String startableCertificate = "";

    private volatile boolean isMember;

    ConfigWatch(Loaded started) {
        this.started = started;
        this.startable = started;
        this.tokensInUse = started.config().auth().tokens();
    }

    /** Reads the configuration periodically, on a thread of its own, because a slow disk or name lookup would block it. */
    void start(NodeProcess.Running running, Supplier<ConfigResult> loader) {
        poll(
                running,
                loader,
                new ThreadExecutor(
                        "config", 1, failure -> FatalStop.halt("the configuration could not be read", failure)));
    }

    private void poll(NodeProcess.Running running, Supplier<ConfigResult> loader, ThreadExecutor reader) {
        reader.execute(() -> {
            ConfigResult current = read(loader);
            running.node().control().execute(() -> check(running.node(), current));
            running.schedule(POLL_MILLIS, () -> poll(running, loader, reader));
        });
    }

    private ConfigResult read(Supplier<ConfigResult> loader) {
        try {
            return withStartChecks(loader.get());
        } catch (RuntimeException e) {
            // No edit of a file may stop the running node. The message could quote a secret.
            return rejection(List.of("it cannot be parsed (" + e.getClass().getSimpleName() + ")"));
        }
    }

    private static Rejected rejection(List<String> problems) {
        return new Rejected(problems.stream()
                .map(problem -> new ConfigError("configuration", "", "", problem))
                .toList());
    }

    /** The changes that are valid by themselves, but would part a member from its data. */
    private List<String> conflictsWithData(GrammeConfig changed) {
        List<String> conflicts = new ArrayList<>();
        int partitions = started.config().replication().partitions();
        if (changed.replication().partitions() != partitions) {
            conflicts.add("replication.partitions cannot change, because its data has " + partitions);
        }
        Path inUse = Path.of(started.config().node().dataDir());
        Path configured = Path.of(changed.node().dataDir());
        if (!isSameDirectory(inUse, configured)) {
            conflicts.add("node.dataDir is not the directory in use, " + inUse
                    + "; stop the node before you move or copy the directory, and then start it");
        } else if (!Files.exists(configured.resolve("meta/identity"))) {
            conflicts.add("node.dataDir lacks meta/identity, without which the node is no longer a member;"
                    + " put back what was moved, or replace the node");
        }
        return conflicts;
    }

    private static boolean isSameDirectory(Path first, Path second) {
        try {
            return Files.isSameFile(first, second);
        } catch (IOException e) {
            return false;
        }
    }

    private static String readCertificate(GrammeConfig.Tls tls) {
        try {
            return tls.isOn() ? Main.readText(tls.cert().orElseThrow()) : "";
        } catch (IOException e) {
            // The loader reports that.
            return "";
        }
    }

    /** Most checks bind sockets or parse keys, so they are not repeated for settings that have passed them. */
    private ConfigResult withStartChecks(ConfigResult result) {
        if (!(result instanceof Loaded loaded)) {
            return result;
        }
        List<String> unavailable = StartChecks.unavailableResources(
                loaded.config(), started.config().listen());
        if (!unavailable.isEmpty()) {
            return rejection(unavailable);
        }
        List<String> conflicts = isMember ? conflictsWithData(loaded.config()) : List.of();
        if (!conflicts.isEmpty()) {
            return rejection(conflicts);
        }
        String certificate = readCertificate(loaded.config().tls());
        if (startable.parsed().changedIn(loaded.parsed()).isEmpty() && certificate.equals(startableCertificate)) {
            return result;
        }
        StartChecks checks = StartChecks.of(loaded.config());
        List<String> problems = checks.warnings();
        if (!checks.errors().isEmpty() || !problems.isEmpty()) {
            return checks.errors().isEmpty() ? rejection(problems) : new Rejected(checks.errors());
        }
        startable = loaded;
        startableCertificate = certificate;
        return result;
    }

    void onTokensReloaded(List<Token> tokens) {
        tokensInUse = tokens;
    }

    void check(Node node, ConfigResult current) {
        Ring ring = node.membership().ring();
        Member self = ring == null
                ? null
                : ring.members().byId(node.membership().self()).orElse(null);
        isMember = self != null;
        Loaded valid = current instanceof Loaded loaded ? loaded : started;
        update(
                node.events(),
                NodeWarning.CONFIG_INVALID,
                current instanceof Rejected rejected
                        ? "it would not start again: " + ConfigError.formatAll(rejected.errors())
                        : "");
        update(
                node.events(),
                NodeWarning.CONFIG_CHANGED,
                current instanceof Loaded ? describeChanges(valid, self) : "");
        update(node.events(), NodeWarning.IGNORED_SETTING, self == null ? "" : describeIgnored(valid, self));
    }

    private static void update(ClusterEvents events, NodeWarning warning, String text) {
        if (text.isEmpty()) {
            events.resolve(warning);
        } else if (events.warnings().stream().noneMatch(raised -> raised.text().equals(text))) {
            events.raise(warning, text);
        }
    }

    private String describeChanges(Loaded loaded, @Nullable Member self) {
        List<String> keys = new ArrayList<>(started.parsed().changedIn(loaded.parsed()));
        if (self != null) {
            keys.removeAll(List.of(ZONE, WEIGHT));
        }
        if (!new HashSet<>(tokensInUse)
                .equals(new HashSet<>(loaded.config().auth().tokens()))) {
            keys.add("auth.tokens");
        }
        return keys.isEmpty()
                ? ""
                : "its configuration has changed, but it still uses the old " + String.join(", ", keys);
    }

    /** A default expresses no intention, so a plan may overrule it silently. */
    private static String describeIgnored(Loaded loaded, Member self) {
        GrammeConfig.Node node = loaded.config().node();
        List<String> ignored = new ArrayList<>();
        if (isSet(loaded, ZONE) && !node.zone().equals(self.zone())) {
            ignored.add(describe("zone", node.zone(), self.zone(), self));
        }
        if (isSet(loaded, WEIGHT) && Math.round(node.weight() * 100) != self.weight()) {
            ignored.add(describe("weight", node.weight(), self.weight() / 100.0, self));
        }
        return String.join("; ", ignored);
    }

    private static boolean isSet(Loaded loaded, String key) {
        return loaded.settings().stream()
                .anyMatch(setting ->
                        setting.key().equals(key) && !setting.origin().equals("default"));
    }

    private static String describe(String property, Object configured, Object inRing, Member self) {
        return "node." + property + " is " + configured + ", but the ring uses " + inRing
                + " until you run gramme plan " + property + " " + self.name() + " " + configured;
    }
}
