package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.client.GrammeClient;
import java.util.logging.LogManager;

/** Configures the SDK client for commands that send many requests. */
public final class Sdk {
    private Sdk() {}

    /** Disables library logging. Commands report failures themselves, so the logs would only repeat them. */
    static void disableLogging() {
        LogManager.getLogManager().reset();
    }

    /** Applies the credentials to a builder. */
    static GrammeClient.Builder applyCredentials(GrammeClient.Builder builder, Credentials credentials) {
        if (credentials.token() != null) {
            try {
                builder.token(credentials.token());
            } catch (IllegalArgumentException e) {
                throw CommandFailure.usage(String.valueOf(e.getMessage()));
            }
        }
        if (credentials.hasTlsOptions()) {
            // Loads the files now, to report any problem with them clearly.
            credentials.loadTls();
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
    public static GrammeClient.Builder builder(CliContext cli) {
        disableLogging();
        GrammeClient.Builder builder = GrammeClient.builder();

        applyCredentials(builder, cli.target().credentials());
        String region = cli.http().resolveRegion(cli.baseUris());
        // The SDK finds and checks the other members itself.
        cli.http().guard().endpoints().forEach(endpoint -> builder.endpoint(endpoint.toString()));
        return region == null ? builder : builder.region(region);
    }
}
