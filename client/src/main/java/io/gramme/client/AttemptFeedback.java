package io.gramme.client;

import io.gramme.client.transport.RawAnswer;
import org.jspecify.annotations.Nullable;

/**
 * Applies the result of one attempt to the state that guides later requests: its node, its region and the hedges. It
 * also counts if the request has already ended.
 *
 * @param kind {@code null} if the attempt's latency does not guide hedges
 */
record AttemptFeedback(
        RequestDispatcher requests,
        Call call,
        Hedging.@Nullable Kind kind,
        RegionNodes nodes,
        Node node,
        long startNanos) {
    /** @param received {@code null} if no response has arrived */
    void apply(@Nullable RawAnswer received, long nowNanos) {
        RawAnswer response =
                received != null && call.path().equals(Paths.BATCH) ? BatchResults.asOneOutage(received) : received;
        if (response == null
                || ErrorMapper.detectForeignResponse(response) != null
                || ErrorMapper.isUnavailable(response)) {
            node.onUnavailable(startNanos, nowNanos);
            nodes.onUnavailable();
        } else {
            onResponse(response, nowNanos);
        }
        nodes.onResult(node, response);
    }

    private void onResponse(RawAnswer response, long nowNanos) {
        int status = response.status();
        node.readClock(response, nowNanos);
        if (ErrorMapper.cannotServe(response)) {
            node.onUnavailable(startNanos, nowNanos);
            nodes.onUnavailable();
        } else if (ErrorMapper.isRetryable(status) || call.isClearOrCount()) {
            onRetryableError(response, nowNanos);
        } else {
            node.onCompleted(nowNanos - startNanos, nowNanos);
            if (kind != null && (status < 400 || call.isRead())) {
                kind.onCompleted(nowNanos - startNanos, response.header("gramme-time") != null);
            }
        }
        if (call.isPatch()) {
            node.onPatchResponse(ErrorMapper.mayLackQuorum(status), nowNanos);
        }
        if (ErrorMapper.mayLackQuorum(status)) {
            requests.regions().onFailure(nodes);
        } else if (status < 300 && !call.isRead() && call.key() != null) {
            requests.regions().onWriteAcknowledged(nodes);
        }
    }

    private void onRetryableError(RawAnswer response, long nowNanos) {
        node.onRetryableError();
        if (response.status() == ErrorMapper.INSUFFICIENT_STORAGE) {
            node.onDiskFull(nowNanos);
            nodes.onDiskFull();
        } else if (ErrorMapper.isOverloaded(response)) {
            node.onOverloaded(startNanos, nowNanos);
            requests.hedging().budget().empty();
        }
    }
}
