package io.gramme.node.base.isolation;

import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/**
 * Work that has failed recently and has not succeeded since.
 *
 * @param key {@code null} if the work did not concern one key
 * @param cause a few words without any stored value
 * @param sinceMillis the wall-clock time of the first failure
 */
public record FailingKey(Work work, @Nullable Key key, String cause, long sinceMillis, long failures) {
    /** Describes the problem, as a predicate of the node. */
    public String text() {
        String subject = key == null ? "" : " for key " + key.toString().replaceAll("\\p{Cntrl}", "?");
        return switch (work) {
            case SIZE -> "cannot store all concurrent values" + subject + ": " + cause;
            case DAMAGE -> "cannot read its record" + subject + ": " + cause;
            default -> "failed in a " + work.text() + " step" + subject + " (" + cause + ")";
        };
    }

    public String remedy() {
        return switch (work) {
            case SIZE -> "its replicas keep their values, but differ until you resolve or delete the key";
            case DAMAGE ->
                "start the owner that is down, and only if its disk is lost, give up the record with gramme cluster recover --lost; if no owner has an intact copy, put the missing files back, or see GrammeNodeUnwell in the runbook";
            case TASK -> "background work may have stopped: report the stack trace in its log, and restart it";
            default -> "report the stack trace in its log" + (key == null ? "" : ", and overwrite or delete the key");
        };
    }
}
