package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.RouteTable;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterEvents.Event;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Serves this node's cluster events: the latest ones as JSON, or a continuous stream of server-sent events with
 * {@code Accept: text/event-stream}. A slow client is disconnected; it can resume with {@code Last-Event-ID} or
 * {@code ?after=}.
 */
public final class EventRoutes implements AdminRoutes {
    static final String EVENT_STREAM_TYPE = "text/event-stream";
    private static final int MAX_BACKLOG_BYTES = 256 * 1024;

    /** The heartbeat interval; shorter than the idle timeout of typical proxies. */
    private static final long HEARTBEAT_MILLIS = 15_000;

    /** How often a stream checks that its access token is still valid. */
    private static final long TOKEN_CHECK_MILLIS = 1_000;

    private final ClusterEvents events;
    private final long heartbeatMillis;

    public EventRoutes(ClusterEvents events) {
        this(events, HEARTBEAT_MILLIS);
    }

    /** @param heartbeatMillis the interval between heartbeats on a stream */
    public EventRoutes(ClusterEvents events, long heartbeatMillis) {
        this.events = events;
        this.heartbeatMillis = heartbeatMillis;
    }

    @Override
    public void addTo(RouteTable routes) {
        routes.on("GET", "/v1/admin/events", this::get);
    }

    public void get(HttpExchange exchange) {
        long afterSequence = parseAfter(exchange);
        if (afterSequence < 0) {
            exchange.problem(Problem.of(400, "invalid-parameter", "after must be an event number, 0 or greater"));
            return;
        }
        String accept = exchange.header(HttpHeaders.ACCEPT);
        if (accept != null && accept.contains(EVENT_STREAM_TYPE) && !exchange.isHead()) {
            stream(exchange, afterSequence);
            return;
        }
        ArrayNode eventArray = Json.array();
        events.eventsAfter(afterSequence).forEach(event -> eventArray.add(document(event)));
        ObjectNode json = Json.object();
        json.set("events", eventArray);
        exchange.json(200, json);
    }

    private static long parseAfter(HttpExchange exchange) {
        String text = exchange.header("Last-Event-ID");
        text = text == null ? exchange.parameters(Set.of("after")).text("after", null) : text;
        if (text == null) {
            return 0;
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private void stream(HttpExchange exchange, long afterSequence) {
        HttpServerResponse response = exchange.request().response();
        Consumer<Event> subscriber = new Consumer<>() {
            @Override
            public void accept(Event event) {
                if (response.closed() || response.ended()) {
                    events.unfollow(this);
                    return;
                }
                response.write(Buffer.buffer(formatEvent(event).getBytes(StandardCharsets.UTF_8)));
                if (response.writeQueueFull()) {
                    events.unfollow(this);
                    response.end();
                }
            }
        };
        if (!events.follow(subscriber)) {
            exchange.problem(Problem.of(
                    503,
                    "overloaded",
                    ClusterEvents.MAX_FOLLOWERS + " clients are already streaming events, which is the limit"));
            return;
        }
        Vertx vertx = Vertx.currentContext().owner();
        long heartbeatTimer = vertx.setPeriodic(heartbeatMillis, heartbeatId -> {
            if (!response.closed() && !response.ended()) {
                response.write(": still here\n\n");
            }
        });
        long tokenTimer = vertx.setPeriodic(TOKEN_CHECK_MILLIS, timerId -> {
            if (!exchange.caller().isValid() && !response.ended()) {
                events.unfollow(subscriber);
                response.end();
            }
        });
        response.endHandler(ended -> {
            vertx.cancelTimer(heartbeatTimer);
            vertx.cancelTimer(tokenTimer);
        });
        exchange.onDisconnect(() -> {
            vertx.cancelTimer(heartbeatTimer);
            vertx.cancelTimer(tokenTimer);
            events.unfollow(subscriber);
        });
        response.setWriteQueueMaxSize(MAX_BACKLOG_BYTES);
        response.setChunked(true).putHeader(HttpHeaders.CONTENT_TYPE, EVENT_STREAM_TYPE);
        response.putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        StringBuilder backlog = new StringBuilder(": events\n\n");
        events.eventsAfter(afterSequence).forEach(event -> backlog.append(formatEvent(event)));
        response.write(Buffer.buffer(backlog.toString().getBytes(StandardCharsets.UTF_8)));
    }

    private static String formatEvent(Event event) {
        return "id: " + event.sequence() + "\ndata: " + document(event) + "\n\n";
    }

    private static ObjectNode document(Event event) {
        ObjectNode json = Json.object()
                .put("sequence", event.sequence())
                .put("at", Instant.ofEpochMilli(event.wallMillis()).toString())
                .put("alarm", event.alarm())
                .put("text", event.text());
        return event.routine() ? json.put("routine", true) : json;
    }
}
