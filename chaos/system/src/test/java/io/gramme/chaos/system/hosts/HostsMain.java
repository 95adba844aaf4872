package io.gramme.chaos.system.hosts;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The command {@code ./chaos/run hosts}, whose script has made the namespaces and removes them. */
public final class HostsMain {
    private HostsMain() {}

    /** {@code chaos/hosts} names the namespaces it made and a directory by system properties. */
    public static void main(String[] arguments) throws Exception {
        List<String> given = List.of(arguments);
        HostsOptions options;
        try {
            options = HostsOptions.parse(given);
        } catch (IllegalArgumentException wrong) {
            System.err.println(wrong.getMessage());
            System.err.println(HostsOptions.USAGE);
            System.exit(2);
            return;
        }
        HostsRun.Place place = new HostsRun.Place(property("tag"), Path.of(property("directory")), property("program"));
        System.exit(new HostsRun(place, options).play() ? 0 : 1);
    }

    private static String property(String name) {
        return Objects.requireNonNull(System.getProperty("gramme.hosts." + name), name);
    }
}
