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

/**
 * Every Java block in the documentation is an excerpt of {@link SdkTour} and the other examples, which compile and run.
 */
class SnippetsTest {
    private static final Path DOCS = Path.of("../docs");
    private static final Path README = Path.of("../README.md");
    private static final List<Path> SOURCES = List.of(Path.of("src/main/java"), Path.of("spring-boot/src/main/java"));
    private static final Pattern JAVA_BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final int MIN_BLOCKS = 7;

    private static String stripWhitespace(String code) {
        return code.replaceAll("\\s+", "");
    }

    private static List<Path> files(Path directory, String suffix) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.filter(path -> path.toString().endsWith(suffix)).toList();
        }
    }

    @Test
    void everyJavaBlockOfTheDocumentsIsCompiled() throws IOException {
        StringBuilder source = new StringBuilder();
        for (Path directory : SOURCES) {
            for (Path file : files(directory, ".java")) {
                source.append(stripWhitespace(Files.readString(file)));
            }
        }
        List<Path> pages = new ArrayList<>(files(DOCS, ".md"));
        pages.add(README);
        List<String> blocks = new ArrayList<>();
        for (Path page : pages) {
            Matcher matcher = JAVA_BLOCK.matcher(Files.readString(page));
            while (matcher.find()) {
                blocks.add(stripWhitespace(matcher.group(1)));
            }
        }
        assertThat(blocks)
                .hasSizeGreaterThanOrEqualTo(MIN_BLOCKS)
                .allSatisfy(block -> assertThat(source.toString()).contains(block));
    }
}
