package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.util.List;

/** The bucket settings that only the cluster's administrator may change. */
public final class BucketPolicies {
    public static final List<String> SETTINGS = List.of("quota", "share", "state", "protected");
    public static final String OPEN = "open";
    public static final String CLOSED = "closed";
    public static final String DROPPED = "dropped";

    private static final int LEVEL = 7;

    private BucketPolicies() {}

    /** The state in a bucket's settings. */
    public static String stateOf(JsonNode settings) {
        return settings.path("state").asText(OPEN);
    }

    /** Whether a request was refused because the cluster is below level 7. An older node reports an unknown field. */
    public static boolean isUnsupported(CliContext cli, CliResponse response) {
        if (!response.problemType().equals("invalid-parameter")) {
            return response.problemType().equals("older-members");
        }
        try {
            return AdminClient.of(cli).fetchStatus().featureLevel() < LEVEL;
        } catch (CommandFailure unknownLevel) {
            return false;
        }
    }

    /** Fails if the feature level is too low for the features. That status, 409, must not pass for a conflict. */
    public static void requireLevel(CliContext cli, CliResponse response, String features) {
        if (isUnsupported(cli, response)) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    features + " need feature level " + LEVEL + ", which the cluster has not reached",
                    "upgrade all nodes, then run gramme cluster upgrade");
        }
    }
}
