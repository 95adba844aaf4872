package io.gramme.chaos.system.upgrade;

import io.gramme.chaos.system.SystemCheck;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The entry point of {@code ./chaos/run upgrade}. The script builds both releases first. */
public final class UpgradeMain {
    private UpgradeMain() {}

    /** {@code chaos/upgrade} passes the directories of the two distributions as system properties. */
    public static void main(String[] arguments) {
        SystemCheck.runAndExit(UpgradeOptions.USAGE, () -> UpgradeOptions.parse(List.of(arguments)), UpgradeMain::play);
    }

    /** Runs the test. Keeps the nodes' logs if it fails or throws. */
    private static boolean play(UpgradeOptions options) {
        boolean good = false;
        UpgradeRun run = new UpgradeRun(new UpgradeRun.Releases(property("old"), property("new")), options);
        try {
            good = run.play();
        } finally {
            if (!good) {
                run.keep();
            }
            run.close();
        }
        return good;
    }

    private static Path property(String name) {
        return Path.of(Objects.requireNonNull(System.getProperty("gramme.upgrade." + name), name));
    }
}
