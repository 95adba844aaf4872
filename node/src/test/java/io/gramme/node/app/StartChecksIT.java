package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gramme.node.base.config.ConfigError;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.base.tls.TestAuthority.Issued;
import io.gramme.node.base.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code config check} reports what stops a real node from starting. */
class StartChecksIT {
    @TempDir
    Path directory;

    private Loaded load(String... flags) {
        List<String> args = new ArrayList<>(List.of("--node.dataDir=" + directory.resolve("data"), "--node.shards=1"));
        List.of("data", "admin", "peer").forEach(port -> args.add("--listen." + port + "=127.0.0.1:0"));
        args.addAll(List.of(flags));
        return (Loaded) Main.load(args);
    }

    private static void assertDoesNotStart(Loaded loaded, String message) {
        assertThatThrownBy(() -> NodeProcess.start(loaded).stop())
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message);
    }

    @Test
    void acceptsADirectoryThatDoesNotExistAndDoesNotCreateIt() {
        assertThat(StartChecks.of(load().config())).isEqualTo(new StartChecks(List.of(), List.of()));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aNodeStartsOnPortsThatTheSystemChooses() throws Exception {
        NodeProcess.Running running = NodeProcess.start(load());
        try {
            assertThat(running.data().port()).isPositive();
        } finally {
            running.stop();
        }
    }

    @Test
    void refusesADataDirectoryBeneathAFile() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Loaded loaded = load("--node.dataDir=" + file.resolve("data"));
        assertThat(ConfigError.formatAll(StartChecks.of(loaded.config()).errors()))
                .contains(file + " is not a directory");
        assertDoesNotStart(loaded, file.toString());
    }

    /** Binding sends nothing, and the address is reserved for documentation. */
    @Test
    void warnsOfAnAddressOfAnotherMachine() {
        Loaded loaded = load("--listen.admin=203.0.113.1:0", "--insecure");
        assertThat(StartChecks.of(loaded.config()).warnings())
                .singleElement()
                .asString()
                .contains("203.0.113.1 is not an address of this machine");
    }

    @Test
    void refusesAKeyThatTheTlsLibraryRejects() throws Exception {
        assumeTrue(TlsProvider.get() == TlsProvider.NATIVE, "only BoringSSL lacks Ed448");
        Issued issued = new TestAuthority("ca")
                .server(KeyPairGenerator.getInstance("Ed448").generateKeyPair(), "127.0.0.1");
        Loaded loaded =
                load("--tls.cert=" + Files.writeString(directory.resolve("pem"), issued.chain() + issued.key()));
        String problem = "rejects the certificate of CN=node or its EdDSA key";
        assertThat(ConfigError.formatAll(StartChecks.of(loaded.config()).errors()))
                .contains(problem);
        assertDoesNotStart(loaded, problem);
    }
}
