package io.gramme.docker;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The objects of the chart, as Helm's own library renders them for a fake Kubernetes cluster. */
record Chart(List<HasMetadata> objects) {
    static final Path DIRECTORY = Path.of("helm", "gramme").toAbsolutePath();

    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    /** Renders the release {@code shop} for a cluster that contains the given objects. */
    static Chart with(Map<String, Object> values, HasMetadata... existing) {
        return render(DIRECTORY, "shop", values, List.of(existing));
    }

    static Chart render(Path dir, String release, Map<String, Object> values, List<HasMetadata> existing) {
        try (FakeApiServer server = new FakeApiServer(existing)) {
            server.start();
            return runHelmTemplate(dir, release, values, "1.35.0");
        }
    }

    /** Renders the release {@code shop} for an empty cluster with the given version of Kubernetes. */
    static Chart forKubernetes(String version, Map<String, Object> values) {
        try (FakeApiServer server = new FakeApiServer(List.of())) {
            server.start();
            return runHelmTemplate(DIRECTORY, "shop", values, version);
        }
    }

    private static Chart runHelmTemplate(Path dir, String release, Map<String, Object> values, String kubeVersion) {
        TemplateCommand helm = new Helm(dir)
                .template()
                .withName(release)
                .withNamespace("stores")
                .withKubeVersion(kubeVersion);
        values.forEach(helm::set);
        List<HasMetadata> objects = new ArrayList<>();
        for (String document : helm.call().split("(?m)^---$")) {
            if (document.lines().anyMatch(line -> !line.isBlank() && !line.startsWith("#"))) {
                objects.add(SERIALIZATION.unmarshal(
                        new ByteArrayInputStream(document.getBytes(StandardCharsets.UTF_8)), HasMetadata.class));
            }
        }
        return new Chart(objects);
    }

    /** Copies the chart into a directory, and returns the copy's directory. */
    static Path copyTo(Path parent) throws IOException {
        Path copy = parent.resolve("gramme");
        try (Stream<Path> files = Files.walk(DIRECTORY)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(DIRECTORY.relativize(file)));
            }
        }
        return copy;
    }

    /** Returns the only object with the given type and name. */
    <T extends HasMetadata> T the(Class<T> type, String name) {
        return objects.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .filter(each -> each.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + type.getSimpleName() + " " + name));
    }

    static String json(Object object) {
        return SERIALIZATION.asJson(object);
    }

    static String yaml(Object object) {
        return SERIALIZATION.asYaml(object);
    }
}
