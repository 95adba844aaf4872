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
    public static final String ENABLED = "strongKeys";

    private static final int LEVEL = 4;
    private static final String ENABLE = "gramme cluster enable strong";
    private static final Duration SPREADING = Duration.ofSeconds(15);

    private StrongSupport() {}

    /** Returns the response to a request for a strong key or a lock, or throws if the cluster does not serve them. */
    public static CliResponse require(CliResponse response) {
        CommandFailure lacking = lacking(response.problem());
        if (lacking != null) {
            throw lacking;
        }
        return response;
    }

    /** Whether the response shows that the cluster has no strong keys. */
    public static boolean isLacking(CliResponse response) {
        return lacking(response.problem()) != null;
    }

    /** The failure for a problem type that means that the cluster has no strong keys; {@code null} for any other. */
    public static @Nullable CommandFailure lacking(String problem) {
        return switch (problem) {
            case "no-such-route" -> olderNode();
            case "older-members" -> lowerLevel();
            case "strong-disabled" ->
                new CommandFailure(ExitCodes.ERROR, "strong keys and locks are not enabled in this cluster", ENABLE);
            default -> null;
        };
    }

    /** Throws unless the cluster that this status document describes can enable strong keys. */
    public static void requireLevel(ClusterStatus cluster) {
        if (cluster.strongKeys() == null) {
            throw olderNode();
        }
        if (cluster.level() < LEVEL) {
            throw lowerLevel();
        }
    }

    private static CommandFailure lowerLevel() {
        return new CommandFailure(
                ExitCodes.ERROR,
                "strong keys and locks need feature level " + LEVEL + ", which the cluster has not reached",
                "gramme cluster upgrade, then " + ENABLE);
    }

    /** The failure for a response from a node that does not know about strong keys. */
    public static CommandFailure olderNode() {
        return new CommandFailure(
                ExitCodes.ERROR,
                "the node does not support strong keys or locks: it runs an older release, or the address has the"
                        + " wrong port",
                "upgrade all nodes, then run gramme cluster upgrade and " + ENABLE);
    }

    /**
     * Enables strong keys and waits until the live members have the new ring, so that the next command can use them on
     * any node.
     *
     * @return false if a live member did not confirm the change in time
     */
    public static boolean enable(AdminClient node) {
        CliRequest request = new CliRequest("POST", "/v1/admin/cluster/strong", Map.of(), new byte[0]);
        require(node.send(request)).orFail();
        long deadline = System.nanoTime() + SPREADING.toNanos();
        try {
            for (Member member : node.cluster().members()) {
                if (member.isAlive() && !awaitEnabled(node.to(member), deadline)) {
                    return false;
                }
            }
            return true;
        } catch (CommandFailure unreachable) {
            return false;
        }
    }

    private static boolean awaitEnabled(AdminClient member, long deadlineNanos) {
        while (!member.cluster().hasStrongKeys()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                return false;
            }
            Await.pause();
        }
        return true;
    }
}
