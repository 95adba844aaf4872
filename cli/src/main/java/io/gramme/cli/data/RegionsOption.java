package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliResponse;
import io.gramme.client.RegionQuorum;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The option that extends a quorum to other regions, and the output of the regions that a request reached. */
final class RegionsOption {
    @Option(
            names = "--regions",
            paramLabel = "REGIONS",
            converter = Converter.class,
            description = "Regions that must each reach the quorum: local, majority or each (default: the bucket's"
                    + " setting, else local).")
    @Nullable
    String value;

    void rejectIfStrong(StrongOption strong) {
        strong.reject("--regions", value != null, "the home region decides all their reads and changes");
    }

    /** Returns the text to append to a message; empty if the cluster has one region. */
    static String messageSuffix(CliResponse response) {
        String regions = response.regions();
        return regions == null ? "" : ", in regions " + regions;
    }

    /** Adds the field {@code regions} to a document if the cluster has several. */
    static ObjectNode addTo(ObjectNode document, CliResponse response) {
        String regions = response.regions();
        return regions == null ? document : document.put("regions", regions);
    }

    /** Accepts the name of a {@link RegionQuorum} in any case. */
    static final class Converter implements CommandLine.ITypeConverter<String> {
        @Override
        public String convert(String text) {
            for (RegionQuorum quorum : RegionQuorum.values()) {
                if (quorum.text().equalsIgnoreCase(text)) {
                    return quorum.text();
                }
            }
            throw new CommandLine.TypeConversionException("'" + text
                    + "' is not one of local, majority and each; to choose a region, pass its nodes with -e");
        }
    }
}
