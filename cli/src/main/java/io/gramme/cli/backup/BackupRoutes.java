package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.format.StoreId;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.output.Json;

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

    static JsonNode fetch(AdminClient admin, String route) {
        return require(admin.get(route)).json();
    }

    static boolean isOn(JsonNode status) {
        return status.path("state").asText().equals("on");
    }

    /**
     * The time until which the backup must be complete to have every write that was acknowledged before a source
     * document. Another region's writes reach the backup through the home region.
     */
    static long presentMillis(JsonNode source) {
        return source.path("time").asLong()
                + Json.list(source.path("regionLagMillis"), JsonNode::asLong).stream()
                        .reduce(0L, Math::max);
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
