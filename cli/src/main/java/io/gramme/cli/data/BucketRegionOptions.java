package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the bucket settings {@code readRegions} and {@code writeRegions}. */
final class BucketRegionOptions {
    static final String READ = "readRegions";
    static final String WRITE = "writeRegions";

    @Option(
            names = "--read-regions",
            paramLabel = "REGIONS",
            converter = RegionsOption.Name.class,
            description = "Regions that a read waits for: local, majority or each. Same as readRegions=REGIONS.")
    @Nullable
    String read;

    @Option(
            names = "--write-regions",
            paramLabel = "REGIONS",
            converter = RegionsOption.Name.class,
            description = "Regions that a write waits for: local, majority or each. Same as writeRegions=REGIONS.")
    @Nullable
    String write;

    ObjectNode addTo(ObjectNode settings) {
        if (read != null) {
            settings.put(READ, read);
        }
        return write == null ? settings : settings.put(WRITE, write);
    }
}
