package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.health.LinkSurvey;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.background.Task;
import io.gramme.node.base.background.Tasks;
import io.gramme.node.base.config.ConfigResult.EffectiveSetting;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.base.config.ParsedSettings;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.store.storage.engine.Engine;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Routes for operating one node: compaction, log, effective configuration and thread dumps. */
public final class OperatorRoutes implements AdminRoutes {
    private static final String LOG = "/v1/admin/log";
    private static final String THREADS = "/v1/admin/threads";

    /** The paths that need admin permission even for reading. */
    static final Set<String> ADMIN_ONLY_PATHS = Set.of(LOG, THREADS);

    private static final int MAX_DOCUMENT_BYTES = 16 << 10;

    private final Ports ports;
    private final Settings settings;

    /**
     * The routes' dependencies.
     *
     * @param engine supplies {@code null} until the store is open
     * @param afterDrops runs a task once the keys of dropped buckets are removed, so that a compaction erases their values
     */
    public record Ports(
            Supplier<@Nullable Engine> engine,
            Tasks tasks,
            SerialExecutor control,
            Worker worker,
            Consumer<Runnable> afterDrops) {}

    /**
     * Access to the process's configuration and logging.
     *
     * @param effective the effective settings in order, with secrets hidden
     * @param logLevelSetter sets a logger's level; an empty name selects all of the node's own loggers
     * @param recentLogLines the latest log lines, oldest first
     * @param setupWarnings the warnings about the configuration and the machine
     */
    public record Settings(
            List<EffectiveSetting> effective,
            ParsedSettings parsed,
            BiConsumer<String, LogLevel> logLevelSetter,
            Supplier<List<String>> recentLogLines,
            Supplier<List<String>> setupWarnings) {}

    public OperatorRoutes(Ports ports, Settings settings) {
        this.ports = ports;
        this.settings = settings;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("POST", "/v1/admin/compact", exchange -> withBody(exchange, json -> compact(exchange)));
        routes.on("POST", "/v1/admin/loglevel", exchange -> withBody(exchange, json -> setLogLevel(exchange, json)));
        routes.on("GET", "/v1/admin/config", this::getConfig);
        routes.on("GET", LOG, this::getLog);
        routes.on(
                "GET",
                THREADS,
                exchange -> AdminApi.respond(
                        ports.worker(), exchange, Headers.JSON, () -> Json.bytes(ThreadDump.capture())));
    }

    /** Reads an optional JSON object. */
    static void withBody(HttpExchange exchange, Consumer<JsonNode> handler) {
        withBody(exchange, MAX_DOCUMENT_BYTES, handler);
    }

    static void withBody(HttpExchange exchange, int maxBytes, Consumer<JsonNode> handler) {
        exchange.readBody(maxBytes, body -> {
            JsonNode json = body.length == 0 ? Json.object() : Json.parse(body);
            if (json == null || !json.isObject()) {
                exchange.problem(Json.notAnObject(body));
            } else {
                handler.accept(json);
            }
        });
    }

    /** Returns the error for requests that arrive before the store is open. */
    static Problem storeNotOpenProblem() {
        return Problem.of(503, "starting", "this node has not opened its store yet");
    }

    private void compact(HttpExchange exchange) {
        Engine engine = ports.engine().get();
        if (engine == null) {
            exchange.problem(storeNotOpenProblem());
            return;
        }
        Task task = beginTask("compact", "");
        if (task != null) {
            ports.afterDrops()
                    .accept(() -> engine.compactThoroughly((segments, bytes) -> {
                        String obstacle = engine.packingObstacle();
                        String detail = "the log has " + segments + " sealed segments of " + bytes + " bytes"
                                + (obstacle == null ? "" : "; segments are not being packed, because " + obstacle);
                        boolean isIncomplete = engine.hasUnsavedRecords();
                        ports.control().execute(() -> {
                            if (isIncomplete) {
                                task.markFailed(LinkSurvey.UNSAVED_RECORDS);
                            } else {
                                task.markDone(detail);
                            }
                        });
                    }));
        }
        TaskRoutes.respondAccepted(exchange, task);
    }

    private @Nullable Task beginTask(String kind, String subject) {
        return ports.tasks().start(new Task.Start(kind, subject, Task.Start.NOT_INTERRUPTIBLE));
    }

    private void setLogLevel(HttpExchange exchange, JsonNode json) {
        String logger = json.path("logger").asText("");
        if (!logger.matches("[A-Za-z0-9_.]{0,200}")) {
            exchange.problem(Problem.invalidParameter("logger is not a valid logger name"));
            return;
        }
        String requested = json.path("level").asText();
        for (LogLevel level : LogLevel.values()) {
            if (level.text().equals(requested)) {
                Task task = beginTask("loglevel", logger);
                if (task != null) {
                    settings.logLevelSetter().accept(logger, level);
                    task.markDone("the level is " + requested + " until the next start");
                }
                TaskRoutes.respondAccepted(exchange, task);
                return;
            }
        }
        exchange.problem(Problem.invalidParameter("level must be one of error, warn, info, debug, trace"));
    }

    private void getLog(HttpExchange exchange) {
        ObjectNode json = Json.object();
        ArrayNode lines = json.putArray("lines");
        settings.recentLogLines().get().forEach(lines::add);
        exchange.json(200, json);
    }

    private void getConfig(HttpExchange exchange) {
        ObjectNode json = Json.object();
        ArrayNode settingsJson = json.putArray("settings");
        Map<String, String> shared =
                settings.parsed().shared(exchange.caller().grant().allows(Permission.ADMIN, null));
        new TreeMap<>(shared).forEach(json.putObject("shared")::put);
        for (EffectiveSetting setting : settings.effective()) {
            settingsJson
                    .addObject()
                    .put("key", setting.key())
                    .put("value", setting.text())
                    .put("origin", setting.origin());
        }
        settings.setupWarnings().get().forEach(json.putArray("warnings")::add);
        exchange.json(200, json);
    }
}
