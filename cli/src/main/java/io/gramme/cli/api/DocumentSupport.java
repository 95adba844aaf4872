package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import org.jspecify.annotations.Nullable;

/** Recognizes merge buckets, and explains why a cluster or a bucket does not serve documents. */
public final class DocumentSupport {
    public static final String PATCH_CONTENT_TYPE = "application/vnd.gramme.patch+json";

    /** The value of the bucket setting {@code siblings} that makes the bucket's values documents. */
    public static final String MERGE = "merge";

    /** The problem code of a change of {@code siblings} that may discard values, and lacks consent. */
    public static final String CONSENT_REQUIRED = "consent-required";

    private static final String UPGRADE_REMEDY = "upgrade all nodes, then run gramme cluster upgrade";
    private static final int METHOD_NOT_ALLOWED = 405;

    private DocumentSupport() {}

    public static String settingsPath(String bucket) {
        return "/v1/buckets/" + KeyName.percentEncode(bucket);
    }

    /** The path for a change of settings, which may leave one value of each key if {@code discardsSiblings}. */
    public static String settingsPath(String bucket, boolean discardsSiblings) {
        return settingsPath(bucket) + (discardsSiblings ? "?discardSiblings=true" : "");
    }

    /**
     * The bucket's setting {@code siblings}: empty if it is not set, and {@code null} if the node did not return it.
     */
    public static @Nullable String siblingsSetting(CliContext cli, String bucket) {
        try {
            return siblingsSetting(cli.fetch(settingsPath(bucket)));
        } catch (CommandFailure e) {
            return null;
        }
    }

    /** The setting {@code siblings} in a bucket's settings; empty if it is not set. */
    public static String siblingsSetting(JsonNode settings) {
        return settings.path("siblings").asText("");
    }

    /** How to get a merge bucket, given another bucket and its setting {@code siblings}. */
    public static String remedy(String bucket, String siblings) {
        return siblings.isEmpty()
                ? "to make it one, permanently: gramme bucket set " + ShellQuoting.quoteIfNeeded(bucket)
                        + " siblings=merge"
                : "use another bucket, because siblings=" + siblings + " is permanent";
    }

    /** Throws the failure of a patch that was not applied. */
    public static void requireApplied(CliContext cli, KeyName name, CliResponse response) {
        String problem = response.problemType();
        if (response.status() == METHOD_NOT_ALLOWED || problem.equals("no-such-route")) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    NodeHttp.origin(response.baseUri()) + " does not support documents: it runs an older release, or"
                            + " this is not its data port",
                    UPGRADE_REMEDY);
        }
        if (problem.equals("wrong-type")) {
            String siblings = siblingsSetting(cli, name.bucket());
            if (siblings != null && !siblings.equals(MERGE)) {
                throw new CommandFailure(
                        ExitCodes.CONFLICT,
                        name.bucket() + " is not a merge bucket, so its values cannot be patched",
                        remedy(name.bucket(), siblings));
            }
        }
        requireLevel(response).orFail();
    }

    /** Returns the response, unless the feature level is too low. That status, 409, must not pass for a conflict. */
    public static CliResponse requireLevel(CliResponse response) {
        return requireLevel(response, "documents");
    }

    /** Like {@link #requireLevel(CliResponse)}, for another feature of that level, named in the plural. */
    public static CliResponse requireLevel(CliResponse response, String feature) {
        if (response.problemType().equals("older-members")) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    feature + " need feature level 4, which the cluster has not reached",
                    UPGRADE_REMEDY);
        }
        return response;
    }

    /** Whether a merge bucket has refused a value that any other bucket accepts, given a problem's type or its URI. */
    public static boolean isInvalidDocument(String problemType) {
        return problemType.matches("(.*/)?(invalid-patch|document-too-large)");
    }
}
