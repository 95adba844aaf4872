package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.format.StoreId;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;

/** The admin routes of backups. */
final class BackupRoutes {
    static final String STATUS = "/v1/admin/backup";
    static final String SOURCE = STATUS + "/source";
    static final String PROGRESS = STATUS + "/progress";
    static final String VERIFICATION = STATUS + "/verification";

    private BackupRoutes() {}

    /** Returns a successful response, and explains that of a cluster that has no backups yet. */
    static CliResponse require(CliResponse response) {
        if (response.problemType().equals("no-such-route")
                || response.problemType().equals("older-members")) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "backups need feature level 5, which the cluster has not reached",
                    "upgrade all nodes, then run gramme cluster upgrade");
        }
        return response.orFail();
    }

    /** The location in a status document, without the id of its store. */
    static String locationOf(JsonNode status) {
        return StoreId.locationOf(status.path("location").asText());
    }

    /** The refusal to begin a new backup where the cluster has recorded one. */
    static CommandFailure vanished(String location) {
        return new CommandFailure(
                ExitCodes.ERROR,
                "the cluster was backed up to " + location + ", which is now empty; its volume may not be mounted",
                "to begin a new backup there: gramme backup stop --no-wait, then gramme backup start "
                        + ShellQuoting.quoteIfNeeded(location) + " with the same options");
    }
}
