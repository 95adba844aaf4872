package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.cli.certificates.Keys;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.local.ManagedNodeDirectory;
import io.gramme.cli.local.ThisMachine;
import io.gramme.cli.output.Json;
import io.gramme.common.pem.Pem;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Writes a node's directory for {@code gramme init} and {@code join}: configuration, secret, certificates, access
 * tokens and a systemd unit. All paths are absolute, so the node can start from any working directory.
 */
final class SetupFiles {
    static final String TOKEN_FILE = "admin.token";
    static final String UNIT_FILE = "gramme.service";
    static final String CERTIFICATE_FILE = "node.crt";
    static final String KEY_FILE = "node.key";
    static final String SECRET_FILE = "secret";
    static final String PREVIOUS_SECRET_FILE = "secret.previous";
    static final String TOKENS_FILE = "tokens.yaml";
    static final String CLIENT_CA_FILE = "client-ca.crt";

    private final Path dir;

    /** @param dir the absolute path of an existing directory */
    SetupFiles(Path dir) {
        this.dir = dir;
    }

    void write(NodeSetup setup) throws IOException {
        for (Map.Entry<String, String> file : sharedFiles(setup).entrySet()) {
            write(file.getKey(), file.getValue());
        }
        write(CERTIFICATE_FILE, Pem.format("CERTIFICATE", setup.certificate()));
        write(KEY_FILE, privateKeyPem(setup.key()));
        write(UNIT_FILE, systemdUnit(setup));
        // Written last, because this file marks the directory as a complete node.
        write("gramme.yaml", configuration(setup));
    }

    /** The contents of the files that are the same on all machines, by name, as {@code gramme init} generates them. */
    static SortedMap<String, String> sharedFiles(NodeSetup.Cluster cluster) {
        String token = hex(cluster.token());
        SortedMap<String, String> files = new TreeMap<>();
        files.put(SECRET_FILE, hex(cluster.secret()) + "\n");
        files.put(PREVIOUS_SECRET_FILE, "");
        files.put(CaFiles.CERTIFICATE_FILE, Pem.format("CERTIFICATE", cluster.caCertificate()));
        files.put(TOKEN_FILE, token + "\n");
        files.put(
                TOKENS_FILE, "- {name: admin, hash: \"sha256:" + sha256(token) + "\", allow: [read, write, admin]}\n");
        return files;
    }

    /** The shared files with the operator's changes. */
    static SortedMap<String, String> sharedFiles(NodeSetup setup) {
        SortedMap<String, String> files = sharedFiles(setup.cluster());
        files.putAll(setup.shared().files());
        return files;
    }

    private void write(String name, String text) throws IOException {
        PrivateFiles.write(dir.resolve(name), text);
    }

    private String configuration(NodeSetup setup) {
        NodeSetup.Cluster cluster = setup.cluster();
        List<String> seeds = cluster.initialMembers().stream()
                .map(initialMember -> quoted(HostName.withPort(initialMember, cluster.basePort() + 2)))
                .toList();
        String bindHost = ThisMachine.bindAddress(setup.host());
        SortedMap<String, JsonNode> copied = new TreeMap<>(setup.shared().settings());
        JsonNode adminHost = copied.remove(SharedSettings.LOOPBACK_ADMIN_KEY);
        if (setup.shared().files().containsKey(CLIENT_CA_FILE)) {
            copied.put("tls.clientCa", new TextNode(dir.resolve(CLIENT_CA_FILE).toString()));
        }
        if (!setup.region().isEmpty()) {
            copied.put("node.region", new TextNode(setup.region()));
        }
        String generated = """
                cluster:
                  name: %s
                  seeds: [%s]
                  secretFile: %s
                  previousSecretFile: %s
                node: {name: %s, zone: %s, dataDir: %s}
                listen:
                  data: %s
                  admin: %s
                  peer: %s
                  advertise: %s
                tls: {cert: %s, key: %s}
                auth: {tokensFile: %s}
                """.formatted(
                quoted(cluster.name()),
                String.join(", ", seeds),
                quotedPath(SECRET_FILE),
                quotedPath(PREVIOUS_SECRET_FILE),
                quoted(setup.name()),
                quoted(setup.zone()),
                quotedPath("data"),
                quoted(HostName.withPort(bindHost, cluster.basePort())),
                quoted(HostName.withPort(adminHost == null ? bindHost : adminHost.asText(), cluster.basePort() + 1)),
                quoted(HostName.withPort(bindHost, cluster.basePort() + 2)),
                quoted(setup.host()),
                quotedPath(CERTIFICATE_FILE),
                quotedPath(KEY_FILE),
                quotedPath(TOKENS_FILE));
        List<String> lines = new ArrayList<>(generated.lines().toList());
        copied.forEach((key, value) -> insert(lines, key, value));
        return String.join("\n", lines) + "\n";
    }

    /** Adds a setting to the end of its section, which is either one line in braces or a block. */
    private static void insert(List<String> lines, String key, JsonNode value) {
        String sectionHeader = key.substring(0, key.indexOf('.') + 1).replace('.', ':');
        String entry = key.substring(sectionHeader.length()) + ": " + Json.compact(value);
        int index = 0;
        while (index < lines.size() && !lines.get(index).startsWith(sectionHeader)) {
            index++;
        }
        if (index == lines.size()) {
            lines.add(sectionHeader);
        }
        String headerLine = lines.get(index);
        if (headerLine.endsWith("}")) {
            lines.set(index, headerLine.substring(0, headerLine.length() - 1) + ", " + entry + "}");
            return;
        }
        do {
            index++;
        } while (index < lines.size() && lines.get(index).startsWith(" "));
        lines.add(index, "  " + entry);
    }

    private String quotedPath(String name) {
        return quoted(dir.resolve(name).toString());
    }

    /** A JSON string is also a valid YAML string. */
    private static String quoted(String text) {
        return Json.compact(new TextNode(text));
    }

    /** Fills in the systemd unit template, which the packages also use. */
    private String systemdUnit(NodeSetup setup) throws IOException {
        try (InputStream template = Objects.requireNonNull(SetupFiles.class.getResourceAsStream(UNIT_FILE))) {
            return new String(template.readAllBytes(), StandardCharsets.UTF_8)
                    .replace(
                            "{what}",
                            "node " + setup.name() + " of " + setup.cluster().name())
                    .replace("{user}", user())
                    .replace("{data}", escapeForUnit(dir.resolve("data").toString()))
                    .replace("{java}", escapeForUnit(System.getProperty("java.home")))
                    .replace(
                            "{launcher}",
                            escapeForUnit(ManagedNodeDirectory.launcher().toString()))
                    .replace(
                            "{configuration}",
                            escapeForUnit(dir.resolve("gramme.yaml").toString()));
        }
    }

    /** The user's name or, for a user without a passwd entry, the numeric id that owns the node's files. */
    private String user() throws IOException {
        String name = System.getProperty("user.name");
        return name.equals("?") ? Files.getOwner(dir.resolve(KEY_FILE)).getName() : name;
    }

    /** Escapes text for use between double quotes in a systemd unit. */
    private static String escapeForUnit(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%");
    }

    /** Encodes bytes as hexadecimal text. */
    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static String privateKeyPem(byte[] scalar) {
        try {
            return Pem.format(Keys.ofScalar(scalar));
        } catch (GeneralSecurityException invalid) {
            throw new CommandFailure(ExitCodes.ERROR, "the node's private key cannot be used: " + invalid.getMessage());
        }
    }

    private static String sha256(String text) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("SHA-256 is not available", missing);
        }
    }
}
