package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.output.Json;
import java.util.stream.Collectors;

/** Shows a restore's plan, warns of what it leaves out, and asks for confirmation or refuses it. */
record RestoreReview(RestoreJob job) {
    /** Shows the plan, and returns it as a document if it may be executed. */
    ObjectNode confirm(RestorePlan plan) {
        if (plan.changedStrongKeys > 0 && !job.cluster.hasStrongKeys()) {
            throw RestoreJob.refusal(
                    "the backup has strong keys, which are not enabled in this cluster",
                    "gramme cluster enable strong, or leave them out with --no-strong");
        }
        long missingKeys = plan.count(RestoreAction.CREATE);
        if (job.note.isImplicit
                && !job.command.inPlace
                && missingKeys > 0
                && plan.lastRestoredMillis > job.note.lastWriteMillis) {
            throw RestoreJob.refusal(
                    "another run has continued this restore, so the keys that the target lacks (" + missingKeys
                            + ") may have been deleted since",
                    "to restore them even if they were deleted: " + job.resume);
        }
        ObjectNode counts = plan.counts();
        boolean isEmpty = plan.refusedKeys == 0 && counts.valueStream().allMatch(count -> count.asLong() == 0);
        if (!job.selection.all && !job.changesMetadata() && isEmpty) {
            throw job.selection.notFound(job.point);
        }
        ObjectNode report = show(counts);
        warn(plan);
        job.settings.requireUnprotected(plan.count(RestoreAction.DELETE));
        if (plan.changedStrongKeys > 0 && job.command.inPlace && !job.command.strong) {
            throw RestoreJob.refusal(
                    "the restore would change strong keys (" + plan.changedStrongKeys
                            + "), whose counters could then repeat numbers",
                    "pass --strong to restore them too, or --no-strong to leave them as they are");
        }
        if (!job.command.dryRun
                && (plan.changedKeys > 0
                        || job.changesMetadata()
                        || job.settings.hasPolicies()
                        || job.command.tokens)) {
            job.command.confirm();
        }
        return report;
    }

    private ObjectNode show(ObjectNode counts) {
        ObjectNode report = Json.object()
                .put("at", job.point.atMillis())
                .put("complete", job.point.completeMillis())
                .put("dryRun", job.command.dryRun)
                .<ObjectNode>setAll(counts);
        ArrayNode regions = report.putArray("regions");
        job.point
                .regionLagMillis()
                .forEach((name, lag) -> regions.addObject().put("name", name).put("lagMillis", lag));
        report.putArray("conflictingKeys");
        report.put("changedSettings", job.settings.count()).put("createdIndexes", job.indexes.count());
        String text = "state " + BackupSelection.describe(job.point) + "\n"
                + (job.later == null
                        ? ""
                        : "sparing writes and deletes after " + PointInTime.format(job.later.untilMillis) + "\n")
                + job.settings.planText() + job.indexes.planText()
                + (job.command.tokens ? "the saved access tokens are merged last\n" : "")
                + counts.properties().stream()
                        .map(count -> count.getKey() + ": " + count.getValue())
                        .collect(Collectors.joining(", "));
        if (job.command.dryRun) {
            job.console.document(report, () -> text + "\n");
        } else if (job.cli.yes) {
            job.console.note(text);
        } else {
            job.console.error(text);
        }
        return report;
    }

    private void warn(RestorePlan plan) {
        long behindMillis = job.point.atMillis() - job.point.completeMillis();
        if (behindMillis > RestoreJob.NOTABLE_LAG_MILLIS) {
            job.console.warn("the backup was behind: writes of the last " + behindMillis / 1_000
                    + " s before that time may be missing");
        }
        if (job.later != null && job.later.knownUntilMillis < job.startMillis && plan.changedKeys > 0) {
            job.console.warn("the backup may lack changes after " + PointInTime.format(job.later.knownUntilMillis)
                    + ", so the restore may not spare a key that was deleted, or changed and changed back, since then");
        }
        if (job.later != null && plan.count(RestoreAction.SPARE) > 0) {
            job.console.warn("keys that changed after --until are left as they are (" + plan.count(RestoreAction.SPARE)
                    + "); -v names them"
                    + (job.command.resume == null
                            ? ". If a restore on another machine wrote them, add the --resume that it printed"
                            : ""));
        } else if (job.note.keepsKeys && plan.count(RestoreAction.SPARE) > 0) {
            job.console.warn("existing keys that differ from the backup are kept (" + plan.count(RestoreAction.SPARE)
                    + "); -v names them");
        }
        if (plan.expiredKeys > 0) {
            job.console.warn("values that have expired since are left out; --shift-ttl restores them"
                    + (job.command.inPlace ? "" : ", but needs an empty target too"));
        }
    }
}
