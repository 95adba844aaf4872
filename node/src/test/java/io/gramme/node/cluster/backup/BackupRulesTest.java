package io.gramme.node.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.gramme.node.cluster.backup.BackupEntry.Damage;
import io.gramme.node.cluster.backup.BackupEntry.Progress;
import io.gramme.node.cluster.backup.BackupEntry.Setting;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BackupRulesTest {
    private final BackupRules rules = new BackupRules(entries -> {});

    @Test
    void keepsItsFormatAndRejectsEveryTruncation() {
        BackupReport report = new BackupReport("l", "a", "g", 5, List.of(new BackupReport.Range(6, 7)), 0.5, "p");
        SortedMap<Integer, BackupEntry> entries = new TreeMap<>(Map.of(
                Setting.KEY, new Setting(1, true, "l", 2),
                Progress.KEY, new Progress(3, 4, report, 0.25, 8),
                Damage.KEY, new Damage(9, 10, "l", List.of("o"), "d")));
        byte[] bytes = HexFormat.of()
                .parseHex("0103"
                        + "0000000000000000010100016c0000000000000002"
                        + "010000000000000003000000000000000400016c0001610001670000000000000005"
                        + "01000000000000000600000000000000073fe00000000000000001703fd00000000000000000000000000008"
                        + "020000000000000009000000000000000a00016c0100016f000164");

        assertThat(rules.encode(entries)).isEqualTo(bytes);
        assertThat(rules.decode(bytes)).isEqualTo(entries);
        for (int length = 0; length < bytes.length; length++) {
            byte[] truncated = Arrays.copyOf(bytes, length);
            assertThatIllegalArgumentException().isThrownBy(() -> rules.decode(truncated));
        }
    }

    @Test
    void nodesAgreeOnWritesWithEqualTimestamps() {
        SortedMap<Integer, BackupEntry> stop = new TreeMap<>(Map.of(Setting.KEY, new Setting(1, true, "l", 0)));
        SortedMap<Integer, BackupEntry> start = new TreeMap<>(Map.of(Setting.KEY, new Setting(1, false, "l", 2)));
        assertThat(rules.merge(stop, start)).isEqualTo(rules.merge(start, stop));
    }
}
