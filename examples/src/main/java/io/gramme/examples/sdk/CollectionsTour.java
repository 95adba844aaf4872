package io.gramme.examples.sdk;

import io.gramme.client.Bucket;
import io.gramme.client.Cleared;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.Count;
import io.gramme.client.GrammeClient;
import io.gramme.client.Item;
import io.gramme.client.Items;
import io.gramme.client.KeySelection;
import io.gramme.client.Range;
import io.gramme.client.SortKeys;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;

/** The source of the snippets about collections in the Java SDK guide. */
public final class CollectionsTour {
    private final Bucket<String, String> readings;
    private final Items<Instant, String> sensor;

    public CollectionsTour(GrammeClient gramme) {
        Bucket<String, String> readings = gramme.bucket("readings", Codec.utf8(), Codec.utf8());
        Items<Instant, String> sensor = readings.items("sensor-7", SortKeys.instants());
        this.readings = readings;
        this.sensor = sensor;
    }

    /** Stores a new reading. */
    public void record(Instant time, String value) {
        sensor.put(time, value, Context.none());
    }

    /** Returns the ten latest readings, newest first. */
    public List<String> latest() {
        List<String> latest = sensor.stream(Range.all().reversed().withLimit(10))
                .limit(10)
                .map(Item::value)
                .toList();
        return latest;
    }

    /** Returns the readings from the given time on, oldest first. */
    public List<String> since(Instant noon) {
        Range afternoon = Range.all().from(noon, SortKeys.instants());
        return sensor.stream(afternoon).map(Item::value).toList();
    }

    /** Deletes the readings before the given time and returns their number. */
    public long clearBefore(Instant cutoff) {
        long deleted = sensor.clear(Range.all().to(cutoff, SortKeys.instants())).deleted();
        return deleted;
    }

    /** Deletes the readings of all sensors and returns how many there were. */
    public long countAndClear(Consumer<Cleared> show) {
        Count count = readings.count(KeySelection.prefix("sensor-"));
        readings.clear(KeySelection.prefix("sensor-"), progress -> show.accept(progress));
        return count.items();
    }
}
