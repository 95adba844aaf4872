package io.gramme.node.api.health;

/**
 * One problem of one node or region.
 *
 * @param member the node's name, or the region's for a problem of a whole region; empty for one of the backup
 * @param reason a stable code for programs, such as {@code dead}
 * @param text a description that contains that name
 * @param remedy the remedy: a command to run or a place to check
 */
public record HealthReason(String member, String reason, String text, String remedy) {
    /** Returns the description followed by the remedy. */
    public String textWithRemedy() {
        return text + "; " + remedy;
    }
}
