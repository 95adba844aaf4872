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
 * {@link Surface} on that release's classes. The SDK and its starter are compared by japicmp in their poms.
 */
class ReleasedSurfaceTest {
    private static final Path RELEASED = Path.of("../build/released");

    private static final String NEEDS = " needs ";

    private static Set<String> released(String list) throws IOException {
        Set<String> lines = new LinkedHashSet<>(Files.readAllLines(RELEASED.resolve(list)));
        assertThat(lines).hasSizeGreaterThan(40);
        return lines;
    }

    private static void check(String list, Set<String> today) throws IOException {
        Set<String> released = released(list);
        assertThat(released.stream().filter(line -> !line.contains(NEEDS) && !today.contains(line)))
                .as("gone since the release")
                .isEmpty();
        assertThat(today.stream()
                        .filter(line -> line.contains(NEEDS) && !released.contains(line))
                        .filter(line -> released.contains(line.substring(0, line.indexOf(NEEDS)))))
                .as("asked of callers who know nothing of it")
                .isEmpty();
    }

    @Test
    void keepsReleasedCommandsAndFlags() throws IOException {
        check("tool.txt", Surface.tool());
    }

    @Test
    void keepsReleasedRoutesParametersAndStatuses() throws IOException {
        check("http.txt", Surface.http());
    }

    @Test
    void keepsReleasedMetricsLabelsAndAlerts() throws IOException {
        check("metrics.txt", Surface.metrics());
    }

    @Test
    void aNodeStartsWithItsSettingsFromTheFileTheEnvironmentAndFlags() throws IOException {
        Map<String, String> flags = new LinkedHashMap<>();
        Map<String, String> environment = new LinkedHashMap<>();
        StringBuilder yaml = new StringBuilder();
        for (String line : released("settings.txt")) {
            String[] setting = line.split("=", 2);
            String[] name = setting[0].split("\\.", 2);
            flags.put(setting[0], setting[1]);
            environment.put("GRAMME_" + String.join("_", name).toUpperCase(Locale.ROOT), setting[1]);
            yaml.append(yaml.indexOf(name[0] + ":\n") < 0 ? name[0] + ":\n" : "");
            yaml.append("  ").append(name[1]).append(": '").append(setting[1]).append("'\n");
        }
        TextFile file = new TextFile("gramme.yaml", yaml.toString());
        assertThat(loaded(Optional.of(file), Map.of(), Map.of())).isInstanceOf(Loaded.class);
        assertThat(loaded(Optional.empty(), environment, Map.of())).isInstanceOf(Loaded.class);
        assertThat(loaded(Optional.empty(), Map.of(), flags)).isInstanceOf(Loaded.class);
    }

    private static ConfigResult loaded(
            Optional<TextFile> file, Map<String, String> environment, Map<String, String> flags) {
        return ConfigLoader.load(new ConfigSources(file, environment, flags, path -> {
            throw new FileNotFoundException(path);
        }));
    }
}
