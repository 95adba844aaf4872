package io.gramme.cli.data;

import picocli.CommandLine.Option;

/** The option with which a list returns the keys that it can read, instead of failing. */
public final class PartialOption {
    @Option(
            names = "--allow-partial",
            description = "Omits the partitions that cannot be read, instead of failing. The exit code is still 5.")
    boolean isAllowed;

    public boolean isAllowed() {
        return isAllowed;
    }
}
