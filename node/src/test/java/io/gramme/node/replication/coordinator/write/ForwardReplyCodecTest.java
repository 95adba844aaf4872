package io.gramme.node.replication.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.store.causality.MalformedRecordException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ForwardReplyCodecTest {
    @Test
    void everyFailureSurvivesARoundTrip() throws MalformedRecordException {
        for (Reason reason : Reason.values()) {
            for (Outcome outcome : Outcome.values()) {
                RequestFailure failure = RequestFailure.of(reason, outcome, "why");
                assertThat(ForwardReplyCodec.decode(ForwardReplyCodec.encode(failure)))
                        .isEqualTo(failure);
            }
        }
    }

    /** Nodes of earlier releases parse these strings. */
    @Test
    void encodesReasonAndOutcomeInUpperSnakeCase() {
        byte[] body = ForwardReplyCodec.encode(RequestFailure.of(Reason.NOT_ENOUGH_REPLICAS, Outcome.UNKNOWN, ""));
        assertThat(new String(body, StandardCharsets.ISO_8859_1)).contains("\23NOT_ENOUGH_REPLICAS", "\7UNKNOWN");
    }

    @Test
    void shortensADetailThatTheReceiverWouldReject() throws MalformedRecordException {
        RequestFailure failure = RequestFailure.of(Reason.INVALID_PATCH, Outcome.NONE, "\u20ac".repeat(400));

        RequestFailure received = (RequestFailure) ForwardReplyCodec.decode(ForwardReplyCodec.encode(failure));

        assertThat(received.reason()).isEqualTo(Reason.INVALID_PATCH);
        assertThat(received.detail()).isEqualTo("\u20ac".repeat(340) + "...");
    }
}
