package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.nio.file.Path;
import java.util.List;

/**
 * A scenario or test that is expected to detect a mutation.
 *
 * @param kind whether it is a scenario or a test
 * @param target the scenario's name, or {@code MODULE/CLASS} with a fully qualified class and an optional {@code
 *     #method}
 */
record Detector(Kind kind, String target) {
    enum Kind {
        /** A simulator scenario, run with successive seeds. */
        SCENARIO,
        /** A test class or method of a module, run once. */
        TEST
    }

    static Detector parse(String text) throws PatchException {
        List<String> tokens = List.of(text.trim().split(" +"));
        if (tokens.size() == 2 && tokens.get(0).equals("scenario")) {
            return new Detector(Kind.SCENARIO, tokens.get(1));
        }
        if (tokens.size() == 2 && tokens.get(0).equals("test") && tokens.get(1).contains("/")) {
            return new Detector(Kind.TEST, tokens.get(1));
        }
        throw new PatchException("\"" + text + "\" is neither \"scenario NAME\" nor \"test MODULE/CLASS\"");
    }

    /** The path of the test's source file, relative to the root of the source tree. */
    String testSourcePath() {
        int slash = target.indexOf('/');
        String test = target.substring(slash + 1).replaceFirst("#.*", "");
        return target.substring(0, slash) + "/src/test/java/" + test.replace('.', '/') + ".java";
    }

    /** The working directory of the process. Tests resolve files against their module's directory. */
    Path directory(Path root) {
        return kind == Kind.TEST ? root.resolve(target.substring(0, target.indexOf('/'))) : root;
    }

    @Override
    public String toString() {
        return kind == Kind.SCENARIO ? target : target.substring(target.lastIndexOf('.') + 1);
    }
}
