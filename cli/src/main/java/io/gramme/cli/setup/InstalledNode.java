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
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The node installed on this machine, according to its current configuration file. The file may have been edited after
 * {@code gramme init} or {@code join} wrote it.
 *
 * @param seeds the hosts of the initial members
 * @param settings the sections of the configuration file
 */
record InstalledNode(
        ManagedNodeDirectory managedDirectory,
        String name,
        String clusterName,
        URI dataUri,
        URI adminUri,
        List<String> seeds,
        JsonNode settings) {
    private static final Pattern CERTIFICATE_BLOCK =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

    /** The default node directory; {@code --dir} overrides it. */
    static Path defaultDirectory() {
        return CliDirectory.node();
    }

    /** Loads the node in a directory, if there is one. */
    static Optional<InstalledNode> load(Path directory) {
        ManagedNodeDirectory managedDirectory =
                new ManagedNodeDirectory(directory.toAbsolutePath().normalize());
        Path file = managedDirectory.configFile();
        try {
            return Optional.of(
                    read(managedDirectory, NodeSettings.parse(TextDecoding.decode(Files.readAllBytes(file)))));
        } catch (NoSuchFileException notFound) {
            return Optional.empty();
        } catch (IOException unreadable) {
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.describe(file.toString(), unreadable));
        } catch (YAMLException invalidYaml) {
            // The parser's message quotes the line, which may hold a secret.
            String line = invalidYaml instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                    ? ":" + (marked.getProblemMark().getLine() + 1)
                    : "";
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    file + line + " cannot be read: it is not valid YAML",
                    "gramme config check -c " + file);
        } catch (IllegalArgumentException invalid) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    file + " cannot be read: " + invalid.getMessage(),
                    "gramme config check -c " + file);
        }
    }

    private static InstalledNode read(ManagedNodeDirectory managedDirectory, JsonNode settings) {
        JsonNode listen = settings.path("listen");
        JsonNode tls = settings.path("tls");
        boolean isTlsOff = tls.path("mode").asText().matches("(?i)off|false");
        String scheme = isTlsOff || tls.path("cert").asText().isEmpty() ? "http" : "https";
        String advertised = listen.path("advertise").asText();
        List<String> seeds = addressesIn(settings.path("cluster").path("seeds")).stream()
                .map(InstalledNode::hostOf)
                .toList();
        return new InstalledNode(
                managedDirectory,
                settings.path("node").path("name").asText("n1"),
                settings.path("cluster").path("name").asText("gramme"),
                advertisedUri(scheme, listen.path("data").asText("127.0.0.1:7070"), advertised),
                advertisedUri(scheme, listen.path("admin").asText("127.0.0.1:7071"), advertised),
                seeds,
                settings);
    }

    /** Parses a list, or text with commas. */
    private static List<String> addressesIn(JsonNode setting) {
        return setting.isTextual() && !setting.asText().isBlank()
                ? Stream.of(setting.asText().split(",", -1)).map(String::strip).toList()
                : Json.strings(setting);
    }

    /** The peer addresses in {@code bootstrap.contacts}. */
    List<String> contacts() {
        return addressesIn(settings.path("bootstrap").path("contacts"));
    }

    /** The hosts at which the node looks for its cluster. The contacts come first, because they are more recent. */
    List<String> clusterHosts() {
        return Stream.concat(contacts().stream().map(InstalledNode::hostOf), seeds.stream())
                .distinct()
                .toList();
    }

    static String hostOf(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')));
    }

    /** The address at which other machines reach a listener. */
    private static URI advertisedUri(String scheme, String listener, String advertised) {
        String host = hostOf(listener);
        boolean isWildcard = host.equals("0.0.0.0") || host.equals("[::]");
        int port = Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1));
        return URI.create(scheme + "://" + (isWildcard ? HostName.withPort(advertised, port) : listener));
    }

    /** The data address of another machine, assuming that it uses the same scheme and port. */
    URI dataUriOf(String seed) {
        return URI.create(dataUri.getScheme() + "://" + seed + ":" + dataUri.getPort());
    }

    boolean isInitialMember() {
        return seeds.stream().anyMatch(seed -> dataUriOf(seed).equals(dataUri));
    }

    String consoleUrl() {
        return adminUri + "/ui/";
    }

    /** The value of a setting in the file, or an empty string. */
    String setting(String section, String key) {
        return settings.path(section).path(key).asText("");
    }

    /** The host that the {@code data} or {@code admin} listener binds, without brackets. */
    String listenHost(String listener) {
        String host = hostOf(setting("listen", listener)).replaceAll("[\\[\\]]", "");
        return host.isEmpty() || host.equals("localhost") ? "127.0.0.1" : host;
    }

    /** Refuses a copied or renamed directory whose file still names the data of the node at its original place. */
    void requireOwnData() throws IOException {
        Path directory = managedDirectory.directory();
        Path data = dataDirectory();
        Path parent = data.getParent();
        if (parent == null || !Files.isDirectory(parent) || !Files.isDirectory(directory.resolve("data"))) {
            return;
        }
        if (!Files.isSameFile(parent, directory)
                && load(parent)
                        .filter(other -> other.dataDirectory().equals(data))
                        .isPresent()) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    managedDirectory.configFile() + " names the data of another node, " + data + ", instead of "
                            + directory.resolve("data"),
                    "correct the paths in that file, or rename " + parent + " and move this directory there");
        }
    }

    private Path dataDirectory() {
        return managedDirectory
                .directory()
                .resolve(settings.path("node").path("dataDir").asText("data"))
                .normalize();
    }

    /** The node's certificate file. */
    Path certificate() {
        String file = setting("tls", "cert");
        return managedDirectory.directory().resolve(file.isEmpty() ? SetupFiles.CERTIFICATE_FILE : file);
    }

    /**
     * Reads the secrets, tokens and CAs from wherever the configuration keeps them.
     *
     * @return their contents, by the names of {@link SetupFiles}
     */
    SortedMap<String, String> sharedFiles() {
        SortedMap<String, String> files = new TreeMap<>();
        files.put(SetupFiles.SECRET_FILE, readFileOrInline("cluster", "secretFile", setting("cluster", "secret")));
        files.put(
                SetupFiles.PREVIOUS_SECRET_FILE,
                readFileOrInline("cluster", "previousSecretFile", setting("cluster", "previousSecret")));
        JsonNode tokens = settings.path("auth").path("tokens");
        files.put(
                SetupFiles.TOKENS_FILE,
                readFileOrInline("auth", "tokensFile", tokens.isArray() ? Json.compact(tokens) : "[]"));
        if (!setting("tls", "clientCa").isEmpty()) {
            files.put(SetupFiles.CLIENT_CA_FILE, certificatesIn(setting("tls", "clientCa")));
        }
        if (existingFile(CaFiles.CERTIFICATE_FILE) != null) {
            files.put(CaFiles.CERTIFICATE_FILE, certificatesIn(CaFiles.CERTIFICATE_FILE));
        }
        if (existingFile(SetupFiles.TOKEN_FILE) != null) {
            files.put(SetupFiles.TOKEN_FILE, readText(SetupFiles.TOKEN_FILE));
        }
        return files;
    }

    private String readFileOrInline(String section, String key, String inline) {
        return setting(section, key).isEmpty() ? inline : readText(setting(section, key));
    }

    /** Omits everything else in the file, because a CA's private key may be stored next to its certificate. */
    private String certificatesIn(String name) {
        return CERTIFICATE_BLOCK
                .matcher(readText(name).replace("\r", ""))
                .results()
                .map(block -> block.group() + "\n")
                .collect(Collectors.joining());
    }

    private String readText(String name) {
        Path file = managedDirectory.directory().resolve(name);
        try {
            return TextDecoding.decode(Files.readAllBytes(file));
        } catch (IOException unreadable) {
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.describe(file.toString(), unreadable));
        }
    }

    /** Loads credentials from the node's directory. Its certificate also satisfies {@code tls.clientCa}. */
    Credentials credentials() {
        Path token = managedDirectory.directory().resolve(SetupFiles.TOKEN_FILE);
        Path certificate = existingFile(SetupFiles.CERTIFICATE_FILE);
        Path key = existingFile(SetupFiles.KEY_FILE);
        boolean hasBoth = certificate != null && key != null;
        return new Credentials(
                Files.exists(token) ? TargetCluster.readToken(token.toString()) : null,
                existingFile(CaFiles.CERTIFICATE_FILE),
                hasBoth ? certificate : null,
                hasBoth ? key : null);
    }

    private @Nullable Path existingFile(String name) {
        Path file = managedDirectory.directory().resolve(name);
        return Files.exists(file) ? file : null;
    }
}
