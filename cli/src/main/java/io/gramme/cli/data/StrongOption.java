package io.gramme.cli.data;

import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import picocli.CommandLine.Option;

/** The option that makes a command address a strong key instead of the plain key of the same name. */
final class StrongOption {
    @Option(names = "--strong", description = "Addresses the strong key B/K, which is separate from the plain key.")
    boolean enabled;

    /** Applies the option to a name. */
    KeyName applyTo(KeyName name) {
        reject("--sort", name.sort() != null, "collections have no strong items");
        return enabled ? name.asStrong() : name;
    }

    /** Rejects an option that has no meaning for a strong key. */
    void reject(String option, boolean isSet, String reason) {
        if (enabled && isSet) {
            throw CommandFailure.usage(option + " does not apply to strong keys, because " + reason + "; remove it");
        }
    }

    /** Rejects the options that set a quorum. */
    void rejectQuorum(String option, boolean isSet) {
        reject(option, isSet, "they always use a majority of the owners");
    }

    /** Rejects an option that only strong keys support. */
    void requireFor(String option, boolean isSet) {
        if (isSet && !enabled) {
            throw CommandFailure.usage(
                    option + " applies only to strong keys",
                    "add --strong; a strong key is separate from the plain key of the same name");
        }
    }
}
