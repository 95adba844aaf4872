package io.gramme.chaos.system.upgrade;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The command {@code ./chaos/run upgrade}, whose script has built both releases. */
public final class UpgradeMain {
    private UpgradeMain() {}

    /** {@code chaos/upgrade} names the folders of the two distributions by system properties. */
    public static void main(String[] arguments) {
        UpgradeOptions options;
        try {
            options = UpgradeOptions.parse(List.of(arguments));
        } catch (IllegalArgumentException wrong) {
            System.err.println(wrong.getMessage());
            System.err.println(UpgradeOptions.USAGE);
            System.exit(2);
            return;
        }
        System.exit(play(options) ? 0 : 1);
    }

    /** The folder with the nodes' logs stays whenever a promise broke: also when it ends by an exception. */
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
