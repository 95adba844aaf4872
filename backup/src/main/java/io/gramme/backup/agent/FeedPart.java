package io.gramme.backup.agent;

import io.gramme.backup.agent.AgentPorts.FeedConnection;
import io.gramme.backup.agent.AgentPorts.FeedListener;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import io.gramme.backup.format.Commit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps one part of a generation's feed connected, and tries another node when it fails or stalls. */
final class FeedPart {
    /** Nodes agree on the time within two seconds. A larger step back means that the cluster's clock was reset. */
    private static final long MAX_STEP_BACK_MILLIS = 30_000;

    private final AgentContext context;
    private final GenerationWriter writer;
    private final int number;
    private final int count;
    private Commit.Part position;
    private long atMillis;
    private @Nullable FeedConnection connection;
    private int attempt;
    private boolean pageRequested;
    private boolean hasDelivered;
    private long reconnectMillis;
    private long progressMillis;
    private @Nullable String problem;

    FeedPart(AgentContext context, GenerationWriter writer, int number, List<Commit.Part> all, long atMillis) {
        this.context = context;
        this.writer = writer;
        this.number = number;
        this.count = all.size();
        this.position = all.get(number - 1);
        this.hasDelivered = position.cursor() != null;
        this.atMillis = atMillis;
        this.reconnectMillis = context.now();
    }

    Commit.Part position() {
        return position;
    }

    /** Why the part is not advancing. */
    @Nullable
    String problem() {
        return problem;
    }

    /** Connects if necessary, and asks for the next page. */
    void proceed() {
        if (connection == null && context.now() >= reconnectMillis) {
            attempt++;
            progressMillis = context.now();
            connection = context.ports()
                    .openFeed(new FeedTarget(number, count, position.cursor(), attempt), new Listener(attempt));
        }
        if (connection != null && !pageRequested) {
            pageRequested = true;
            connection.requestPage();
        }
    }

    void disconnect() {
        if (connection != null) {
            connection.close();
        }
        connection = null;
        pageRequested = false;
    }

    private void retry(String reason) {
        if (problem == null) {
            context.ports().log("Part " + number + " of the feed will try another node: " + reason);
        }
        // The first retry is immediate, because one node's failure should not delay the backup.
        reconnectMillis =
                context.now() + (problem == null ? 0 : context.settings().pollMillis());
        problem = "cannot read the change feed: " + reason;
        // The cursor of a node with an outdated ring would be refused elsewhere, and end each new generation.
        position = hasDelivered ? position : Commit.Part.START;
        disconnect();
    }

    private void onPage(Page page) {
        pageRequested = false;
        if (!page.cluster().equals(context.repository().cluster())) {
            retry("the node belongs to another cluster (" + page.cluster() + ")");
            return;
        } else if (!context.accepts(page.home())) {
            retry("the node has an outdated ring");
            return;
        } else if (page.atMillis() < atMillis - MAX_STEP_BACK_MILLIS) {
            writer.finish("the cluster's clock was set back");
            return;
        }
        Commit.Part next = page.position();
        // A feed that catches up through other parts' frames has no entries, but its members respond.
        boolean isBlocked = page.entries().isEmpty()
                && !page.silent().isEmpty()
                && page.atMillis() - next.complete() >= context.settings().stallMillis();
        if (!isBlocked) {
            progressMillis = context.now();
            problem = null;
        }
        hasDelivered |= !page.entries().isEmpty() || !next.copying();
        position = next;
        atMillis = page.atMillis();
        if (context.now() - progressMillis >= context.settings().stallMillis()) {
            retry("it waits for the members " + String.join(", ", page.silent()));
        }
        writer.onPage(page);
    }

    /** Ignores the queued callbacks of a closed connection. */
    private final class Listener implements FeedListener {
        private final int connectionAttempt;

        Listener(int connectionAttempt) {
            this.connectionAttempt = connectionAttempt;
        }

        private boolean isCurrent() {
            return connection != null && connectionAttempt == attempt;
        }

        @Override
        public void onPage(Page page) {
            if (isCurrent()) {
                FeedPart.this.onPage(page);
            }
        }

        @Override
        public void onFailure(String reason) {
            if (isCurrent()) {
                retry(reason);
            }
        }

        @Override
        public void onRefused(String reason) {
            if (isCurrent() && position.cursor() == null) {
                retry(reason);
            } else if (isCurrent()) {
                writer.finish(reason);
            }
        }
    }
}
