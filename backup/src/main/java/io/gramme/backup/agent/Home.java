package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.format.Commit;

/**
 * The home region according to a ring.
 *
 * @param ring the number of that ring within its term
 * @param region the region's id
 */
public record Home(int term, long ring, int region) {
    public static final Home UNKNOWN = new Home(0, -1, 0);

    /** Reads a source document or a cursor line. */
    public static Home parse(JsonNode json) {
        return new Home(
                json.path("term").asInt(),
                json.path("ring").asLong(),
                json.path("home").asInt());
    }

    static Home of(Commit commit) {
        return new Home(commit.term(), commit.ring(), commit.home());
    }

    public Home orNewer(Home other) {
        boolean isOtherNewer = other.term != term ? other.term > term : other.ring > ring;
        return isOtherNewer ? other : this;
    }

    /**
     * Whether a node with this ring would present old data as the cluster's latest state. Nodes that a recovery has
     * declared lost may return with the old term, and a plan can drop a home region that is cut off without a new term.
     */
    public boolean isOutdatedBy(Home newest) {
        return term != newest.term || region != newest.region;
    }
}
