package io.gramme.cli.importer;

import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CommandFailure;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A value with its request id.
 *
 * @param isMerged whether it is an exported document or sibling, which concurrent writes can take beyond a limit
 */
record ValueWithId(ImportValue value, String id, boolean isMerged) {
    ValueWithId withNewId() {
        return new ValueWithId(value, UUID.randomUUID().toString(), isMerged);
    }

    /** Writes the value with a single request, and repeats it as an oversize put if a merged value is rejected. */
    CliResponse put(
            ImportRequests requests,
            KeyName name,
            @Nullable Integer w,
            Map<String, String> conditions,
            boolean isRepeat) {
        try {
            return requests.write(name, id, request(requests, name, w, conditions, false), isRepeat);
        } catch (RejectedRecord rejection) {
            if (!isMerged || rejection.overflowsIndex) {
                throw rejection;
            }
            try {
                return requests.write(name, id, request(requests, name, w, conditions, true), isRepeat);
            } catch (CommandFailure failure) {
                // Older clusters refuse an oversize put, so the first rejection names the cause.
                throw failure.isTransient() ? failure : rejection;
            }
        }
    }

    private CliRequest request(
            ImportRequests requests,
            KeyName name,
            @Nullable Integer w,
            Map<String, String> conditions,
            boolean oversize) {
        Map<String, String> headers = new LinkedHashMap<>(conditions);
        if (value.contentType() != null) {
            headers.put("Content-Type", value.contentType());
        }
        value.metadata().forEach((field, text) -> headers.put("Gramme-Meta-" + field, text));

        QueryStringBuilder query = new QueryStringBuilder()
                .add("w", name.strong() ? null : w)
                .add("ttl", value.remainingTtl())
                .add("oversize", oversize ? "true" : null)
                .add("timeout", requests.timeoutParameter());
        return new CliRequest("PUT", name.valuePath() + query, headers, value.bytes());
    }
}
