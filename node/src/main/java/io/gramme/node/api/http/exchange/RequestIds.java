package io.gramme.node.api.http.exchange;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.KeyHash;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Generates ids for logs and responses: 16 hexadecimal digits, unique enough to search a day's log. */
public final class RequestIds {
    private long next;

    public RequestIds(Randomness randomness) {
        next = randomness.nextLong();
    }

    /** Hashes a client's idempotency key to a 128-bit request id. */
    public static RequestId ofIdempotencyKey(String idempotencyKey) {
        byte[] bytes = idempotencyKey.getBytes(StandardCharsets.UTF_8);
        return new RequestId(KeyHash.of(new byte[] {1}, bytes), KeyHash.of(new byte[] {2}, bytes));
    }

    public String next() {
        return HexFormat.of().toHexDigits(next++);
    }
}
