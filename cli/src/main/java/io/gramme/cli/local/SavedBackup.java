package io.gramme.cli.local;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** The private directory in which {@code gramme backup start} keeps one cluster's settings, and runs its agent. */
public record SavedBackup(Path directory) {
    private static final String ENDPOINTS = "endpoints";
    private static final String LOCATION = "location";
    private static final String EARLIER = "earlier-";

    public static SavedBackup of(String clusterId) {
        return new SavedBackup(root().resolve(clusterId.replaceAll("[^A-Za-z0-9-]", "_")));
    }

    /** The backups of all clusters, most recently saved first. */
    public static Stream<SavedBackup> all() {
        File[] directories = root().toFile().listFiles();
        return Stream.of(directories == null ? new File[0] : directories)
                .map(directory -> new SavedBackup(directory.toPath()))
                .filter(saved -> saved.file().toFile().isFile())
                .sorted(Comparator.comparingLong(saved -> -saved.file().toFile().lastModified()));
    }

    /** The backups of the clusters that had one of these data addresses, most recently saved first. */
    public static Stream<SavedBackup> at(List<URI> endpoints) {
        return all().filter(saved -> Stream.of(
                        saved.read().getProperty(ENDPOINTS, "").split(",", -1))
                .anyMatch(authorities(endpoints)::contains));
    }

    private static List<String> authorities(List<URI> endpoints) {
        return endpoints.stream()
                .map(endpoint -> endpoint.getAuthority().replaceFirst("^localhost:", "127.0.0.1:"))
                .toList();
    }

    private static Path root() {
        return CliDirectory.directory().toAbsolutePath().resolve("backup");
    }

    private Path file() {
        return directory.resolve("backup.properties");
    }

    private Properties read() {
        return CliDirectory.read(file()).orElseGet(Properties::new);
    }

    /** The saved options, by their names without the dashes; empty if there are none. */
    public Map<String, String> settings() {
        return settingsIn(file());
    }

    /** The options of the current location, followed by those of each earlier one. */
    public Stream<Map<String, String>> settingsOfAllLocations() {
        File[] earlier = directory.toFile().listFiles((parent, name) -> name.matches(EARLIER + ".*\\.properties"));
        return Stream.concat(
                        Stream.of(file()),
                        Stream.of(earlier == null ? new File[0] : earlier).map(File::toPath))
                .map(SavedBackup::settingsIn);
    }

    private static Map<String, String> settingsIn(Path file) {
        Map<String, String> settings = new TreeMap<>();
        CliDirectory.read(file)
                .orElseGet(Properties::new)
                .forEach((name, value) -> settings.put(name.toString(), value.toString()));
        settings.remove(ENDPOINTS);
        return settings;
    }

    public boolean hasEndpoints(List<URI> endpoints) {
        return String.join(",", authorities(endpoints)).equals(read().getProperty(ENDPOINTS));
    }

    public void save(Map<String, String> settings, List<URI> endpoints) throws IOException {
        Properties properties = new Properties();
        properties.putAll(settings);
        properties.setProperty(ENDPOINTS, String.join(",", authorities(endpoints)));
        StringWriter text = new StringWriter();
        properties.store(text, "Saved by gramme backup start");
        PrivateFiles.createDirectory(directory);
        String location = read().getProperty(LOCATION);
        if (location != null && !location.equals(settings.get(LOCATION))) {
            UUID name = UUID.nameUUIDFromBytes(location.getBytes(StandardCharsets.UTF_8));
            PrivateFiles.write(directory.resolve(EARLIER + name + ".properties"), Files.readString(file()));
        }
        PrivateFiles.write(file(), text.toString());
    }

    public ManagedNodeDirectory agent() {
        return new ManagedNodeDirectory(directory, "agent.log");
    }

    /** Stops the agent that the CLI started, and returns whether it was running. */
    public boolean stopAgent() throws IOException {
        return agent().stop("the backup agent", false);
    }
}
