package io.gramme.client;

import io.gramme.client.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Assembles the pages of one NDJSON response from bytes that arrive in arbitrary pieces. Not thread-safe. */
final class FeedParser<K, V> {
    /** Receives what the parser has completed. */
    interface Listener<K, V> {
        void onPage(ChangePage<K, V> page);

        /** Receives the problem document with which the node ends the response. */
        void onProblem(Json problem);
    }

    private final AsyncBucket<K, V> bucket;
    private final Listener<K, V> listener;
    private final long maxPageBytes;
    private final List<Change<K, V>> changes = new ArrayList<>();
    private @Nullable ByteArrayOutputStream unfinishedLine;
    private boolean synced;
    private long pageBytes;

    FeedParser(AsyncBucket<K, V> bucket, long maxPageBytes, Listener<K, V> listener) {
        this.bucket = bucket;
        this.maxPageBytes = maxPageBytes;
        this.listener = listener;
    }

    /** @throws IOException if the bytes are not a change feed; the parser must not be used afterwards */
    void accept(byte[] bytes, int from, int to) throws IOException {
        int start = from;
        while (start < to) {
            int end = lineEnd(bytes, start, to);
            pageBytes += end - start;
            if (pageBytes > maxPageBytes) {
                throw new IOException("a page exceeds " + maxPageBytes + " bytes");
            }
            if (end < to && unfinishedLine == null) {
                onLine(Arrays.copyOfRange(bytes, start, end));
            } else {
                ByteArrayOutputStream line = unfinishedLine == null ? new ByteArrayOutputStream() : unfinishedLine;
                line.write(bytes, start, end - start);
                unfinishedLine = end < to ? null : line;
                if (end < to) {
                    onLine(line.toByteArray());
                }
            }
            start = end + 1;
        }
    }

    private static int lineEnd(byte[] bytes, int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] == '\n') {
                return i;
            }
        }
        return to;
    }

    private void onLine(byte[] bytes) throws IOException {
        if (bytes.length == 0) {
            return;
        }
        FeedLine line = new FeedLine(bytes);
        switch (line.type()) {
            case "value" -> add(line, null);
            case "deleted" -> add(line, parseReason(line.json().at("reason").text("")));
            case "synced" -> synced = true;
            case "cursor" -> endPage(line.json());
            case "error" -> listener.onProblem(line.json().at("problem"));
            default -> {
                // A later release may add types.
            }
        }
    }

    private void add(FeedLine line, Change.@Nullable Reason reason) throws IOException {
        if (line.key().length == 0 || (reason == null && line.readSiblings().isEmpty())) {
            throw new IOException("an event has no key or no value");
        }
        changes.add(new Change<>(bucket, line, reason));
    }

    private static Change.Reason parseReason(String name) {
        return switch (name) {
            case "expired" -> Change.Reason.EXPIRED;
            case "purged" -> Change.Reason.PURGED;
            default -> Change.Reason.DELETED;
        };
    }

    private void endPage(Json line) throws IOException {
        String cursor = line.at("cursor").text("");
        if (cursor.isBlank()) {
            throw new IOException("a page has no cursor");
        }
        List<String> unresponsiveMembers = new ArrayList<>();
        for (Json member : line.at("silent").items()) {
            unresponsiveMembers.add(member.text(""));
        }
        long behindMillis = line.at("behindMillis").longNumber(0);
        ChangePage.Progress progress = new ChangePage.Progress(
                cursor,
                Duration.ofMillis(behindMillis),
                Duration.ofMillis(line.at("slowestBehindMillis").longNumber(behindMillis)),
                Duration.ofMillis(line.at("elapsedMillis").longNumber(0)),
                line.at("caughtUp").truth(false),
                line.at("copying").truth(false),
                List.copyOf(unresponsiveMembers));
        ChangePage<K, V> page = new ChangePage<>(changes, synced, progress, pageBytes);
        changes.clear();
        synced = false;
        pageBytes = 0;
        listener.onPage(page);
    }
}
