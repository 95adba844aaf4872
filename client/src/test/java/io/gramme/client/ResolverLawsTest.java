package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResolverLawsTest {
    @Test
    void acceptsAMergeAndRejectsLastWriterWins() {
        ResolverLaws.check(Resolver.merging(ResolverLawsTest::union), List.of("a", "b", "bc", ""));
        assertThatThrownBy(() -> ResolverLaws.check(values -> values.get(values.size() - 1), List.of("a", "b")))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("commutativity");
    }

    static String union(String a, String b) {
        return Stream.concat(a.chars().boxed(), b.chars().boxed())
                .distinct()
                .sorted()
                .collect(StringBuilder::new, (text, c) -> text.append((char) c.intValue()), StringBuilder::append)
                .toString();
    }
}
