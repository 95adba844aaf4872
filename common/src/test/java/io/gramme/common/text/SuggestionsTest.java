package io.gramme.common.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SuggestionsTest {
    @Test
    void countsEachEditOnce() {
        assertThat(Suggestions.distance("jion", "join")).isEqualTo(1);
        assertThat(Suggestions.distance("", "get")).isEqualTo(3);
        assertThat(Suggestions.distance("get", "get")).isZero();
        for (String oneEditAway : singleEdits("local")) {
            assertThat(Suggestions.distance(oneEditAway, "local"))
                    .as(oneEditAway)
                    .isLessThanOrEqualTo(1);
            for (String twoEditsAway : singleEdits(oneEditAway)) {
                assertThat(Suggestions.distance(twoEditsAway, "local"))
                        .as(twoEditsAway)
                        .isLessThanOrEqualTo(3);
            }
        }
    }

    /** Returns the words that differ from this one by one edit. */
    private static List<String> singleEdits(String word) {
        List<String> edits = new ArrayList<>();
        for (int i = 0; i < word.length(); i++) {
            edits.add(word.substring(0, i) + word.substring(i + 1));
            edits.add(word.substring(0, i) + 'x' + word.substring(i));
            edits.add(word.substring(0, i) + 'x' + word.substring(i + 1));
            if (i > 0) {
                edits.add(word.substring(0, i - 1) + word.charAt(i) + word.charAt(i - 1) + word.substring(i + 1));
            }
        }
        return edits;
    }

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
