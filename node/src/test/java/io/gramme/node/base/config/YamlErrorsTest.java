package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class YamlErrorsTest {
    private static void assertReports(String yaml, String location, String problem) {
        List<ConfigError> errors = new ArrayList<>();
        assertThat(new YamlFile("f", errors).root(yaml)).isNull();
        assertThat(errors)
                .singleElement()
                .asString()
                .startsWith(location + ": is not valid YAML: " + problem)
                .doesNotContain("hunter2");
    }

    @Test
    void givesTheLineAndTheProblemWithoutQuotingTheFile() {
        assertReports("a:\n\tb: 1\n", "f:2", "the line has a tab");
        assertReports("a:\n  b: hunter2: x\n", "f:2", "unexpected colon");
        assertReports("a: 1\nhunter2\n\nc: 2\n", "f:2", "a name has no colon");
        assertReports("a:\n    b: 1\n  c: 2\n", "f:3", "the line does not fit its section");
        assertReports("a: 'hunter2\nb: 1\nc: 2\n", "f:1", "a quote is not closed");
        assertReports("a: [1, 2}\n", "f:1", "a bracket is not closed");
        assertReports("a: \"C:\\hunter2\"\n", "f:1", "a backslash in double quotes");
        assertReports("a: 1\n---\nb: 2\n", "f:2", "the file has several documents");
        assertReports("a: 1\nb: \u0007\n", "f:2", "the line has a control character");
        assertReports("a: *hunter2\n", "f:1", "unexpected character; put a value with special characters");
        assertReports("[".repeat(20), "f", "it exceeds 1 MiB, 10 levels");
    }
}
