package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.backup.format.Commit;
import io.gramme.backup.format.Entry;
import java.io.IOException;
import java.io.Serial;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the cluster's change feed.
 *
 * @param atMillis the cluster time after the page's reads
 * @param position where the part stands after this page
 * @param silent the members whose logs the serving node cannot read
 */
public record Page(
        List<Entry> entries, String cluster, Home home, long atMillis, Commit.Part position, List<String> silent) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Assembles pages from the lines of one response. May run on that connection's thread. */
    public static final class Reader {
        private List<Entry> entries = new ArrayList<>();

        /**
         * Returns a page if the line ends one.
         *
         * @param line without its line end
         * @throws FeedError if the node has ended the feed
         */
        public @Nullable Page accept(byte[] line) throws IOException {
            Entry entry = Entry.parse(line);
            if (entry != null) {
                entries.add(entry);
                return null;
            }
            JsonNode event = JSON.readTree(line);
            return switch (event.path("type").asText()) {
                case "cursor" -> endPage(event);
                case "synced" -> null;
                case "error" -> throw new FeedError(event.path("problem"));
                default ->
                    throw new IOException("the node sent an event of the unknown type " + event.path("type")
                            + "; upgrade the backup agent");
            };
        }

        private Page endPage(JsonNode event) throws IOException {
            if (event.path("at").asLong() <= 0 || !event.path("copying").isBoolean()) {
                throw new IOException("the node's cursor event lacks at or copying");
            }
            boolean copying = event.path("copying").asBoolean();
            Commit.Part position = new Commit.Part(
                    event.path("cursor").asText(),
                    event.path("complete").asLong(),
                    copying,
                    copying ? event.path("copied").asDouble() : 1);
            List<String> silent = new ArrayList<>();
            event.path("silent").forEach(member -> silent.add(member.asText()));
            Page page = new Page(
                    entries,
                    event.path("cluster").asText(),
                    Home.parse(event),
                    event.path("at").asLong(),
                    position,
                    silent);
            entries = new ArrayList<>();
            return page;
        }
    }

    /** A problem document with which a node refuses or ends a feed. */
    public static final class FeedError extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        private final int status;

        public FeedError(JsonNode problem) {
            super(problem.path("detail").asText("the node reported an error"));
            this.status = problem.path("status").asInt();
        }

        /** Whether only a new initial copy helps. A cursor whose signing secret was removed gets 400, not 410. */
        public boolean refusesCursor() {
            return status == 410 || status == 400;
        }
    }
}
