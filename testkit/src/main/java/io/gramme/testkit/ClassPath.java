package io.gramme.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The class paths of child processes. */
public final class ClassPath {
    /** Where the testkit's jar has the jars of the node. */
    private static final String NODE_JARS = "META-INF/gramme-node";

    private ClassPath() {}

    /**
     * Returns the node's own class path, because an application may manage other versions of its libraries. If the
     * testkit is not packaged, as in Gramme's own build, the node is on the test's class path instead.
     *
     * @param lib the directory into which the first call extracts the node's jars
     */
    static synchronized String ofNode(Path lib) {
        try {
            Path testkit = Path.of(WatchedNode.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            if (Files.isDirectory(testkit)) {
                return text();
            }
            if (!Files.exists(lib)) {
                extractNode(testkit, lib);
            }
            return lib + File.separator + "*" + File.pathSeparator + testkit;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot extract the node's jars from the testkit to " + lib, e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the testkit is not a file", e);
        }
    }

    private static void extractNode(Path testkit, Path lib) throws IOException {
        try (FileSystem archive = FileSystems.newFileSystem(testkit);
                DirectoryStream<Path> jars = Files.newDirectoryStream(archive.getPath(NODE_JARS))) {
            Files.createDirectories(lib);
            for (Path jar : jars) {
                Files.copy(jar, lib.resolve(String.valueOf(jar.getFileName())));
            }
        }
    }

    /** Returns the test's entries in the format of {@code java -cp}: those of its class loader, or else the JVM's. */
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
