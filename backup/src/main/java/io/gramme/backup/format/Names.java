package io.gramme.backup.format;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The names of generations and their objects. Each contains a random id of 16 hexadecimal digits, so two agents never
 * write the same one. Generations and commits sort by age.
 */
public final class Names {
    private static final Pattern GENERATION = Pattern.compile("\\d{8}-[0-9a-f]{16}");
    private static final Pattern COMMIT = Pattern.compile(GENERATION + "/commits/\\d{10}-[0-9a-f]{16}");
    private static final Pattern DATA = Pattern.compile(GENERATION + "/data/[0-9a-f]{16}");

    private Names() {}

    public static String nextGeneration(@Nullable String newest, String id) {
        int number = newest == null ? 1 : Integer.parseInt(newest.substring(0, newest.indexOf('-'))) + 1;
        return String.format(Locale.ROOT, "%08d-%s", number, id);
    }

    /** @param sequence the position in the chain, from 1 */
    public static String commit(String generation, long sequence, String id) {
        return String.format(Locale.ROOT, "%s%010d-%s", commitPrefix(generation), sequence, id);
    }

    public static String data(String generation, String id) {
        return dataPrefix(generation) + id;
    }

    /** A directory of their own keeps undeletable test objects out of the lists of the top level. */
    public static String writeTest(String id) {
        return "write-tests/" + id;
    }

    public static String generationOf(String object) {
        return object.substring(0, Math.max(0, object.indexOf('/')));
    }

    public static long sequenceOf(String commit) {
        return Long.parseLong(commit.substring(commit.lastIndexOf('/') + 1, commit.lastIndexOf('-')));
    }

    static String commitPrefix(String generation) {
        return generation + "/commits/";
    }

    static String dataPrefix(String generation) {
        return generation + "/data/";
    }

    static boolean isGeneration(String name) {
        return GENERATION.matcher(name).matches();
    }

    /** Other files in the location, such as those of a file browser, are neither read nor deleted. */
    static boolean isObject(String name) {
        return COMMIT.matcher(name).matches() || DATA.matcher(name).matches();
    }
}
