package io.gramme.chaos.system.hosts;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The entry point of {@code ./chaos/run hosts}. The script creates and removes the namespaces. */
public final class HostsMain {
    private HostsMain() {}

    /** {@code chaos/hosts} passes the namespace prefix and the directory as system properties. */
    public static void main(String[] arguments) throws Exception {
        List<String> args = List.of(arguments);
        HostsOptions options;
        try {
            options = HostsOptions.parse(args);
        } catch (IllegalArgumentException wrong) {
            System.err.println(wrong.getMessage());
            System.err.println(HostsOptions.USAGE);
            System.exit(2);
            return;
        }
        HostsRun.Place place = new HostsRun.Place(property("tag"), Path.of(property("directory")), property("program"));
        System.exit(new HostsRun(place, options).play() ? 0 : 1);
    }

    static String property(String name) {
        return Objects.requireNonNull(System.getProperty("gramme.hosts." + name), name);
    }
}
