package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.agent.AgentPorts.FeedConnection;
import io.gramme.backup.agent.AgentPorts.FeedListener;
import io.gramme.backup.agent.AgentPorts.FeedTarget;
import io.gramme.backup.agent.Page;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Arrays;
import java.util.StringJoiner;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;

/**
 * One connection to the cluster's change feed. Its own thread runs {@link #run}, and reads a page only on request. That
 * thread also ends the connection, within a heartbeat of {@link #close}, which therefore never blocks.
 */
final class FeedReader implements FeedConnection, Runnable {
    /** A page has about 8 MiB, and its last key may have 16 MiB of siblings, which grow as JSON. */
    static final int MAX_PAGE_BYTES = 112 << 20;

    private static final int BUFFER_BYTES = 64 << 10;

    private final ClusterLink link;
    private final FeedTarget target;
    private final FeedListener listener;
    private final Executor agentThread;
    private final Semaphore requests = new Semaphore(0);
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private int pageBytes;
    private volatile boolean closed;

    FeedReader(ClusterLink link, FeedTarget target, FeedListener listener, Executor agentThread) {
        this.link = link;
        this.target = target;
        this.listener = listener;
        this.agentThread = agentThread;
    }

    @Override
    public void requestPage() {
        requests.release();
    }

    @Override
    public void close() {
        closed = true;
        requests.release();
    }

    boolean isClosed() {
        return closed;
    }

    @Override
    public void run() {
        StringJoiner failures = new StringJoiner("; ");
        for (URI address : link.feedAddresses(target)) {
            boolean hasOpened = false;
            HttpURLConnection connection = null;
            try {
                // Another cluster would refuse the cursor, and that would end a sound generation.
                link.fetchRingAt(address);
                connection = link.http().openStream(address, path(), link.maxFeedSilence());
                InputStream in = bodyOf(connection);
                hasOpened = true;
                readPages(in);
                return;
            } catch (CommandFailure e) {
                failures.add(ClusterLink.describe(e));
            } catch (IOException e) {
                if (e instanceof Page.FeedError error && error.refusesCursor()) {
                    agentThread.execute(() -> listener.onRefused(String.valueOf(e.getMessage())));
                    return;
                }
                failures.add(address + ": " + e.getMessage());
            } finally {
                if (connection != null) {
                    connection.disconnect();
                }
            }
            // After a page, only the agent has the current cursor.
            if (hasOpened || closed) {
                break;
            }
        }
        agentThread.execute(() -> listener.onFailure(failures.toString()));
    }

    private String path() {
        return "/v1/changes"
                + new QueryStringBuilder()
                        .add("from", target.cursor() == null ? "start" : null)
                        .add("cursor", target.cursor())
                        .add("part", target.part() + "/" + target.parts())
                        .add("heartbeat", "1s");
    }

    /** Only a node's problem document can refuse a cursor; a proxy's error page cannot. */
    private static InputStream bodyOf(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status == HttpURLConnection.HTTP_OK) {
            return connection.getInputStream();
        }
        InputStream error = connection.getErrorStream();
        if (error != null
                && String.valueOf(connection.getContentType()).startsWith("application/problem+json")
                && Json.read(error.readNBytes(BUFFER_BYTES)) instanceof ObjectNode problem) {
            throw new Page.FeedError(problem.put("status", status));
        }
        throw new IOException("the response has the status " + status);
    }

    private void readPages(InputStream in) throws IOException {
        Page.Reader pages = new Page.Reader();
        for (requests.acquireUninterruptibly(); !closed; requests.acquireUninterruptibly()) {
            Page page = readPage(in, pages);
            agentThread.execute(() -> listener.onPage(page));
        }
    }

    private Page readPage(InputStream in, Page.Reader pages) throws IOException {
        pageBytes = 0;
        Page page = null;
        while (page == null) {
            page = pages.accept(readLine(in));
        }
        return page;
    }

    private byte[] readLine(InputStream in) throws IOException {
        ByteArrayOutputStream start = null;
        while (true) {
            int from = position;
            int end = from;
            while (end < limit && buffer[end] != '\n') {
                end++;
            }
            pageBytes += end - from;
            position = end + 1;
            if (pageBytes > MAX_PAGE_BYTES) {
                throw new IOException("a page of the feed exceeds " + (MAX_PAGE_BYTES >> 20) + " MiB");
            } else if (end < limit && start == null) {
                return Arrays.copyOfRange(buffer, from, end);
            }
            start = start == null ? new ByteArrayOutputStream() : start;
            start.write(buffer, from, end - from);
            if (end < limit) {
                return start.toByteArray();
            }
            position = 0;
            limit = in.read(buffer);
            if (limit < 0) {
                throw new IOException("the node closed the feed");
            }
        }
    }
}
