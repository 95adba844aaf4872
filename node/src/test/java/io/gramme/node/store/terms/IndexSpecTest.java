package io.gramme.node.store.terms;

import static io.gramme.node.store.terms.IndexSpec.Extractor.IGNORE_CASE;
import static io.gramme.node.store.terms.IndexSpec.Extractor.OBJECTS_ONLY;
import static io.gramme.node.store.terms.IndexSpec.Extractor.STANDARD;
import static io.gramme.node.store.terms.ScalarModel.index;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.storage.TermEntry;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class IndexSpecTest {
    private static final IndexSpec INDEX = index("/a", "/b/c");

    @Test
    void theEncodingAndTheIdNeverChange() throws MalformedRecordException {
        for (IndexSpec.Extractor extractor : IndexSpec.Extractor.values()) {
            IndexSpec index = new IndexSpec(INDEX.bucket(), INDEX.fields(), extractor);
            String version = Map.of(OBJECTS_ONLY, "01", STANDARD, "02", IGNORE_CASE, "03")
                    .get(extractor);
            assertThat(HexFormat.of().formatHex(index.encode())).isEqualTo(version + "016202022f61042f622f63");
            assertThat(IndexSpec.decode(index.encode())).isEqualTo(index);
        }
        assertThat(Long.toHexString(new IndexSpec(INDEX.bucket(), INDEX.fields(), OBJECTS_ONLY).id()))
                .isEqualTo("dc9701cbae3615f3");
    }

    @Test
    void theLayoutOfAnEntryNeverChanges() {
        byte[] term = Terms.concat(Scalar.string("x").truncated(), Scalar.NULL.truncated());
        assertThat(HexFormat.of().formatHex(TermEntry.of(term, Key.of("b", "k"))))
                .isEqualTo("047900" + "0100" + "006b");
        assertThat(HexFormat.of().formatHex(TermEntry.of(term, Key.of("b", "k").item("s"))))
                .isEqualTo("047900" + "0100" + "016b000000000000000173");
    }

    @Test
    void anEntryYieldsItsKey() {
        byte[] term = Terms.concat(Scalar.string("\0").truncated(), Scalar.NULL.truncated());
        for (Key key : List.of(Key.of("b", "\0"), Key.of("b", "\0k\0").item("\0"))) {
            assertThat(TermEntry.key(INDEX, TermEntry.of(term, key))).isEqualTo(key);
            assertThat(TermEntry.key(INDEX, TermEntry.of(Terms.overflowTerm(), key)))
                    .isEqualTo(key);
        }
        assertThatThrownBy(() -> TermEntry.key(INDEX, term)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aTruncatedEncodingIsMalformed() {
        for (int length = 0; length < INDEX.encode().length; length++) {
            byte[] truncated = Arrays.copyOf(INDEX.encode(), length);
            assertThatThrownBy(() -> IndexSpec.decode(truncated)).isInstanceOf(MalformedRecordException.class);
        }
    }

    @Test
    void pointersMayHaveEscapesAndEmptyNames() {
        assertThat(index("/a~1b/~01", "/", "/a/").paths())
                .containsExactly(List.of("a/b", "~1"), List.of(""), List.of("a", ""));
    }

    @Test
    void invalidFieldsAreRejectedWithTheCause() {
        assertThatThrownBy(() -> index()).hasMessageContaining("1 to 3 fields, not 0");
        assertThatThrownBy(() -> index("/a", "/b", "/c", "/d")).hasMessageContaining("not 4");
        assertThatThrownBy(() -> index("/a", "/a")).hasMessageContaining("twice");
        assertThatThrownBy(() -> index("city")).hasMessageContaining("begin it with a slash");
        assertThatThrownBy(() -> index("/a~")).hasMessageContaining("invalid escape");
        assertThatThrownBy(() -> index("/\ud800")).hasMessageContaining("valid Unicode");
        assertThatThrownBy(() -> index("/" + "\u00e9".repeat(128))).hasMessageContaining("256 bytes, not 257");
    }
}
