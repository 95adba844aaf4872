package io.gramme.testkit;

import java.io.File;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The test's class path, for child processes: that of the test runner's class loader, or else the JVM's. */
public final class ClassPath {
    private ClassPath() {}

    /** Returns the entries in the format of {@code java -cp}. */
    public static String text() {
        if (!(WatchedNode.class.getClassLoader() instanceof URLClassLoader loader)) {
            return System.getProperty("java.class.path");
        }
        List<String> entries = new ArrayList<>();
        try {
            for (URL url : loader.getURLs()) {
                entries.add(Path.of(url.toURI()).toString());
            }
        } catch (URISyntaxException e) {
            throw new IllegalStateException("a class path entry is not a file", e);
        }
        return String.join(File.pathSeparator, entries);
    }
}
