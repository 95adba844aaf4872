package io.gramme.node.cluster.indexes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.IndexSpec.Extractor;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class IndexRulesTest {
    private static final byte[] BUCKET = {'b'};

    private final IndexRules rules = new IndexRules(entries -> {});

    private static SortedMap<IndexName, Definition> map(String name, long timestamp, String... fields) {
        IndexSpec spec = fields.length == 0 ? null : new IndexSpec(BUCKET, List.of(fields), Extractor.OBJECTS_ONLY);
        return new TreeMap<>(Map.of(new IndexName(BUCKET, name), new Definition(timestamp, spec)));
    }

    @Test
    void theFormatIsUnchangedAndTruncationIsDetected() {
        var entries = rules.merge(map("i", 300, "/a", "/b"), map("j", 7));
        byte[] golden = HexFormat.of().parseHex("0102" + "01620169ac0202022f61022f62" + "0162016a0700");
        assertThat(rules.encode(entries)).isEqualTo(golden);
        assertThat(rules.decode(golden)).isEqualTo(entries);
        for (int length = 0; length < golden.length; length++) {
            byte[] truncated = Arrays.copyOf(golden, length);
            assertThatIllegalArgumentException().isThrownBy(() -> rules.decode(truncated));
        }
    }

    @Test
    void theNewerExtractorsShareAByteWithTheNumberOfFields() {
        Map.of(Extractor.STANDARD, "11", Extractor.IGNORE_CASE, "21").forEach((extractor, header) -> {
            Definition definition = new Definition(7, new IndexSpec(BUCKET, List.of("/a"), extractor));
            var entries = new TreeMap<>(Map.of(new IndexName(BUCKET, "i"), definition));
            byte[] golden = HexFormat.of().parseHex("0101" + "0162016907" + header + "022f61");
            assertThat(rules.encode(entries)).isEqualTo(golden);
            assertThat(rules.decode(golden)).isEqualTo(entries);
        });
    }

    @Test
    void theNewestDefinitionOrDropWinsInEitherOrder() {
        var ascending = List.of(map("i", 1, "/z"), map("i", 2), map("i", 2, "/a"), map("i", 2, "/b"), map("i", 3));
        for (int older = 0; older < ascending.size(); older++) {
            for (var newer : ascending.subList(older, ascending.size())) {
                assertThat(rules.merge(ascending.get(older), newer)).isEqualTo(newer);
                assertThat(rules.merge(newer, ascending.get(older))).isEqualTo(newer);
            }
        }
    }

    @Test
    void aFullMapLosesItsOldestMarkerButNoDefinition() {
        var full = map("oldest", 1, "/a");
        for (int i = 1; i < IndexRules.MAX_ENTRIES; i++) {
            full.putAll(map("dropped" + i, 10_000 - i));
        }
        var merged = rules.merge(full, map("new", 20_000, "/a"));
        assertThat(merged).hasSize(IndexRules.MAX_ENTRIES).isEqualTo(rules.merge(merged, full));
        assertThat(merged.keySet())
                .map(IndexName::name)
                .contains("oldest", "new")
                .doesNotContain("dropped" + (IndexRules.MAX_ENTRIES - 1));
    }
}
