package io.gramme.node.store.storage;

/**
 * An unreadable part of a sorted run. Its keys are unknown until the run is rebuilt from the log.
 *
 * @param run the name of the sorted run
 * @param page the page number within the run, or -1 for the whole run
 * @param reason a description for the log
 */
public record IndexDamage(String run, int page, String reason) {
    /** The page number that denotes the whole sorted run. */
    public static final int WHOLE_RUN = -1;
}
