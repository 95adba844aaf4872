package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.output.Json;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreActionTest {
    /** One sibling for each letter. */
    private static List<StoredValue> siblings(String letters) {
        return letters.replace("-", "")
                .chars()
                .mapToObj(letter -> StoredValue.of(Json.object().put("text", Character.toString(letter))))
                .toList();
    }

    @ParameterizedTest(name = "saved {0}, until {1}, live {2}: {3}")
    @CsvSource({
        "a, , a, KEEP",
        "ab, , ba, KEEP",
        "-, , -, KEEP",
        "a, , -, CREATE",
        "a, , b, REPLACE",
        "aab, , abb, REPLACE",
        "-, , a, DELETE",
        "a, -, -, CREATE",
        "a, x, x, REPLACE",
        "-, x, x, DELETE",
        "a, x, a, KEEP",
        "a, x, y, SPARE",
        "a, x, -, SPARE",
        "a, a, y, SPARE",
        "-, -, y, SPARE",
        "abc, x, ba, REPLACE",
        "abc, -, a, REPLACE",
        "abc, x, b, SPARE",
        "ab, ab, a, SPARE"
    })
    void overwritesOnlyTheAccidentAndHalfRestoredKeys(String saved, String until, String live, RestoreAction expected) {
        assertThat(RestoreAction.decide(siblings(saved), until == null ? null : siblings(until), siblings(live), false))
                .isEqualTo(expected);
    }

    @ParameterizedTest(name = "saved {0}, until {1}, live {2}: {3}")
    @CsvSource({"a, -, -, SPARE", "a, x, x, SPARE", "-, x, x, SPARE", "a, -, a, KEEP", "abc, -, a, REPLACE"})
    void sparesAKeyThatHasChangedUnlessTheRestoreItselfChangedIt(
            String saved, String until, String live, RestoreAction expected) {
        assertThat(RestoreAction.decide(siblings(saved), siblings(until), siblings(live), true))
                .isEqualTo(expected);
    }
}
