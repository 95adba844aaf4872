package io.gramme.node.store.terms;

import static io.gramme.node.store.terms.ScalarModel.compare;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.node.store.terms.Match.Range;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MatchTest {
    private static final IndexSpec INDEX = ScalarModel.index("/a", "/b");
    private static final Key KEY = Key.of("b", "k");

    private final Random random = new Random(1);

    private static boolean isInRange(Scalar scalar, Range range) {
        return (range.prefix() == null
                        || (scalar.type() == Scalar.Type.STRING && scalar.text().startsWith(range.prefix())))
                && (range.from() == null
                        || (scalar.type() == range.from().type() && compare(range.from(), scalar) <= 0))
                && (range.to() == null || (scalar.type() == range.to().type() && compare(scalar, range.to()) < 0));
    }

    private static boolean matches(List<Scalar> term, List<Scalar> equalTo, Range range) {
        for (int i = 0; i < equalTo.size(); i++) {
            if (compare(term.get(i), equalTo.get(i)) != 0) {
                return false;
            }
        }
        return equalTo.size() == term.size() || isInRange(term.get(equalTo.size()), range);
    }

    private Range randomRange() {
        Scalar.Type type = ScalarModel.random(random).type();
        return new Range(
                type == Scalar.Type.STRING && random.nextInt(3) == 0
                        ? ScalarModel.random(random, type).text()
                        : null,
                random.nextBoolean() ? ScalarModel.random(random, type) : null,
                random.nextBoolean() ? ScalarModel.random(random, type) : null);
    }

    /** Returns a value with two arrays, and adds their combinations. */
    private String randomValue(List<List<Scalar>> terms) {
        List<Scalar> first = randomScalars();
        List<Scalar> second = randomScalars();
        for (Scalar a : first) {
            (second.isEmpty() ? List.of(Scalar.NULL) : second).forEach(b -> terms.add(List.of(a, b)));
        }
        return Stream.of(first, second)
                .map(scalars -> scalars.stream().map(ScalarModel::json).collect(Collectors.joining(",")))
                .collect(Collectors.joining("],'b':[", "{'a':[", "]}"));
    }

    private List<Scalar> randomScalars() {
        return Stream.generate(() -> ScalarModel.random(random))
                .limit(random.nextInt(6))
                .toList();
    }

    @Test
    void everyMatchLiesWithinTheBoundsAndTheFirstIsFoundInBothDirections() {
        int matched = 0;
        for (int i = 0; i < 4_000; i++) {
            List<List<Scalar>> terms = new ArrayList<>();
            KeyRecord record = TermsTest.record(randomValue(terms), randomValue(terms));
            List<Scalar> sample = terms.isEmpty() || i % 8 == 0
                    ? List.of(ScalarModel.random(random), ScalarModel.random(random))
                    : terms.get(random.nextInt(terms.size()));
            List<Scalar> equalTo = sample.subList(0, random.nextInt(3));
            Range range = equalTo.size() == 2 ? Range.ANY : randomRange();
            TreeSet<byte[]> matching = new TreeSet<>(Arrays::compareUnsigned);
            terms.stream()
                    .filter(term -> matches(term, equalTo, range))
                    .forEach(term -> matching.add(
                            Terms.concat(term.get(0).truncated(), term.get(1).truncated())));
            Match match = new Match(INDEX, equalTo, range, i % 2 == 0);
            String description = equalTo + " " + range + " in " + terms;

            NameRange bounds = new NameRange(match.lowerBound(), match.upperBound(), false);
            assertThat(matching).as(description).allMatch(term -> bounds.contains(TermEntry.of(term, KEY)));
            assertThat(Terms.of(INDEX, record).encoded().containsAll(matching)).isTrue();
            Match.Term first = match.firstTerm(record.liveAt(0));
            assertThat(first == null ? null : first.encoded())
                    .as(description)
                    .isEqualTo(match.reverse() ? matching.pollLast() : matching.pollFirst());
            if (first != null) {
                assertThat(matches(first.scalars(), equalTo, range)).isTrue();
                matched++;
            }
        }
        assertThat(matched).isBetween(1_500, 3_700);
    }

    @Test
    void anUpperBoundIsWidenedOnlyIfEntriesAreTruncatedThere() {
        for (int length : List.of(127, 128, 129)) {
            Scalar to = Scalar.string("a".repeat(length));
            Match match = new Match(ScalarModel.index("/a"), List.of(), new Range(null, null, to), false);

            assertThat(new NameRange(match.lowerBound(), match.upperBound(), false)
                            .contains(TermEntry.of(to.truncated(), KEY)))
                    .isEqualTo(length >= Scalar.MAX_STRING_BYTES);
        }
    }

    @Test
    void rejectsAConditionThatDoesNotSuitTheIndex() {
        List<Scalar> two = List.of(Scalar.NULL, Scalar.NULL);
        assertThatThrownBy(() -> new Match(ScalarModel.index("/a"), two, Range.ANY, false))
                .hasMessage("the index has the fields /a, but the find has 2 values");
        assertThatThrownBy(() -> new Match(INDEX, two, new Range("x", null, null), false))
                .hasMessageContaining("and then a prefix or range");
        assertThatThrownBy(() -> new Match(INDEX, List.of(), new Range("x", ScalarModel.number("1"), null), false))
                .hasMessageContaining("must have the same type");
    }
}
