package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The entry point of {@code ./chaos/run mutant DIRECTORY NAME...}, for tests on real processes. It compiles the classes
 * that each mutation changes into {@code DIRECTORY/NAME/classes}.
 */
public final class MutantMain {
    private MutantMain() {}

    public static void main(String[] arguments) throws IOException, PatchException {
        if (arguments.length < 2) {
            System.err.println("usage: ./chaos/run mutant DIRECTORY NAME...");
            System.exit(2);
        }
        MutationHarness harness =
                new MutationHarness(Path.of(""), Path.of(arguments[0]), System.getProperty("java.class.path"), 0);
        for (String name : List.of(arguments).subList(1, arguments.length)) {
            harness.buildMutant(
                    Mutation.parse(name, Files.readAllLines(Path.of(MutationsMain.DIRECTORY, name + ".patch"))));
        }
    }
}
