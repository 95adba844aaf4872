package io.gramme.node.store.terms;

import static io.gramme.node.store.terms.ScalarModel.index;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TermsTest {
    private static final IndexSpec SINGLE = index("/a");
    private static final IndexSpec TRIPLE = index("/a", "/b", "/c");

    private static Content value(String json) {
        return Content.value(ValueBytes.of(json.replace('\'', '"')), "", 0);
    }

    /** The JSON has single quotes for double quotes. */
    static KeyRecord record(String... siblings) {
        return record(Stream.of(siblings).map(TermsTest::value).toArray(Content[]::new));
    }

    private static KeyRecord record(Content... contents) {
        List<Sibling> siblings = new ArrayList<>();
        for (Content content : contents) {
            siblings.add(new Sibling(new Dot(1, siblings.size() + 1), 1, content, null, List.of()));
        }
        return new KeyRecord(
                CausalContext.through(new Dot(1, contents.length), 1), siblings, SiblingsMode.KEEP, List.of());
    }

    private static String array(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).collect(Collectors.joining(",", "[", "]"));
    }

    private static boolean overflows(IndexSpec index, String json) {
        boolean overflows = Terms.of(index, record(json)).isOverflow();
        assertThat(Terms.fits(index, value(json).value())).isEqualTo(!overflows);
        return overflows;
    }

    @Test
    void aValueNeedsAScalarOnlyInTheFirstField() {
        assertThat(Terms.of(TRIPLE, record("{'a':{},'b':1,'c':1}")).encoded()).isEmpty();
        assertThat(Terms.of(TRIPLE, record("{'a':null,'b':[]}")).encoded())
                .containsExactly(new byte[] {1, 0, 1, 0, 1, 0});
    }

    @Test
    void theExpiryIsThatOfTheLastValue() {
        Content early = value("{'a':1}").expiringAt(5);
        Content late = value("{'a':2}").expiringAt(9);
        assertThat(Terms.of(SINGLE, record(late, early, Content.deletion(0))).expiryMillis())
                .isEqualTo(9);
        assertThat(Terms.of(SINGLE, record(early, value("{'a':3}"), late)).expiryMillis())
                .isZero();
    }

    @Test
    void tooManyTermsOverflow() {
        assertThat(overflows(SINGLE, "{'a':" + array(0, 1_024) + "}")).isFalse();
        assertThat(overflows(SINGLE, "{'a':" + array(0, 1_025) + "}")).isTrue();
        assertThat(overflows(SINGLE, "{'a':[" + "1,".repeat(5_000) + "1.0]}")).isFalse();
        assertThat(overflows(SINGLE, "{'a':[" + "1,".repeat(Terms.MAX_ELEMENTS) + "1]}"))
                .isTrue();
        assertThat(overflows(TRIPLE, "{'a':@,'b':@,'c':[1]}".replace("@", array(0, 32))))
                .isFalse();
        assertThat(overflows(TRIPLE, "{'a':@,'b':@,'c':@}".replace("@", array(0, 1_000))))
                .isTrue();
        assertThat(Terms.of(SINGLE, record("{'a':" + array(0, 600) + "}", "{'a':" + array(600, 1_200) + "}"))
                        .isOverflow())
                .isTrue();
    }

    @Test
    void aDocumentWithTooManyExpiryTimesOverflowsOnlyAnIndexThatRendersIt() {
        assertThat(Terms.of(TRIPLE, documentWithExpiryTimes(16)).isOverflow()).isFalse();
        assertThat(Terms.of(TRIPLE, documentWithExpiryTimes(17)).isOverflow()).isTrue();
        assertThat(Terms.of(SINGLE, documentWithExpiryTimes(17)).isOverflow()).isFalse();
    }

    private static KeyRecord documentWithExpiryTimes(int count) {
        List<Sibling> entries = IntStream.rangeClosed(1, count)
                .mapToObj(i -> Sibling.of(new Dot(1, i), 1, new DocumentEntry.Element(List.of("a"), "" + i), 0, i))
                .toList();
        return new KeyRecord(CausalContext.through(new Dot(1, count), 1), entries, SiblingsMode.KEEP, List.of());
    }

    @Test
    void tooManyBytesOverflow() {
        String largest = "{'a':1}" + " ".repeat(Terms.MAX_VALUE_BYTES - 7);
        assertThat(overflows(SINGLE, largest)).isFalse();
        assertThat(overflows(SINGLE, largest + " ")).isTrue();
        assertThat(Terms.of(SINGLE, record(largest, "{}")).isOverflow()).isTrue();
    }

    @Test
    void stopsCollectingTheElementsOfAnArrayThatOverflows() {
        String array = "[" + "0,".repeat(500_000) + "0]";

        assertThat(JsonFields.read(ValueBytes.of("{\"a\":" + array + "}"), SINGLE)
                        .get(0)
                        .size())
                .isEqualTo(Terms.MAX_ELEMENTS + 1);
        assertThat(Terms.fits(SINGLE, ValueBytes.of("{\"a\":" + array + "}"))).isFalse();
        assertThat(Terms.fits(SINGLE, ValueBytes.of("{\"a\":" + array + ",\"a\":1}")))
                .isTrue();
    }
}
