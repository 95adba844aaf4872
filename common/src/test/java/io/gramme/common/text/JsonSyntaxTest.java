package io.gramme.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JsonSyntaxTest {
    private static void assertExplains(String json, String expectedPrefix) {
        assertThat(JsonSyntax.explain(json)).startsWith(expectedPrefix).doesNotContain("hunter2");
    }

    @Test
    void givesThePositionAndTheProblemWithoutQuotingTheInput() {
        assertExplains("{\"a\":-Infinity}", "column 6: JSON has no NaN or Infinity");
        assertExplains("{\"a\":1} // hunter2", "column 9: JSON has no comments");
        assertExplains("{\r\n \"a\": [1.5e3, true],\r\n}", "line 3, column 1: JSON allows no comma before }");
        assertExplains("{'a':1}", "column 2: JSON needs straight double quotes");
        assertExplains("{a:1}", "column 2: expected a name");
        assertExplains("{\"a\" 1}", "column 6: expected a colon");
        assertExplains("{\"a\":hunter2}", "column 6: expected a value");
        assertExplains("[007]", "column 2: expected a value");
        assertExplains("[\"a\"hunter2\"]", "column 5: expected a comma or ]");
        assertExplains("\"\\u00e9\\hunter2\"", "column 8: a string has an invalid escape");
        assertExplains("\"a\tb\"", "column 3: a string has a line break, tab");
        assertExplains("{\"a\":\"hunter2", "column 14: the JSON ends too early");
        assertExplains("{}{}", "column 3: there is content after the end");
        assertExplains(" ", "it is empty");
    }

    @Test
    void explainsTheLimitsOfTheParser() {
        assertExplains("[".repeat(100_000), "column 502: it is nested more than 500 levels deep");
        assertExplains("1".repeat(100_000), "a number, name or string is too long");
    }
}
