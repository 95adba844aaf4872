package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** {@code /v1/admin/audit}: lists this node's audit events, oldest first. */
public final class AuditRoutes implements AdminRoutes {
    private static final long MAX_SINCE_MILLIS = TimeUnit.DAYS.toMillis(20 * 366);
    private static final int MAX_ENTRIES = 1_000;

    private final AuditLog log;
    private final SerialExecutor control;
    private final Clock clock;

    public AuditRoutes(AuditLog log, SerialExecutor control, Clock clock) {
        this.log = log;
        this.control = control;
        this.clock = clock;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", "/v1/admin/audit", this::get);
    }

    private void get(HttpExchange exchange) {
        Query query = exchange.parameters(Set.of("since"));
        Long sinceMillis = query.ttlMillis("since", MAX_SINCE_MILLIS);
        if (query.problem() != null) {
            exchange.problem(query.problem());
            return;
        }
        Instant from = Instant.ofEpochMilli(sinceMillis == null ? 0 : clock.wallMillis() - sinceMillis);
        log.read(
                line -> !eventTime(line).isBefore(from),
                MAX_ENTRIES,
                lines -> control.execute(
                        () -> exchange.withErrorResponse(responder(exchange)).accept(lines)));
    }

    private static Consumer<List<String>> responder(HttpExchange exchange) {
        return lines -> {
            ArrayNode events = Json.array();
            for (String line : lines) {
                JsonNode event = Json.parse(line.getBytes(StandardCharsets.UTF_8));
                if (event != null) {
                    events.add(event);
                }
            }
            exchange.json(200, Json.object().set("events", events));
        };
    }

    /** Returns the time of an event, or {@link Instant#MIN} if the line cannot be parsed. */
    private static Instant eventTime(String line) {
        JsonNode event = Json.parse(line.getBytes(StandardCharsets.UTF_8));
        try {
            return Instant.parse(event == null ? "" : event.path("at").asText());
        } catch (DateTimeParseException e) {
            return Instant.MIN;
        }
    }
}
