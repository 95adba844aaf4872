package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What documents show as Java is text of {@link SdkTour} and the other examples, which compile and run. */
class SnippetsTest {
    private static final Path DOCS = Path.of("../docs");
    private static final Path README = Path.of("../README.md");
    private static final List<Path> SOURCES = List.of(Path.of("src/main/java"), Path.of("spring-boot/src/main/java"));
    private static final Pattern FENCE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final int FEWEST = 7;

    private static String squeezed(String code) {
        return code.replaceAll("\\s+", "");
    }

    private static List<Path> files(Path folder, String ending) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(path -> path.toString().endsWith(ending)).toList();
        }
    }

    @Test
    void everyJavaBlockOfTheDocumentsIsCompiled() throws IOException {
        StringBuilder source = new StringBuilder();
        for (Path folder : SOURCES) {
            for (Path file : files(folder, ".java")) {
                source.append(squeezed(Files.readString(file)));
            }
        }
        List<Path> pages = new ArrayList<>(files(DOCS, ".md"));
        pages.add(README);
        List<String> blocks = new ArrayList<>();
        for (Path page : pages) {
            Matcher matcher = FENCE.matcher(Files.readString(page));
            while (matcher.find()) {
                blocks.add(squeezed(matcher.group(1)));
            }
        }
        assertThat(blocks)
                .hasSizeGreaterThanOrEqualTo(FEWEST)
                .allSatisfy(block -> assertThat(source.toString()).contains(block));
    }
}
