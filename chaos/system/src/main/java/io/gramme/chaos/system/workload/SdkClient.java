package io.gramme.chaos.system.workload;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** An application that uses the SDK. */
public record SdkClient(GrammeClient client) implements Client, AutoCloseable {
    /** Creates a client from JDK types only, for callers that load this class against another release's SDK. */
    public static SdkClient of(Duration attemptTimeout, Duration requestTimeout, String[] endpoints) {
        GrammeClient.Builder builder =
                GrammeClient.builder().attemptTimeout(attemptTimeout).requestTimeout(requestTimeout);
        for (String endpoint : endpoints) {
            builder.endpoint(endpoint);
        }
        return new SdkClient(builder.build());
    }

    private AsyncBucket<String, byte[]> bucket(String name) {
        return client.bucket(name, Codec.utf8(), Codec.bytes()).async();
    }

    @Override
    public CompletableFuture<String> put(String bucket, String key, byte[] value, Write write) {
        return bucket(bucket)
                .put(key, value, new Context(write.context()))
                .thenApply(result -> result.context().token());
    }

    @Override
    public CompletableFuture<Void> get(String bucket, String key) {
        return bucket(bucket).getAll(key).thenAccept(siblings -> {});
    }

    @Override
    public void close() {
        client.close();
    }
}
