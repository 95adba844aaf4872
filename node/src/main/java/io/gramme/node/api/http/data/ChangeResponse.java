package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.JsonLines;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.ResponseBody;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.Feed;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedSink;
import io.gramme.node.replication.feed.Feeds;
import io.vertx.core.http.HttpHeaders;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Streams one change feed to its consumer. The response begins with the first page, so a
 * failure before it is an ordinary problem response. Confined to the connection's event loop.
 *
 * <p>The feed pauses while the consumer is slow to read, or while its access token is over its byte rate limit. Nothing
 * is written to a consumer that has stopped reading, so the connection's idle timeout eventually closes it.
 */
final class ChangeResponse implements FeedSink {
    static final int MAX_UNSENT_BYTES = 8 << 20;

    /** How often the token and its rate limit are checked. The limit's burst of one second makes up for the delay. */
    private static final long CHECK_INTERVAL_MILLIS = 1_000;

    private final DataServices services;
    private final HttpExchange exchange;
    private final ChangeFormat format;
    private final boolean follow;

    private @Nullable Feed feed;
    private @Nullable JsonLines lines;
    private Timers.@Nullable Timer timer;
    private int heartbeatMillis;
    private long openedMillis;
    private long lastWriteMillis;
    private @Nullable RatePause ratePause;
    private boolean full;
    private boolean stopped;

    /** A pause for the rate limit. It remembers the cursor of the last page, without that page's events. */
    private record RatePause(FeedPage lastPage, long sinceMillis, long untilMillis) {
        RatePause {
            lastPage = onlyCursor(lastPage, 0);
        }

        /** Repeats the cursor, so that the consumer does not mistake the pause for a broken connection. */
        FeedPage heartbeat(long nowMillis) {
            return onlyCursor(lastPage, nowMillis - sinceMillis);
        }

        private static FeedPage onlyCursor(FeedPage page, long elapsedMillis) {
            long behindMillis = page.behindMillis() + elapsedMillis;
            return new FeedPage(
                    List.of(),
                    false,
                    page.copied(),
                    page.cursor(),
                    behindMillis,
                    FeedPage.UNKNOWN,
                    page.caughtUp(),
                    page.unresponsive());
        }
    }

    /** @param follow whether the response continues after the feed has caught up */
    ChangeResponse(DataServices services, HttpExchange exchange, ChangeFormat format, boolean follow) {
        this.services = services;
        this.exchange = exchange;
        this.format = format;
        this.follow = follow;
    }

    void open(Feeds feeds, FeedRequest request) {
        if (exchange.isFinished()) {
            return;
        }
        heartbeatMillis = request.heartbeatMillis();
        openedMillis = services.clock().monotonicMillis();
        feed = feeds.open(request, this);
        exchange.onDisconnect(this::stop);
        timer = services.timers().schedule(CHECK_INTERVAL_MILLIS, this::onCheckTimer);
    }

    @Override
    public void onPage(FeedPage page) {
        if (!stopped && checkAuthorized()) {
            exchange.<FeedPage>withErrorResponse(this::sendOrAbort).accept(page);
        }
    }

    /** A page that cannot be sent must end the response, because the next cursor would skip its events. */
    private void sendOrAbort(FeedPage page) {
        boolean sent = false;
        try {
            send(page);
            sent = true;
        } finally {
            if (!sent) {
                abort();
            }
        }
    }

    private void send(FeedPage page) {
        ResponseBody bytes = format.formatPage(page, services.clock().monotonicMillis() - openedMillis);
        exchange.caller().charge(bytes.length());
        write(bytes);
        if (!follow && page.caughtUp()) {
            end();
            return;
        }
        long delayMillis = exchange.caller().byteDelayNanos() / 1_000_000;
        ratePause = delayMillis == 0 ? null : new RatePause(page, lastWriteMillis, lastWriteMillis + delayMillis);
        updateFull();
    }

    @Override
    public boolean isFull() {
        return full;
    }

    @Override
    public void onFailure(RequestFailure failure) {
        exchange.setEpoch(failure.epoch());
        fail(Problem.of(failure));
    }

    private void onCheckTimer() {
        if (stopped || !checkAuthorized()) {
            return;
        }
        timer = services.timers().schedule(CHECK_INTERVAL_MILLIS, this::onCheckTimer);
        RatePause pause = ratePause;
        long nowMillis = services.clock().monotonicMillis();
        if (pause == null) {
            return;
        }
        if (unsentBytes() == 0 && nowMillis + CHECK_INTERVAL_MILLIS > lastWriteMillis + heartbeatMillis) {
            write(format.formatPage(pause.heartbeat(nowMillis), nowMillis - openedMillis));
        }
        if (nowMillis >= pause.untilMillis()) {
            ratePause = null;
            updateFull();
        }
    }

    /** Ends the response if the access token is no longer valid. */
    private boolean checkAuthorized() {
        if (lines == null && !AccessControl.revalidate(exchange)) {
            stop();
        } else if (!exchange.caller().isValid()) {
            fail(AccessControl.revokedProblem());
        }
        return !stopped;
    }

    private void write(ResponseBody bytes) {
        lastWriteMillis = services.clock().monotonicMillis();
        lines().write(bytes, this::updateFull);
    }

    private long unsentBytes() {
        return lines == null ? 0 : lines.unsentBytes();
    }

    private JsonLines lines() {
        if (lines == null) {
            // Proxies must not store, compress or buffer the response. nginx honours the second header.
            exchange.setHeader(HttpHeaders.CACHE_CONTROL, "no-store, no-transform")
                    .setHeader("X-Accel-Buffering", "no")
                    .setHeader(HttpHeaders.VARY, Headers.VARY_ACCEPT);
            lines = new JsonLines(exchange, format.contentType());
            exchange.recordStream();
        }
        return lines;
    }

    private void updateFull() {
        boolean wasFull = full;
        full = ratePause != null
                || unsentBytes() >= MAX_UNSENT_BYTES
                || (unsentBytes() > 0 && services.memory().isTight(MemoryPool.READS));
        if (wasFull && !full && !stopped) {
            Objects.requireNonNull(feed).resume();
        }
    }

    private void fail(Problem problem) {
        if (stopped) {
            return;
        }
        if (lines == null) {
            stop();
            exchange.problem(problem);
        } else {
            write(format.formatError(problem.document("changes", exchange.path(), exchange.requestId())));
            end();
        }
    }

    private void end() {
        stop();
        lines().end();
    }

    /** Closes the connection, so that the consumer resumes from the last cursor that it received. */
    private void abort() {
        stop();
        if (lines != null) {
            exchange.request().connection().close();
        }
    }

    private void stop() {
        if (!stopped) {
            stopped = true;
            Objects.requireNonNull(timer).cancel();
            Objects.requireNonNull(feed).close();
        }
    }
}
