package io.gramme.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.api.Credentials;
import io.gramme.cli.local.ManagedNodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstalledNodeTest {
    @TempDir
    Path dir;

    /** The file is interpreted as the node itself interprets it. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls: {cert: a.crt, key: a.key} | https",
                "tls: {cert: a.crt, key: a.key, mode: optional} | https",
                "tls: {cert: a.crt, key: a.key, mode: off} | http",
                "tls: {cert: a.crt, key: a.key, mode: 'OFF'} | http",
                "tls: off | http",
                "node: {name: n1} | http"
            })
    void derivesTheSchemeFromItsSettings(String line, String scheme) throws IOException {
        Files.writeString(dir.resolve("gramme.yaml"), "listen: {data: '10.0.0.1:7070'}\n" + line + "\n");
        assertThat(InstalledNode.load(dir).orElseThrow().dataUri()).hasToString(scheme + "://10.0.0.1:7070");
    }

    /**
     * With {@code tls.clientCa}, the node rejects clients without a certificate, so init and join would wait in vain.
     */
    @Test
    void usesTheNodesCertificateAsTheClientCertificate() throws IOException {
        Files.writeString(dir.resolve("gramme.yaml"), "tls: {cert: node.crt, key: node.key, clientCa: ca.crt}\n");
        assertThat(InstalledNode.load(dir).orElseThrow().credentials()).isEqualTo(Credentials.NONE);
        Path certificate = Files.createFile(dir.resolve("node.crt"));
        Path key = Files.createFile(dir.resolve("node.key"));
        assertThat(InstalledNode.load(dir).orElseThrow().credentials())
                .isEqualTo(new Credentials(null, null, certificate, key));
    }

    @Test
    void aCopyOfANodesDirectoryDoesNotStartOnTheDataOfTheOriginal() throws IOException {
        Path original = dir.resolve("node");
        createNode(original, original);
        InstalledNode copy = createNode(dir.resolve("copy"), original);
        assertThatThrownBy(() -> new InstalledNodeStarter(null, copy))
                .hasMessageContainingAll(
                        original.resolve("data").toString(),
                        dir.resolve("copy/data").toString());
    }

    @Test
    void startsOnItsOwnDataThroughALinkOrOnAnotherDisk() throws IOException {
        Path node = dir.resolve("node");
        Path disk = dir.resolve("disk");
        assertThatCode(() -> {
                    createNode(node, node).requireOwnData();
                    Path link = Files.createSymbolicLink(dir.resolve("link"), node);
                    InstalledNode.load(link).orElseThrow().requireOwnData();
                    // The operator has copied the whole directory to a larger disk, and changed the original's file.
                    createNode(disk, node);
                    createNode(node, disk).requireOwnData();
                })
                .doesNotThrowAnyException();
    }

    private static InstalledNode createNode(Path directory, Path parentOfData) throws IOException {
        Files.createDirectories(directory.resolve("data"));
        Files.writeString(directory.resolve("gramme.yaml"), "node: {dataDir: '" + parentOfData.resolve("data") + "'}");
        return InstalledNode.load(directory).orElseThrow();
    }

    @Test
    void reportsTheLineOfInvalidYamlWithoutQuotingIt(@TempDir Path home) throws IOException {
        Path file = new ManagedNodeDirectory(home).configFile();
        Files.createDirectories(file.getParent());
        Files.writeString(file, "cluster:\n  secret: hunter2: x\n");
        assertThatThrownBy(() -> InstalledNode.load(home)).hasMessage(file + ":2 cannot be read: it is not valid YAML");
    }
}
