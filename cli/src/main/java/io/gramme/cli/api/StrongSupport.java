package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Enables strong keys, and recognizes clusters that do not serve them. The responses of those clusters (404 and 409)
 * must not be mistaken for a missing key or a failed condition.
 */
public final class StrongSupport {
    /** The field of the ring and the cluster document that reports whether strong keys are enabled. */
    public static final String ENABLED_FIELD = "strongKeys";

    private static final int MIN_FEATURE_LEVEL = 4;
    private static final String ENABLE_COMMAND = "gramme cluster enable strong";
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(15);

    private StrongSupport() {}

    /** Returns the response to a request for a strong key or a lock, or throws if the cluster does not serve them. */
    public static CliResponse requireSupported(CliResponse response) {
        CommandFailure failure = unsupportedFailure(response.problemType());
        if (failure != null) {
            throw failure;
        }
        return response;
    }

    /** Whether the response shows that the cluster has no strong keys. */
    public static boolean isUnsupported(CliResponse response) {
        return unsupportedFailure(response.problemType()) != null;
    }

    /** The failure for a problem type that means that the cluster has no strong keys; {@code null} for any other. */
    public static @Nullable CommandFailure unsupportedFailure(String problem) {
        return switch (problem) {
            case "no-such-route" -> olderNodeFailure();
            case "older-members" -> lowerLevelFailure();
            case "strong-disabled" ->
                new CommandFailure(
                        ExitCodes.ERROR, "strong keys and locks are not enabled in this cluster", ENABLE_COMMAND);
            default -> null;
        };
    }

    /** Throws unless the cluster that this status document describes can enable strong keys. */
    public static void requireLevel(ClusterStatus cluster) {
        if (cluster.strongKeys() == null) {
            throw olderNodeFailure();
        }
        if (cluster.featureLevel() < MIN_FEATURE_LEVEL) {
            throw lowerLevelFailure();
        }
    }

    private static CommandFailure lowerLevelFailure() {
        return new CommandFailure(
                ExitCodes.ERROR,
                "strong keys and locks need feature level " + MIN_FEATURE_LEVEL + ", which the cluster has not reached",
                "gramme cluster upgrade, then " + ENABLE_COMMAND);
    }

    /** The failure for a response from a node that does not support strong keys. */
    public static CommandFailure olderNodeFailure() {
        return new CommandFailure(
                ExitCodes.ERROR,
                "the node does not support strong keys or locks: it runs an older release, or the address has the"
                        + " wrong port",
                "upgrade all nodes, then run gramme cluster upgrade and " + ENABLE_COMMAND);
    }

    /**
     * Enables strong keys and waits until the live members have the new ring, so that the next command can use them on
     * any node.
     *
     * @return false if a live member did not confirm the change in time
     */
    public static boolean enable(AdminClient node) {
        CliRequest request = new CliRequest("POST", "/v1/admin/cluster/strong", Map.of(), new byte[0]);
        requireSupported(node.send(request)).orFail();
        long deadlineNanos = System.nanoTime() + PROPAGATION_TIMEOUT.toNanos();
        try {
            for (Member member : node.fetchStatus().members()) {
                if (member.isAlive() && !awaitEnabled(node.connectTo(member), deadlineNanos)) {
                    return false;
                }
            }
            return true;
        } catch (CommandFailure e) {
            return false;
        }
    }

    private static boolean awaitEnabled(AdminClient member, long deadlineNanos) {
        while (!member.fetchStatus().hasStrongKeys()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            Await.pause();
        }
        return true;
    }
}
