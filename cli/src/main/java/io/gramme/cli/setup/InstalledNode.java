package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.ManagedNodeDirectory;
import io.gramme.cli.output.Json;
import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The node installed on this machine, according to its current configuration file. The file may have been edited after
 * {@code gramme init} or {@code join} wrote it.
 *
 * @param seeds the hosts of the initial members
 */
record InstalledNode(
        ManagedNodeDirectory folder, String name, String cluster, URI data, URI admin, List<String> seeds) {
    /** The default node directory; {@code --dir} overrides it. */
    static Path usualFolder() {
        return CliDirectory.directory().resolve("node");
    }

    /** Loads the node in a directory, if there is one. */
    static Optional<InstalledNode> in(Path directory) {
        ManagedNodeDirectory folder =
                new ManagedNodeDirectory(directory.toAbsolutePath().normalize());
        Path file = folder.configuration();
        try {
            Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
            Object document = yaml.load(TextDecoding.of(Files.readAllBytes(file)));
            return Optional.of(read(folder, Json.of(document)));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IOException unreadable) {
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.words(file.toString(), unreadable));
        } catch (YAMLException | IllegalArgumentException broken) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    file + " cannot be read: " + broken.getMessage(),
                    "gramme config check -c " + file);
        }
    }

    private static InstalledNode read(ManagedNodeDirectory folder, JsonNode file) {
        JsonNode listen = file.path("listen");
        JsonNode tls = file.path("tls");
        // YAML parses "off" as false.
        boolean isOff = tls.path("mode").asText().matches("(?i)off|false");
        String scheme = isOff || tls.path("cert").asText().isEmpty() ? "http" : "https";
        String advertised = listen.path("advertise").asText();
        List<String> seeds = new ArrayList<>();
        file.path("cluster").path("seeds").forEach(seed -> seeds.add(host(seed.asText())));
        return new InstalledNode(
                folder,
                file.path("node").path("name").asText("n1"),
                file.path("cluster").path("name").asText("gramme"),
                reached(scheme, listen.path("data").asText("127.0.0.1:7070"), advertised),
                reached(scheme, listen.path("admin").asText("127.0.0.1:7071"), advertised),
                seeds);
    }

    private static String host(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    /** The address at which other machines reach a listener. */
    private static URI reached(String scheme, String listener, String advertised) {
        String host = host(listener);
        boolean isEverywhere = host.equals("0.0.0.0") || host.equals("[::]");
        int port = Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1));
        return URI.create(scheme + "://" + (isEverywhere ? HostName.at(advertised, port) : listener));
    }

    /** The admin address of another machine, assuming that it uses the same scheme and port. */
    URI adminOf(String seed) {
        return URI.create(admin.getScheme() + "://" + seed + ":" + admin.getPort());
    }

    boolean isInitialMember() {
        return seeds.stream().anyMatch(seed -> adminOf(seed).equals(admin));
    }

    /** Loads credentials from the node's directory. Its certificate also satisfies {@code tls.clientCa}. */
    Credentials credentials() {
        Path token = folder.directory().resolve(SetupFiles.TOKEN);
        Path certificate = file(SetupFiles.CERTIFICATE);
        Path key = file(SetupFiles.KEY);
        boolean hasBoth = certificate != null && key != null;
        return new Credentials(
                Files.exists(token) ? TargetCluster.read(token.toString()) : null,
                file(CaFiles.CERTIFICATE),
                hasBoth ? certificate : null,
                hasBoth ? key : null);
    }

    private @Nullable Path file(String name) {
        Path file = folder.directory().resolve(name);
        return Files.exists(file) ? file : null;
    }
}
