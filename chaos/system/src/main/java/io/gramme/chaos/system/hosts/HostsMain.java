package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.SystemCheck;
import java.util.List;
import java.util.Objects;

/** The entry point of {@code ./chaos/run hosts}. The script creates and removes the namespaces. */
public final class HostsMain {
    private HostsMain() {}

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                HostsOptions.USAGE,
                () -> HostsOptions.parse(List.of(arguments)),
                options -> new HostsRun(options).run());
    }

    /** {@code chaos/hosts} passes the namespace prefix, the directory and the program as system properties. */
    static String property(String name) {
        return Objects.requireNonNull(System.getProperty("gramme.hosts." + name), name);
    }
}
