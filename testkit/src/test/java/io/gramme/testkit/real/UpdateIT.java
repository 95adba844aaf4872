package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Versioned;
import io.gramme.client.WriteOptions;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The SDK's update against real nodes. */
@WithGramme
class UpdateIT {
    record Guest(String name) {}

    @Test
    void keepsTheExpiryTimeAndUnknownFields(GrammeClient gramme) {
        Bucket<String, String> textBucket = gramme.bucket("updates", Codec.utf8(), Codec.utf8());
        textBucket.put(
                "k",
                "{\"room\":7,\"name\":\"a\"}",
                Context.none(),
                WriteOptions.defaults().withTtl(Duration.ofHours(5)));
        Instant expires = textBucket.get("k").orElseThrow().expires();

        gramme.bucket("updates", Codec.utf8(), Codec.json(Guest.class))
                .update("k", () -> new Guest(""), old -> new Guest("b"));

        Versioned<String> updated = textBucket.get("k").orElseThrow();
        assertThat(updated.value()).isEqualTo("{\"room\":7,\"name\":\"b\"}");
        assertThat(updated.expires()).isBetween(expires.minusSeconds(60), expires.plusSeconds(60));
    }
}
