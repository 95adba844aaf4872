package io.gramme.node.store.storage.zstd;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Loads the native library of zstd-jni. Left to itself, the library copies it from its jar into the temporary
 * directory, which fails if that is mounted {@code noexec}. A distribution therefore has a copy for each supported
 * platform in {@code native}, beside the jar, and that is tried first.
 */
final class NativeLibrary {
    /** The system property with which an operator can name another build of the library. */
    private static final String PATH_PROPERTY = "ZstdNativePath";

    private NativeLibrary() {}

    static synchronized void load() throws IOException {
        String shippedFailure = "";
        if (!Native.isLoaded() && System.getProperty(PATH_PROPERTY) == null) {
            try {
                System.setProperty(PATH_PROPERTY, shippedCopy().toString());
                Native.load();
            } catch (LinkageError | URISyntaxException e) {
                shippedFailure = firstLine(e) + "; ";
            } finally {
                System.clearProperty(PATH_PROPERTY);
            }
        }
        try {
            Native.load();
        } catch (LinkageError e) {
            throw new IOException(shippedFailure + firstLine(e), e);
        }
    }

    private static Path shippedCopy() throws URISyntaxException {
        Path jar = Path.of(
                Native.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
        String platform = (system.startsWith("mac") ? "darwin" : system) + "-"
                + System.getProperty("os.arch", "").replace("x86_64", "amd64");
        return jar.resolveSibling("native").resolve(platform).resolve(System.mapLibraryName("zstd-jni"));
    }

    private static String firstLine(Throwable failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
