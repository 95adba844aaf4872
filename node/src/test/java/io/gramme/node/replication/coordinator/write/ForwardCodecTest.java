package io.gramme.node.replication.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.Options;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Pins the bytes of forwarded writes, which nodes of different releases exchange during a rolling upgrade. */
class ForwardCodecTest {
    private static final RequestId ID = new RequestId(1, 2);
    private static final Mutation PUT = new Mutation.Put(Content.value(ValueBytes.of("v"), "text/plain", 1_000)
            .withMetadata(Map.of("a", "b"))
            .expiringAt(2_000));

    @Test
    void encodesABlindPut() throws MalformedRecordException {
        assertEncoding(
                PUT,
                null,
                Options.DEFAULT,
                "010162016b00000000000000000100000000000000020000000172d00fd00f0401016101620176");
    }

    @Test
    void encodesAConditionalPut() throws MalformedRecordException {
        Options options = new Options(2, 1, new Preconditions(List.of("e"), false, true), true);
        assertEncoding(
                PUT,
                CausalContext.EMPTY,
                options,
                "010162016b1a0000000000000000000001000000000000000203020101650172d00fd00f0401016101620176");
    }

    @Test
    void encodesADeleteWithAContext() throws MalformedRecordException {
        assertEncoding(
                new Mutation.Delete(1_000, false),
                CausalContext.EMPTY,
                Options.DEFAULT,
                "010162016b03000000000000000000000100000000000000020000000172d00f");
    }

    @Test
    void encodesAForcedDelete() throws MalformedRecordException {
        Options options = new Options(null, 0, new Preconditions(List.of(), true, false), false);
        assertEncoding(
                new Mutation.Delete(1_000, true),
                null,
                options,
                "010162016b25000000000000000100000000000000020001000172d00f");
    }

    @Test
    void encodesTheRegionsInASecondVersion() throws MalformedRecordException {
        assertEncoding(
                PUT,
                null,
                Options.DEFAULT.withRegions(RegionQuorum.EACH),
                "0204656163680162016b00000000000000000100000000000000020000000172d00fd00f0401016101620176");
    }

    @Test
    void encodesARepeatInAThirdVersion() throws MalformedRecordException {
        String firstVersionHex = "010162016b00000000000000000100000000000000020000000172d00fd00f0401016101620176";
        assertEncoding(
                PUT, null, Options.DEFAULT.withRetryStatus(WriteRequest.RetryStatus.REPEAT), "0300" + firstVersionHex);
        assertEncoding(
                PUT, null, Options.DEFAULT.withRetryStatus(WriteRequest.RetryStatus.LATE), "0301" + firstVersionHex);
    }

    @Test
    void encodesAStartTimeInAFifthVersion() throws MalformedRecordException {
        assertEncoding(
                PUT,
                null,
                Options.DEFAULT,
                0x1234,
                "050000000000001234010162016b00000000000000000100000000000000020000000172d00fd00f0401016101620176");
    }

    private static void assertEncoding(Mutation mutation, @Nullable CausalContext context, Options options, String hex)
            throws MalformedRecordException {
        assertEncoding(mutation, context, options, 0, hex);
    }

    private static void assertEncoding(
            Mutation mutation, @Nullable CausalContext context, Options options, long startByMillis, String hex)
            throws MalformedRecordException {
        WriteRequest request =
                new WriteRequest(Key.of("b", "k"), mutation, context, ID, options, "r", Deadline.after(500));
        assertThat(HexFormat.of().formatHex(ForwardCodec.encode(request, ID, startByMillis)))
                .isEqualTo(hex);
        assertThat(ForwardCodec.decode(HexFormat.of().parseHex(hex), request.timeline(), decodedMillis -> {
                    assertThat(decodedMillis).isEqualTo(startByMillis);
                    return request.deadline();
                }))
                .isEqualTo(request);
    }
}
