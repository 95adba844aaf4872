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
    static final String TOKEN = "admin.token";
    static final String UNIT = "gramme.service";
    static final String CERTIFICATE = "node.crt";
    static final String KEY = "node.key";
    static final String SECRET = "secret";
    static final String PREVIOUS_SECRET = "secret.previous";
    static final String TOKENS = "tokens.yaml";
    static final String CLIENT_CA = "client-ca.crt";

    private final Path dir;

    /** @param dir the absolute path of an existing directory */
    SetupFiles(Path dir) {
        this.dir = dir;
    }

    void write(NodeSetup setup) throws IOException {
        for (Map.Entry<String, String> file : sharedFiles(setup).entrySet()) {
            write(file.getKey(), file.getValue());
        }
        write(CERTIFICATE, Pem.text("CERTIFICATE", setup.certificate()));
        write(KEY, key(setup.key()));
        write(UNIT, unit(setup));
        // Written last, because this file marks the directory as a complete node.
        write("gramme.yaml", configuration(setup));
    }

    /** The contents of the files that are the same on all machines, by name, as {@code gramme init} generates them. */
    static SortedMap<String, String> sharedFiles(NodeSetup.Cluster cluster) {
        String token = hex(cluster.token());
        SortedMap<String, String> files = new TreeMap<>();
        files.put(SECRET, hex(cluster.secret()) + "\n");
        files.put(PREVIOUS_SECRET, "");
        files.put(CaFiles.CERTIFICATE, Pem.text("CERTIFICATE", cluster.authority()));
        files.put(TOKEN, token + "\n");
        files.put(TOKENS, "- {name: admin, hash: \"sha256:" + sha256(token) + "\", allow: [read, write, admin]}\n");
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
                .map(initialMember -> quoted(HostName.at(initialMember, cluster.basePort() + 2)))
                .toList();
        String bound = ThisMachine.listenAt(setup.host());
        SortedMap<String, JsonNode> copied = new TreeMap<>(setup.shared().settings());
        JsonNode adminHost = copied.remove(SharedSettings.LOOPBACK_ADMIN);
        if (setup.shared().files().containsKey(CLIENT_CA)) {
            copied.put("tls.clientCa", new TextNode(dir.resolve(CLIENT_CA).toString()));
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
                        quotedPath(SECRET),
                        quotedPath(PREVIOUS_SECRET),
                        quoted(setup.name()),
                        quoted(setup.zone()),
                        quotedPath("data"),
                        quoted(HostName.at(bound, cluster.basePort())),
                        quoted(HostName.at(adminHost == null ? bound : adminHost.asText(), cluster.basePort() + 1)),
                        quoted(HostName.at(bound, cluster.basePort() + 2)),
                        quoted(setup.host()),
                        quotedPath(CERTIFICATE),
                        quotedPath(KEY),
                        quotedPath(TOKENS));
        List<String> lines = new ArrayList<>(generated.lines().toList());
        copied.forEach((key, value) -> insert(lines, key, value));
        return String.join("\n", lines) + "\n";
    }

    /** Adds a setting to the end of its section, which is either one line in braces or a block. */
    private static void insert(List<String> lines, String key, JsonNode value) {
        String head = key.substring(0, key.indexOf('.') + 1).replace('.', ':');
        String entry = key.substring(head.length()) + ": " + Json.compact(value);
        int at = 0;
        while (at < lines.size() && !lines.get(at).startsWith(head)) {
            at++;
        }
        if (at == lines.size()) {
            lines.add(head);
        }
        String first = lines.get(at);
        if (first.endsWith("}")) {
            lines.set(at, first.substring(0, first.length() - 1) + ", " + entry + "}");
            return;
        }
        do {
            at++;
        } while (at < lines.size() && lines.get(at).startsWith(" "));
        lines.add(at, "  " + entry);
    }

    private String quotedPath(String name) {
        return quoted(dir.resolve(name).toString());
    }

    /** A JSON string is also a valid YAML string. */
    private static String quoted(String text) {
        return Json.compact(new TextNode(text));
    }

    /** Fills in the systemd unit template, which the packages also use. */
    private String unit(NodeSetup setup) throws IOException {
        try (InputStream text = Objects.requireNonNull(SetupFiles.class.getResourceAsStream(UNIT))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8)
                    .replace(
                            "{what}",
                            "node " + setup.name() + " of " + setup.cluster().name())
                    .replace("{user}", user())
                    .replace("{data}", ofUnit(dir.resolve("data").toString()))
                    .replace("{java}", ofUnit(System.getProperty("java.home")))
                    .replace(
                            "{launcher}", ofUnit(ManagedNodeDirectory.launcher().toString()))
                    .replace(
                            "{configuration}", ofUnit(dir.resolve("gramme.yaml").toString()));
        }
    }

    /** The user's name or, for a user without a passwd entry, the numeric id that owns the node's files. */
    private String user() throws IOException {
        String name = System.getProperty("user.name");
        return name.equals("?") ? Files.getOwner(dir.resolve(KEY)).getName() : name;
    }

    /** Escapes text for use between double quotes in a systemd unit. */
    private static String ofUnit(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("%", "%%");
    }

    /** Encodes bytes as hexadecimal text. */
    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }

    private static String key(byte[] number) {
        try {
            return Pem.text(Keys.ofNumber(number));
        } catch (GeneralSecurityException impossible) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "the node's private key cannot be used: " + impossible.getMessage());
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
