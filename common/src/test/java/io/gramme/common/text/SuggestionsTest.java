package io.gramme.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The word that was meant. */
class SuggestionsTest {
    @Test
    void suggestsTheNearestWord() {
        assertThat(Suggestions.didYouMean("gruop", List.of("interval", "group")))
                .isEqualTo("did you mean group?");
        assertThat(Suggestions.didYouMean("xyzzy", List.of("interval", "group")))
                .isEmpty();
        assertThat(Suggestions.distance("abcdef", "abdcef")).isEqualTo(1);
        assertThat(Suggestions.distance("kitten", "sitting")).isEqualTo(3);
        assertThat(Suggestions.distance("", "abc")).isEqualTo(3);
    }
}
