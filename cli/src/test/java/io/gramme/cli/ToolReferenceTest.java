package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.CliContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the generated reference pages. {@code -Dgramme.docs.write=true} regenerates them. */
class ToolReferenceTest {
    private static final Path REFERENCE = Path.of("../docs/reference");

    private static void assertUpToDate(String page, String text) throws IOException {
        Path file = REFERENCE.resolve(page);
        if (Boolean.getBoolean("gramme.docs.write")) {
            Files.writeString(file, text);
        }
        assertThat(Files.readString(file))
                .as(file + " (-Dgramme.docs.write=true regenerates it)")
                .isEqualTo(text);
    }

    @Test
    void theCliPageMatchesTheCommands() throws IOException {
        assertUpToDate("tool.md", Manual.markdown(Commands.all(new CliContext(System.out, System.err))));
    }

    @Test
    void theJsonOutputPageMatchesTheGoldenScripts() throws IOException {
        List<Path> scripts = new ArrayList<>(RealCliIT.scripts(Path.of("src/test/resources/golden")));
        scripts.addAll(RealCliIT.scripts(RealCliIT.SCRIPTS));
        assertUpToDate("tool-output.md", GoldenDocument.markdown(scripts));
    }

    @Test
    void theHttpPageMatchesTheOpenApiFile() throws IOException {
        Path api = Path.of("../node/src/main/resources/io/gramme/node/api/http/openapi.yaml");
        assertUpToDate("http.md", HttpReference.markdown(Files.readString(api)));
    }

    @Test
    void everyCommandHasAManPageWithItsOptions() {
        var commands = Manual.commands(Commands.all(new CliContext(System.out, System.err)));
        assertThat(commands).extracting(Manual::fileName).contains("gramme.1", "gramme-get.1", "gramme-bucket-set.1");
        for (var spec : commands) {
            String page = Manual.roff(spec);
            assertThat(page).startsWith(".TH ").contains(".SH NAME").contains(".SH SYNOPSIS");
            assertThat(spec.positionalParameters())
                    .as(spec.qualifiedName())
                    .allMatch(argument -> argument.description().length > 0);
            assertThat(page.lines().filter(line -> line.startsWith("'"))).isEmpty();
        }
    }
}
