package io.gramme.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'a':1}              | {'a':1,'b':2}               | {'a':2}
            {'a':null}           | {}                          | {'a':0}
            {}                   | {'a':1}                     | null
            [1,2]                | [1,2]                       | [1,2,3]
            9007199254740993     | {'$int':'9007199254740993'} | 9007199254740992
            1                    | 1.0                         | '1'
            {'$unordered':[1,2]} | [2,1]                       | [2,1,1]
            {'$unordered':[1,1]} | [1,1]                       | [1,2]
            {'$not':[]}          | [1]                         | []
            {'$regex':'^a'}      | 'ab'                        | 'ba'
            {'$above':1}         | 2                           | 1
            """)
    void separatesMatchingResultsFromOthers(String pattern, String matching, String other) {
        assertThat(Expectation.matches(json(pattern), json(matching))).isTrue();
        assertThat(Expectation.matches(json(pattern), json(other))).isFalse();
    }

    @Test
    void tagsOnlyIntegersThatADoubleCouldRound() {
        assertThat(Messages.encode(json("[9007199254740991,-9007199254740992]")))
                .isEqualTo("[9007199254740991,{\"$int\":\"-9007199254740992\"}]");
    }

    private static JsonNode json(String text) {
        return Messages.decode(text.replace('\'', '"'));
    }
}
