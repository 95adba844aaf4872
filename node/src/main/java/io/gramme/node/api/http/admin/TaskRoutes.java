package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.background.Task;
import io.gramme.node.base.background.Tasks;
import io.vertx.core.http.HttpHeaders;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@code /v1/admin/tasks}: lists running and finished tasks, and cancels running ones. */
public final class TaskRoutes implements AdminRoutes {
    private static final String TASKS = "/v1/admin/tasks";

    private final Tasks tasks;

    public TaskRoutes(Tasks tasks) {
        this.tasks = tasks;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", TASKS, this::list);
        routes.on("GET", TASKS + "/", exchange -> with(exchange, task -> exchange.json(200, document(task))));
        routes.on("DELETE", TASKS + "/", exchange -> with(exchange, task -> cancel(exchange, task)));
    }

    /** Responds with 202 and the task's location, or with 503 if the task could not start. */
    static void respondAccepted(HttpExchange exchange, @Nullable Task task) {
        if (task == null) {
            exchange.problem(
                    Problem.of(503, "overloaded", Tasks.MAX_TASKS + " tasks are already running, which is the limit"));
            return;
        }
        exchange.observer().onTask(task);
        exchange.setHeader(HttpHeaders.LOCATION, TASKS + "/" + task.id());
        exchange.json(202, document(task));
    }

    private void list(HttpExchange exchange) {
        ArrayNode entries = Json.array();
        tasks.all().forEach(task -> entries.add(document(task)));
        ObjectNode json = Json.object();
        json.set("tasks", entries);
        exchange.json(200, json);
    }

    private void with(HttpExchange exchange, Consumer<Task> handler) {
        Task task = tasks.find(exchange.path().substring(TASKS.length() + 1));
        if (task == null) {
            exchange.problem(Problem.of(404, "no-such-task", "this process has no task with that id"));
        } else {
            handler.accept(task);
        }
    }

    private static void cancel(HttpExchange exchange, Task task) {
        if (task.cancel()) {
            exchange.json(202, document(task));
        } else {
            exchange.problem(Problem.of(
                    409,
                    "conflict",
                    "the task has already ended: " + task.state().text()));
        }
    }

    static ObjectNode document(Task task) {
        ObjectNode json = Json.object();
        json.put("id", task.id());
        json.put("kind", task.kind());
        json.put("subject", task.subject());
        json.put("state", task.state().text());
        json.put("startedAt", Instant.ofEpochMilli(task.startedMillis()).toString());
        if (task.endedMillis() > 0) {
            json.put("endedAt", Instant.ofEpochMilli(task.endedMillis()).toString());
        }
        if (!task.unit().isEmpty()) {
            json.put("unit", task.unit());
            json.put("done", task.doneCount());
            if (task.total() > 0) {
                json.put("total", task.total());
                json.put("progress", Math.min(1.0, (double) task.doneCount() / task.total()));
            }
            json.put("rate", Math.round(task.unitsPerSecond() * 10) / 10.0);
        }
        if (task.etaSeconds() >= 0) {
            json.put("etaSeconds", task.etaSeconds());
        }
        if (!task.detail().isEmpty()) {
            json.put("detail", task.detail());
        }
        return json;
    }
}
