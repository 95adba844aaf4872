package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;

/**
 * Recognizes clusters that have no routes for collections, {@code clear} and {@code count}: those below feature level
 * 4. Their responses (404 and 409) must not be mistaken for a missing item or for siblings.
 */
public final class CollectionSupport {
    private static final String OLDER_NODE_PROBLEM = "no-such-route";
    private static final String LOWER_LEVEL_PROBLEM = "older-members";

    private CollectionSupport() {}

    /** Returns the response to a request on one of these routes, or throws if the cluster does not serve the route. */
    public static CliResponse requireSupported(CliResponse response) {
        return switch (response.problemType()) {
            case OLDER_NODE_PROBLEM -> throw olderNodeFailure(response);
            case LOWER_LEVEL_PROBLEM ->
                throw new CommandFailure(
                        ExitCodes.ERROR, String.valueOf(response.failure().getMessage()));
            default -> response;
        };
    }

    /** The failure for a response from a node that does not support collections. */
    public static CommandFailure olderNodeFailure(CliResponse response) {
        return new CommandFailure(
                ExitCodes.ERROR,
                NodeHttp.origin(response.baseUri()) + " does not support collections, clear or count: it runs an older"
                        + " release, or this is not its data port",
                "upgrade all nodes, then run gramme cluster upgrade");
    }

    /** Whether the response to a request on one of these routes shows that the cluster does not serve it. */
    public static boolean isUnsupported(CliResponse response) {
        String problem = response.problemType();
        return problem.equals(OLDER_NODE_PROBLEM) || problem.equals(LOWER_LEVEL_PROBLEM);
    }
}
