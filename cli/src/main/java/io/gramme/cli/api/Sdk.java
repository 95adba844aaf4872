package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.GrammeClient;
import java.util.logging.LogManager;

/** Configures the SDK client for commands that send many requests. */
public final class Sdk {
    private Sdk() {}

    /** Disables library logging. Commands report failures themselves, so the logs would only repeat them. */
    static void silence() {
        LogManager.getLogManager().reset();
    }

    /** Applies the credentials to a builder. */
    static GrammeClient.Builder with(GrammeClient.Builder builder, Credentials credentials) {
        if (credentials.token() != null) {
            try {
                builder.token(credentials.token());
            } catch (IllegalArgumentException spaces) {
                throw new CommandFailure(ExitCodes.USAGE, String.valueOf(spaces.getMessage()));
            }
        }
        if (credentials.areForTls()) {
            // Loads the files now, to report any problem with them clearly.
            credentials.tls();
        }
        if (credentials.ca() != null) {
            builder.trust(credentials.ca());
        }
        if (credentials.cert() != null) {
            builder.certificate(credentials.cert(), credentials.key() == null ? credentials.cert() : credentials.key());
        }
        return builder;
    }

    /** A builder with the cluster's endpoints and the credentials, confined to the command's region. */
    public static GrammeClient.Builder builder(CliContext tool) {
        silence();
        GrammeClient.Builder builder = GrammeClient.builder();
        tool.bases().forEach(base -> builder.endpoint(base.toString()));
        with(builder, tool.target().credentials());
        String region = tool.http().region(tool.bases());
        return region == null ? builder : builder.region(region);
    }
}
