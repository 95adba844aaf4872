package io.gramme.examples.sdk;

import io.gramme.client.Bucket;
import io.gramme.client.ClientListener;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.RegionQuorum;
import io.gramme.client.RegionsReached;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The examples of the SDK guide for a cluster with several regions. */
public final class RegionsTour {
    private RegionsTour() {}

    /** Creates a client that uses the region eu, and us while eu is unavailable. */
    public static GrammeClient connect(String inEurope, String inAmerica, Consumer<String> alert) {
        GrammeClient gramme = GrammeClient.builder()
                .endpoint(inEurope)
                .endpoint(inAmerica)
                .region("eu")
                .failover("us")
                .requestTimeout(Duration.ofSeconds(10))
                .listener(new ClientListener() {
                    @Override
                    public void onRegionChanged(String from, String to) {
                        alert.accept("Gramme now uses " + to);
                    }
                })
                .build();
        return gramme;
    }

    /** Stores an order so that it survives the loss of any region. */
    public static @Nullable RegionsReached order(GrammeClient gramme, String number, String text) {
        Bucket<String, String> orders = gramme.bucket("orders", Codec.utf8(), Codec.utf8());
        WriteOptions everywhere = WriteOptions.defaults().withRegions(RegionQuorum.EACH);
        RegionsReached reached =
                orders.put(number, text, Context.none(), everywhere).regions();
        return reached;
    }
}
