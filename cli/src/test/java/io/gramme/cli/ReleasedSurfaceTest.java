package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.config.ConfigSources.TextFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Every name that a script, program or dashboard could use in the last release still exists and requires no new input.
 * The last release included the names of all earlier ones. {@code build/keep-release} generates the lists by running
 * {@link PublicSurface} on that release's classes. The SDK and its starter are compared by japicmp in their poms.
 */
class ReleasedSurfaceTest {
    private static final Path RELEASED_DIRECTORY = Path.of("../build/released");

    private static final String REQUIRED_MARKER = " needs ";

    private static Set<String> readReleased(String fileName) throws IOException {
        Set<String> lines = new LinkedHashSet<>(Files.readAllLines(RELEASED_DIRECTORY.resolve(fileName)));
        assertThat(lines).hasSizeGreaterThan(40);
        return lines;
    }

    private static void assertCompatible(String fileName, Set<String> current) throws IOException {
        Set<String> released = readReleased(fileName);
        assertThat(released.stream().filter(line -> !line.contains(REQUIRED_MARKER) && !current.contains(line)))
                .as("removed since the release")
                .isEmpty();
        assertThat(current.stream()
                        .filter(line -> line.contains(REQUIRED_MARKER) && !released.contains(line))
                        .filter(line -> released.contains(line.substring(0, line.indexOf(REQUIRED_MARKER)))))
                .as("newly required of existing callers")
                .isEmpty();
    }

    @Test
    void keepsReleasedCommandsAndFlags() throws IOException {
        assertCompatible("tool.txt", PublicSurface.cli());
    }

    @Test
    void keepsReleasedRoutesParametersAndStatuses() throws IOException {
        assertCompatible("http.txt", PublicSurface.http());
    }

    @Test
    void keepsReleasedMetricsLabelsAndAlerts() throws IOException {
        assertCompatible("metrics.txt", PublicSurface.metrics());
    }

    @Test
    void loadsReleasedSettingsFromFileEnvironmentAndFlags() throws IOException {
        Map<String, String> flags = new LinkedHashMap<>();
        Map<String, String> environment = new LinkedHashMap<>();
        StringBuilder yaml = new StringBuilder();
        for (String line : readReleased("settings.txt")) {
            String[] setting = line.split("=", 2);
            String[] nameParts = setting[0].split("\\.", 2);
            flags.put(setting[0], setting[1]);
            environment.put("GRAMME_" + String.join("_", nameParts).toUpperCase(Locale.ROOT), setting[1]);
            yaml.append(yaml.indexOf(nameParts[0] + ":\n") < 0 ? nameParts[0] + ":\n" : "");
            yaml.append("  ")
                    .append(nameParts[1])
                    .append(": '")
                    .append(setting[1])
                    .append("'\n");
        }
        TextFile file = new TextFile("gramme.yaml", yaml.toString());
        assertThat(load(Optional.of(file), Map.of(), Map.of())).isInstanceOf(Loaded.class);
        assertThat(load(Optional.empty(), environment, Map.of())).isInstanceOf(Loaded.class);
        assertThat(load(Optional.empty(), Map.of(), flags)).isInstanceOf(Loaded.class);
    }

    private static ConfigResult load(
            Optional<TextFile> file, Map<String, String> environment, Map<String, String> flags) {
        return ConfigLoader.load(new ConfigSources(file, environment, flags, path -> {
            throw new FileNotFoundException(path);
        }));
    }
}
