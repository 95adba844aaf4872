package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Exclusion;
import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Removal;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pins the order of release 0.4.0, because replicas of a mixed cluster that choose differently never converge. */
class DuplicateDotsTest {
    private static final Dot DOT = new Dot(1, 2);
    private static final List<String> PATH = List.of("a");
    private static final Content VALUE = Content.value(ValueBytes.of("v"), "t", 3);

    private static void assertAscending(Stream<Sibling> siblings) {
        List<Sibling> list = siblings.toList();
        for (int i = 1; i < list.size(); i++) {
            assertThat(DuplicateDots.choose(list.get(i - 1), list.get(i))).isSameAs(list.get(i));
            assertThat(DuplicateDots.choose(list.get(i), list.get(i - 1))).isSameAs(list.get(i));
        }
    }

    @Test
    void ordersEntriesByKindAndThenByTheirText() {
        assertAscending(Stream.of(
                        new Element(PATH, "1"),
                        new Register(PATH, "10"),
                        new Register(PATH, "1"),
                        new Share(PATH, 1, 10, 0),
                        new Share(PATH, 1, 9, 0),
                        new Exclusion(PATH, "1"),
                        new PatchReceipt(new PatchTag(1, 2, 3), 0, List.of()),
                        new PatchReceipt(null, 0, List.of()),
                        new Removal(List.of(), List.of(), false),
                        new Reset(DOT, 1, 1))
                .map(entry -> Sibling.of(DOT, 7, entry, 3, 0)));
    }

    @Test
    void ordersValuesByTimestampAndThenByContent() {
        RequestTag tag = new RequestTag(new RequestId(1, 2), 3);
        assertAscending(Stream.of(
                new Sibling(DOT, 6, Content.deletion(3), null, List.of()),
                new Sibling(DOT, 7, VALUE.expiringAt(10), null, List.of()),
                new Sibling(DOT, 7, VALUE.expiringAt(9), tag, List.of()),
                new Sibling(DOT, 7, VALUE.expiringAt(9), null, List.of()),
                new Sibling(DOT, 7, Content.value(ValueBytes.of("w"), "a", 1), null, List.of()),
                new Sibling(DOT, 7, Content.deletion(3), null, List.of())));
    }

    /** After a rename, give the record a {@code toString} that returns the old text. */
    @Test
    void theComparedTextsKeepTheirNames() {
        assertThat(VALUE)
                .hasToString("Content[tombstone=false, value=v, contentType=t, metadata={}, lastModifiedMillis=3,"
                        + " expiryMillis=0, emptied=false]");
        assertThat(new RequestTag(new RequestId(1, 2), 3))
                .hasToString("RequestTag[id=00000000000000010000000000000002, valueHash=3]");
        assertThat(List.of(new Register(PATH, "1"), new Element(PATH, "1"), new Exclusion(PATH, "1")))
                .hasToString("[Register[path=[a], json=1], Element[path=[a], json=1], Exclusion[path=[a], json=1]]");
        assertThat(List.of(new Share(PATH, 1, 2, 3), new Reset(DOT, 1, 2)))
                .hasToString("[Share[path=[a], first=1, total=2, revision=3], Reset[series=0.0.1:2, last=1, total=2]]");
        assertThat(new PatchReceipt(new PatchTag(1, 2, 3), 4, List.of(new Increment(PATH, 5))).toString())
                .startsWith("PatchReceipt[tag=PatchTag[sender=1, number=2, fingerprint=3], writes=4,"
                        + " increments=[Increment[path=[a], amount=5]]");
    }
}
