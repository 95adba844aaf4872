package io.gramme.chaos.system.upgrade;

import io.gramme.chaos.system.SystemCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The entry point of {@code ./chaos/run upgrade}. The script builds both releases first. */
public final class UpgradeMain {
    private UpgradeMain() {}

    /** {@code chaos/upgrade} passes the directories of the two distributions as system properties. */
    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                UpgradeOptions.USAGE, () -> UpgradeOptions.parse(List.of(arguments)), UpgradeMain::runUpgrade);
    }

    /** Runs the test. Keeps the nodes' logs if it fails or throws. */
    private static boolean runUpgrade(UpgradeOptions options) throws IOException {
        boolean passed = false;
        UpgradeRun run =
                new UpgradeRun(new UpgradeRun.Releases(releaseDirectory("old"), releaseDirectory("new")), options);
        try {
            passed = run.run();
        } finally {
            if (!passed) {
                run.keepLogs();
            }
            run.close();
        }
        return passed;
    }

    private static Path releaseDirectory(String name) {
        return Path.of(Objects.requireNonNull(System.getProperty("gramme.upgrade." + name), name));
    }
}
