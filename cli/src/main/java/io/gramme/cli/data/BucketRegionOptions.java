package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the bucket settings {@code readRegions} and {@code writeRegions}. */
final class BucketRegionOptions {
    static final String READ_REGIONS = "readRegions";
    static final String WRITE_REGIONS = "writeRegions";

    @Option(
            names = "--read-regions",
            paramLabel = "REGIONS",
            converter = RegionsOption.Converter.class,
            description = "Regions that a read waits for: local, majority or each. Same as readRegions=REGIONS.")
    @Nullable
    String readRegions;

    @Option(
            names = "--write-regions",
            paramLabel = "REGIONS",
            converter = RegionsOption.Converter.class,
            description = "Regions that a write waits for: local, majority or each. Same as writeRegions=REGIONS.")
    @Nullable
    String writeRegions;

    ObjectNode addTo(ObjectNode settings) {
        if (readRegions != null) {
            settings.put(READ_REGIONS, readRegions);
        }
        return writeRegions == null ? settings : settings.put(WRITE_REGIONS, writeRegions);
    }
}
