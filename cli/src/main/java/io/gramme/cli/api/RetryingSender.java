package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.RetryPolicy.Wording;
import io.gramme.client.RetryRules;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Sends a patch, or a request for a strong key or a lock, to one endpoint after another. Serves one request. */
public final class RetryingSender implements RetryPolicy.Attempt {
    private static final int MAX_FAILURES = 3;

    /** Nodes recognize a repeated patch within 60 s of its first attempt; the rest is for connecting. */
    private static final Duration PATCH_WINDOW = Duration.ofSeconds(40);

    private static final String NOT_APPLIED = "nothing was changed";

    private final NodeHttp http;
    private final List<URI> baseUris;
    private final CliRequest request;
    private @Nullable URI firstResponder;

    private RetryingSender(NodeHttp http, List<URI> baseUris, CliRequest request) {
        this.http = http;
        this.baseUris = http.responsiveFirst(baseUris);
        this.request = request;
    }

    /** Returns the response to a read, which may be a refusal such as 404. */
    public static CliResponse strongRead(CliContext cli, CliRequest request) {
        RetryingSender sender = new RetryingSender(cli.http(), cli.baseUris(), request);
        CliResponse response = sender.policy(RetryRules.forRead()).send(sender);
        if (response.status() >= 500) {
            throw response.attemptFailure(true);
        }
        return StrongSupport.requireSupported(response);
    }

    /**
     * Returns the response to a change, which is a success or a definite refusal.
     *
     * @param checkCommand the command that shows the result if the outcome is unknown
     */
    public static CliResponse strongChange(CliContext cli, CliRequest request, String checkCommand) {
        RetryingSender sender = new RetryingSender(cli.http(), cli.baseUris(), request);
        String remedy = "before you repeat it, check the result with " + checkCommand;
        return StrongSupport.requireSupported(
                sender.policy(RetryRules.forStrongChange(UUID.randomUUID().toString(), System.currentTimeMillis()))
                        .sendChange(sender, response -> false, new Wording("the change", NOT_APPLIED, remedy, true)));
    }

    /** Returns the response to a patch with an {@code Idempotency-Key}, which is a success or a definite refusal. */
    public static CliResponse patch(NodeHttp http, List<URI> baseUris, KeyName name, CliRequest request) {
        return patch(http, baseUris, name, request, PATCH_WINDOW);
    }

    static CliResponse patch(NodeHttp http, List<URI> baseUris, KeyName name, CliRequest request, Duration window) {
        RetryingSender sender = new RetryingSender(http, baseUris, request);
        String remedy =
                "running the command again may apply it twice; first check with gramme get " + name.toCliArguments();
        return sender.policy(RetryRules.forPatch())
                .repeatableFor(window)
                .sendChange(sender, response -> false, new Wording("the patch", NOT_APPLIED, remedy, false));
    }

    private RetryPolicy policy(RetryRules rules) {
        return new RetryPolicy(rules).across(baseUris.size(), MAX_FAILURES).within(http.timeout());
    }

    @Override
    public CliResponse send(int number, Map<String, String> headers) {
        URI node = baseUris.get(number % baseUris.size());
        if (request.isPatch() && firstResponder != null && !firstResponder.equals(node)) {
            // A retry stays in the region of the first node that responded, whose failure may not have named it.
            http.resolveRegion(List.of(firstResponder, node));
        }
        try {
            CliResponse response = http.send(node, request.withHeaders(headers));
            firstResponder = firstResponder == null && !response.isNotServing() ? node : firstResponder;
            return response;
        } catch (NodeHttp.NoNodeReachable unreachable) {
            // The policy reports this only if no attempt reaches a node.
            throw new NodeHttp.NoNodeReachable(
                    baseUris.stream().map(NodeHttp::origin).collect(Collectors.joining(", ")));
        }
    }
}
