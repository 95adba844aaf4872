package io.gramme.node.api.http.data;

import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.replication.feed.FeedStart;
import io.gramme.node.replication.feed.Feeds;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/changes} and {@code GET /v1/changes/{bucket}}: validates the request for a change feed and starts its {@link ChangeResponse}.
 * Confined to one event loop.
 */
public final class ChangeRoutes {
    public static final String CLUSTER_PATH = "/v1/changes";
    public static final String PATH = CLUSTER_PATH + "/";

    private static final Set<String> PARAMETERS =
            Set.of("from", "cursor", "prefix", "part", "heartbeat", "follow", "strong", "encoding");
    private static final Set<String> CLUSTER_PARAMETERS = Set.of("from", "cursor", "part", "heartbeat", "follow");
    private static final Set<String> BINARY_PARAMETERS = Set.of("prefix");
    private static final Pattern PART = Pattern.compile("(\\d{1,9})/(\\d{1,9})");
    private static final int MIN_HEARTBEAT_MILLIS = 1_000;
    private static final int DEFAULT_HEARTBEAT_MILLIS = 5_000;

    /** Half the idle timeout of connections. */
    private static final int MAX_HEARTBEAT_MILLIS = 60_000;

    private final DataServices services;
    private final Feeds feeds;
    private final CursorSigner signer;

    public ChangeRoutes(DataServices services, Feeds feeds) {
        this.services = services;
        this.feeds = feeds;
        this.signer = new CursorSigner(services.contextKeys());
    }

    void handle(HttpExchange exchange) {
        exchange.setRoute("/v1/changes", "changes");
        boolean isCluster = exchange.path().equals(CLUSTER_PATH);
        KvPath path = isCluster ? null : KvPath.parse(exchange.path(), PATH);
        if (!exchange.method().name().equals("GET")) {
            exchange.methodNotAllowed("GET");
        } else if (path instanceof KvPath.Invalid invalidPath) {
            exchange.problem(invalidPath.problem());
        } else if (!isCluster && !(path instanceof KvPath.OfBucket)) {
            exchange.problem(Problem.invalidParameter("a change feed follows a bucket, not a key; remove the key from"
                    + " the path, and select keys with prefix="));
        } else if (!exchange.canStream()) {
            exchange.problem(Problem.of(
                    406, "not-acceptable", "a client stream cannot carry a change feed; request it by HTTP instead"));
        } else {
            byte[] bucket = path instanceof KvPath.OfBucket bucketPath ? bucketPath.bucket() : null;
            if (AccessControl.permits(exchange, isCluster ? Permission.BACKUP : Permission.READ, bucket)) {
                open(exchange, bucket);
            }
        }
    }

    /** @param bucket {@code null} for the feed of the whole cluster */
    private void open(HttpExchange exchange, byte @Nullable [] bucket) {
        Ring ring = services.views().current().ring();
        if (ring == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        Query query = new Query(exchange.query(), bucket == null ? CLUSTER_PARAMETERS : PARAMETERS, BINARY_PARAMETERS);
        Part part = parsePart(query, ring.shape().partitions().count());
        FeedStart.Initial from = parseFrom(query);
        Long heartbeat = query.millis("heartbeat", MIN_HEARTBEAT_MILLIS, MAX_HEARTBEAT_MILLIS);
        boolean follow = !query.has("follow") || query.flag("follow");
        boolean strong = query.flag("strong");
        exchange.selectEncoding(query);
        Problem problem =
                query.problem() != null ? query.problem() : PageParameters.checkKeyPrefix(query.bytes("prefix"));
        if (problem != null) {
            exchange.problem(problem);
            return;
        }
        FeedSelection selection = bucket == null
                ? FeedSelection.ofCluster(part.number(), part.count())
                : new FeedSelection(bucket, query.bytes("prefix"), part.number(), part.count(), strong);
        FeedCursorTextCodec cursors =
                new FeedCursorTextCodec(signer, ring.shape().cluster(), selection);
        FeedStart start = parseStart(exchange, query, cursors, from);
        if (start != null) {
            String accept = exchange.header(HttpHeaders.ACCEPT);
            ChangeFormat format = bucket == null
                    ? ChangeFormat.ofCluster(
                            ring.shape().cluster(), services.clock()::wallMillis, cursors::encode, accept)
                    : ChangeFormat.ofBucket(services.responses(), exchange.encoding(), cursors::encode, accept);
            int heartbeatMillis = heartbeat == null ? DEFAULT_HEARTBEAT_MILLIS : heartbeat.intValue();
            new ChangeResponse(services, exchange, format, follow)
                    .open(feeds, new FeedRequest(selection, start, heartbeatMillis, exchange.callerName()));
        }
    }

    private record Part(int number, int count) {
        static final Part WHOLE = new Part(1, 1);
    }

    private static Part parsePart(Query query, int partitions) {
        String text = query.text("part", null);
        if (text == null) {
            return Part.WHOLE;
        }
        Matcher matcher = PART.matcher(text.strip());
        boolean matches = matcher.matches();
        int number = matches ? Integer.parseInt(matcher.group(1)) : 0;
        int count = matches ? Integer.parseInt(matcher.group(2)) : 0;
        if (number < 1 || number > count) {
            query.recordError(
                    "part=" + text + " is not a part such as 2/8, the second of eight; parts are numbered from 1");
        } else if (count > partitions) {
            query.recordError(
                    "part=" + text + " has more parts than the cluster has partitions; use at most " + partitions);
        }
        return new Part(number, count);
    }

    private static FeedStart.Initial parseFrom(Query query) {
        String text = query.text("from", null);
        String mode = text == null ? "now" : text.toLowerCase(Locale.ROOT);
        if (!mode.equals("now") && !mode.equals("start")) {
            query.recordError("from=" + text + " is neither now nor start; to resume from a cursor, use cursor=");
        } else if (text != null && query.has("cursor")) {
            query.recordError("from and cursor cannot be combined; omit from to resume, or cursor to start again");
        }
        return mode.equals("start") ? FeedStart.Initial.COPY : FeedStart.Initial.NOW;
    }

    /** Returns where the feed starts, or {@code null} after rejecting its cursor. */
    private static @Nullable FeedStart parseStart(
            HttpExchange exchange, Query query, FeedCursorTextCodec cursors, FeedStart.Initial from) {
        // A browser reconnects with the original URL and adds this header, which must therefore take precedence.
        String header = exchange.header("Last-Event-ID");
        boolean inHeader = header != null && !header.isBlank();
        String rawCursor = inHeader ? header : query.text("cursor", null);
        if (rawCursor == null) {
            return from;
        }
        String text = rawCursor.strip();
        FeedStart cursor = cursors.decode(text);
        if (cursor == null) {
            exchange.problem(rejection(inHeader ? "Last-Event-ID" : "cursor", text, cursors));
        }
        return cursor;
    }

    private static Problem rejection(String name, String text, FeedCursorTextCodec cursors) {
        if (text.isEmpty()) {
            return Problem.invalidParameter("cursor is empty; to start without one, use from=now or from=start");
        }
        if (cursors.isOfAnotherCluster(text)) {
            return Problem.of(
                            410,
                            "cursor-too-old",
                            "the cursor was issued by another cluster; check the address, or start again with from=start")
                    .withCode("other-cluster");
        }
        return Problem.invalidParameter(name + " was not issued for this bucket, prefix and part, or was issued with"
                + " another value of strong, or was altered, or"
                + " was signed with a cluster secret that has been removed; send it unchanged with the parameters"
                + " that it was issued for, or start again with from=start");
    }
}
