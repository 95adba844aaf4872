package io.gramme.cli.api;

import io.gramme.cli.api.NodeHttp.CliRequest;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends one patch, and retries it on the other endpoints. All attempts have the request's {@code Idempotency-Key}, so
 * the patch counts once. A failure has exit code 6 exactly if the patch may have been applied. One instance serves one
 * request.
 */
public final class PatchSender {
    public static final String CONTENT_TYPE = "application/vnd.gramme.patch+json";

    /** Nodes recognize a repeat that arrives within 60 s of the first attempt; the rest is for connecting. */
    private static final Duration RETRY_WINDOW = Duration.ofSeconds(40);

    private final NodeHttp http;
    private final CliRequest request;
    private final Attempts attempts;
    private @Nullable URI responded;

    PatchSender(NodeHttp http, List<URI> bases, CliRequest request, Duration window) {
        this.http = http;
        this.request = request;
        this.attempts = new Attempts(http.responsiveFirst(bases), request, window);
    }

    /** Returns the response to the patch, which is a success or a definite refusal. */
    public static CliResponse send(NodeHttp http, List<URI> bases, KeyName name, CliRequest request) {
        return new PatchSender(http, bases, request, RETRY_WINDOW).send(name);
    }

    /** A retry stays in the region of the first node that responded, whose failure may not have named it. */
    private CliResponse attempt(URI node) {
        if (responded != null && !responded.equals(node)) {
            http.region(List.of(responded, node));
        }
        Map<String, String> headers = new LinkedHashMap<>(request.headers());
        if (attempts.mayHaveBeenApplied()) {
            headers.put("Gramme-Repeat", "true");
        }
        CliResponse response =
                http.send(node, new CliRequest(request.method(), request.path(), headers, request.body()));
        responded = responded == null && !NodeHttp.isNotServing(response) ? node : responded;
        return response;
    }

    CliResponse send(KeyName name) {
        return attempts.run(this::attempt, attempts::isDefiniteRefusal, CliResponse::attemptFailure)
                .orElseThrow(() -> attempts.failure(
                        "the patch",
                        "running the command again may apply it twice; first check with gramme get "
                                + name.arguments()));
    }
}
