package io.gramme.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * One case from {@code cases/}.
 *
 * @param isDirect whether the client connects to the nodes without the proxy
 */
record Case(JsonNode definition, boolean isDirect) {
    static List<Case> readAll(Path directory) throws IOException {
        List<Case> cases = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file :
                    files.filter(f -> f.toString().endsWith(".yaml")).sorted().toList()) {
                Object yaml = new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(file));
                JsonNode definitions = Messages.JSON.valueToTree(yaml);
                definitions.forEach(definition -> cases.add(new Case(definition, false)));
            }
        }
        return cases;
    }

    String name() {
        return definition.path("name").asText() + (isDirect ? " (direct)" : "");
    }

    int rule() {
        return definition.path("rule").asInt();
    }

    boolean needsProxy() {
        return definition.has("tls")
                || definition.has("refusing")
                || definition.has("balancer")
                || definition.path("steps").valueStream().anyMatch(step -> step.has("fault") || step.has("requests"));
    }
}
