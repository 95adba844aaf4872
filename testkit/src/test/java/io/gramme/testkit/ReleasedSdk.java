package io.gramme.testkit;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Set;

/** Loads a released SDK beside the current one. The two share third-party libraries, but no classes of the SDK. */
public final class ReleasedSdk extends URLClassLoader {
    private static final List<String> SDK_PACKAGES =
            List.of("io.gramme.client.", "io.gramme.ring.", "io.gramme.common.");

    /** The class that reads stream frames: its name up to release 0.3.0, and its name in later releases. */
    private static final List<String> FRAME_READERS =
            List.of("io.gramme.ring.stream.FrameReader", "io.gramme.common.stream.FrameReader");

    /**
     * @param reloadedClasses the test's classes that are loaded again, so that they link against the released SDK
     * @param classPath the locations of those classes and of the SDK's jars
     */
    public ReleasedSdk(Set<String> reloadedClasses, URL... classPath) {
        super(classPath, new ClassLoader(null) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                if (reloadedClasses.contains(name) || SDK_PACKAGES.stream().anyMatch(name::startsWith)) {
                    throw new ClassNotFoundException(name);
                }
                return ReleasedSdk.class.getClassLoader().loadClass(name);
            }
        });
    }

    /**
     * Returns whether the SDK has opened a client stream, which loads its frame reader, or does not support streams.
     */
    public boolean usesStreams() {
        return FRAME_READERS.stream()
                .filter(reader -> findResource(reader.replace('.', '/') + ".class") != null)
                .allMatch(reader -> findLoadedClass(reader) != null);
    }
}
