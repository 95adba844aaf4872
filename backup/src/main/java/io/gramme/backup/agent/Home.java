package io.gramme.backup.agent;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The home region according to a node's ring.
 *
 * @param ring the number of that ring within its term
 * @param region the region's id
 */
public record Home(int term, long ring, int region) {
    /** A term of which no ring is known, so that each of its rings is newer. */
    static Home ofTerm(int term) {
        return new Home(term, -1, 0);
    }

    static Home parse(JsonNode json) {
        return new Home(
                json.path("term").asInt(),
                json.path("ring").asLong(),
                json.path("home").asInt());
    }

    boolean isNewerThan(Home other) {
        return term != other.term ? term > other.term : ring > other.ring;
    }
}
