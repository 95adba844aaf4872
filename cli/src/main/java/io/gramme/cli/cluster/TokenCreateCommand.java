package io.gramme.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates an access token. */
@Command(
        name = "create",
        description = "Creates an access token and prints it once; nodes store only its hash. Once the first"
                + " token exists,"
                + " the cluster rejects clients without a token.")
final class TokenCreateCommand implements Callable<Integer> {
    private final CliContext cli;

    @Parameters(paramLabel = "NAME", description = "The token's name, which appears in logs and audit events.")
    String name = "";

    @Option(
            names = "--allow",
            required = true,
            split = ",",
            paramLabel = "WHAT",
            description = "Permissions: one or more of read, write, admin and backup.")
    List<String> permissions = List.of();

    @Option(
            names = "--buckets",
            split = ",",
            paramLabel = "BUCKET",
            description = "Restricts the token to these buckets (default: all).")
    List<String> buckets = List.of();

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            description = "Period after which the token expires, such as 90d (default: never).")
    @Nullable
    String expires;

    @Option(
            names = "--requests",
            paramLabel = "RATE",
            description = "Request rate limit per node, such as 100/s (default: unlimited).")
    @Nullable
    String requestRate;

    @Option(
            names = "--bytes",
            paramLabel = "RATE",
            description = "Bandwidth limit per node, such as 10MB/s (default: unlimited).")
    @Nullable
    String bytes;

    @Option(
            names = "--charge-work",
            description = "Makes the limits count work too: each operation of a batch, each key that a clear deletes,"
                    + " and the record that a patch rewrites.")
    boolean chargeWork;

    TokenCreateCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() {
        ObjectNode body = Json.object().put("name", name);
        permissions.forEach(body.putArray("allow")::add);
        if (!buckets.isEmpty()) {
            buckets.forEach(body.putArray("buckets")::add);
        }
        putIfSet(body, "expires", expires);
        putIfSet(body, "requests", requestRate);
        putIfSet(body, "bytes", bytes);
        if (chargeWork && requestRate == null && bytes == null) {
            throw CommandFailure.usage("--charge-work needs a limit to charge; add --requests or --bytes");
        }
        CliResponse response =
                AdminClient.of(cli).post(TokenCommand.ROUTE, chargeWork ? body.put("chargeWork", true) : body);
        if (chargeWork) {
            BucketPolicies.requireLevel(cli, response, "tokens with --charge-work");
        }
        JsonNode created = response.orFail().json();
        cli.console().document(created, () -> created.path("token").asText() + "\n");
        if (cli.console().isTable()) {
            cli.console().note("store this token now; it cannot be shown again");
        }
        TokenCommand.printWarnings(cli, created);
        return ExitCodes.OK;
    }

    private static void putIfSet(ObjectNode body, String field, @Nullable String value) {
        if (value != null) {
            body.put(field, value);
        }
    }
}
