package io.gramme.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.Gramme;
import io.gramme.cli.api.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code gramme cert}, which asks no node. */
class CertTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @TempDir
    Path folder;

    private String run(String... words) {
        out.reset();
        PrintStream console = new PrintStream(out, true, StandardCharsets.UTF_8);
        assertThat(Gramme.commandLine(new CliContext(console, console)).execute(words))
                .isZero();
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aNodeIsKnownByTheNamesAsClientsTypeThem() {
        String authority = folder.toString();
        run("cert", "authority", "--dir", authority);
        run("cert", "node", "n1", "localhost", "127.0.0.1", "--dir", authority, "--to", authority);

        assertThat(run("cert", "show", folder.resolve("n1.crt").toString()))
                .contains("hosts: n1, localhost, 127.0.0.1\n");
    }
}
