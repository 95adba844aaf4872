package io.gramme.node.api.http.exchange;

import io.vertx.core.http.HttpMethod;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Whether a change that arrived by HTTP may be one of several copies. Proxies, browsers and HTTP libraries resend
 * requests without marking them, and the client sees only the response to the last copy.
 */
public enum CopyRisk {
    /** The request is taken to be the only copy. */
    NONE,
    /** There may be other copies, which a key recognises by their request id. */
    WITH_ID,
    /** There may be other copies, and each is a change of its own. */
    WITHOUT_ID;

    private static final List<String> PROXY_AND_BROWSER_HEADERS =
            List.of("Via", "Forwarded", "X-Forwarded-For", "Origin");

    /** The refusals that the effect of an earlier copy can cause. */
    private static final Set<String> REFUSALS =
            Set.of("precondition-failed", "conflict", "context-required", "lock-held", "lock-lost");

    /** The refusals of a node that a setting has not reached. With an id, the coordinator decides their outcome. */
    private static final Set<String> MISSING_SETTINGS = Set.of("strong-disabled", "wrong-type");

    static CopyRisk of(HttpMethod method, @Nullable String path, Function<CharSequence, @Nullable String> headers) {
        if (!RepeatHeader.isMutating(method) || path == null || path.startsWith("/v1/admin/")) {
            return NONE;
        }
        // The ids of a batch are in its body, which a failing node may not have read.
        boolean hasId = headers.apply(Headers.IDEMPOTENCY_KEY) != null
                || headers.apply(Headers.SEQUENCE) != null
                || path.equals("/v1/batch");
        return of(hasId, headers);
    }

    /**
     * A request id announces that a change may be resent, and so does a proxy or a browser on its way. A client rules
     * copies out with {@code Gramme-Repeat: false}, but it cannot speak for those two.
     */
    static CopyRisk of(boolean hasId, Function<CharSequence, @Nullable String> headers) {
        if (PROXY_AND_BROWSER_HEADERS.stream().anyMatch(name -> headers.apply(name) != null)) {
            return hasId ? WITH_ID : WITHOUT_ID;
        }
        String repeat = headers.apply(Headers.REPEAT);
        return hasId && (repeat == null || RepeatHeader.isRepeat(repeat)) ? WITH_ID : NONE;
    }

    /**
     * Makes the outcome unknown if another copy may have succeeded. An invalid request fails in every copy.
     *
     * @param hasSender whether the change is a patch with a sequence. Its client must rule copies out, and the SDK
     *     relies on a definite {@code older-members} to send another form of the patch.
     */
    public Problem adjustOutcome(Problem problem, boolean hasSender) {
        if (this == WITHOUT_ID && (REFUSALS.contains(problem.type()) || MISSING_SETTINGS.contains(problem.type()))) {
            return problem.withUnknownOutcome();
        }
        boolean dependsOnNode = problem.retryable() || (problem.type().equals("older-members") && !hasSender);
        return this != NONE && dependsOnNode ? problem.forCopy() : problem;
    }
}
