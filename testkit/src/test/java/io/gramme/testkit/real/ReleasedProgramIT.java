package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.KeyQuery;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.ReleasedSdk;
import io.gramme.testkit.WithGramme;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Runs programs that were compiled against each release, with the current SDK and with the SDK of the last release, on
 * current nodes.
 */
@WithGramme
class ReleasedProgramIT {
    private static final Path RELEASED = Path.of("../build/released");

    @Test
    void runsUnchanged(RealCluster cluster) throws Exception {
        for (String program : programs()) {
            try (URLClassLoader loader = new URLClassLoader(new URL[] {url(program)})) {
                run(loader, cluster);
            }
        }
    }

    @Test
    void runsWithTheReleasedSdk(RealCluster cluster) throws Exception {
        for (String program : programs()) {
            try (ReleasedSdk loader = new ReleasedSdk(Set.of("Program"), url(program), url("sdk.jar"))) {
                assertThat(loader.usesStreams()).as("before it runs").isFalse();
                run(loader, cluster);
                assertThat(loader.usesStreams()).isTrue();
            }
        }
    }

    private static List<String> programs() throws IOException {
        return ReleasedDataIT.releases()
                .map(release -> "program-" + release + "/")
                .toList();
    }

    private static URL url(String file) throws IOException {
        return RELEASED.resolve(file).toUri().toURL();
    }

    private static void run(ClassLoader loader, RealCluster cluster) throws Exception {
        cluster.enableDocuments("documents");
        // Each program expects its buckets to be empty.
        for (String name : new String[] {"old-program", "later-program"}) {
            Bucket<String, String> bucket = cluster.client().bucket(name, Codec.utf8(), Codec.utf8());
            bucket.allKeys(KeyQuery.all())
                    .forEach(key -> bucket.delete(key, bucket.getAll(key).context()));
        }
        String[] endpoints =
                cluster.running().stream().map(node -> node.data().toString()).toArray(String[]::new);
        loader.loadClass("Program").getMethod("main", String[].class).invoke(null, (Object) endpoints);
    }
}
