package io.gramme.node.store.terms;

import static io.gramme.node.store.terms.ScalarModel.number;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScalarTest {
    private static String hex(Scalar scalar) {
        return HexFormat.of().formatHex(scalar.exact());
    }

    private static List<Scalar> sortedScalars() {
        Random random = new Random(1);
        return Stream.generate(() -> ScalarModel.random(random))
                .limit(5_000)
                .sorted(ScalarModel::compare)
                .toList();
    }

    @Test
    void theEncodingHasTheOrderOfDecimalsAndOfUtf8() {
        List<Scalar> sorted = sortedScalars();
        for (int i = 1; i < sorted.size(); i++) {
            Scalar lower = sorted.get(i - 1);
            Scalar upper = sorted.get(i);
            assertThat(Integer.signum(Arrays.compareUnsigned(lower.exact(), upper.exact())))
                    .as("%s and %s", lower, upper)
                    .isEqualTo(Integer.signum(ScalarModel.compare(lower, upper)));
        }
    }

    @Test
    void truncationKeepsTheOrderAndTheOnlyZeroAtTheEnd() {
        byte[] previous = {};
        for (Scalar scalar : sortedScalars()) {
            byte[] truncated = scalar.truncated();
            assertThat(Arrays.compareUnsigned(previous, truncated))
                    .as("%s", scalar)
                    .isNotPositive();
            assertThat(truncated).containsOnlyOnce(0).endsWith(0).hasSizeLessThanOrEqualTo(Scalar.MAX_STRING_BYTES + 2);
            assertThat(scalar.fillsAnEntry() || Arrays.equals(truncated, scalar.exact()))
                    .isTrue();
            previous = truncated;
        }
    }

    @Test
    void numbersBeyondDoublesAndDecimalsKeepTheirOrder() {
        String huge = "9".repeat(40);
        assertThat(Stream.of(
                                "-1e" + huge,
                                "-1e999999999",
                                "-1e-" + huge,
                                "-0",
                                "1e-" + huge,
                                "9007199254740992",
                                "9007199254740993",
                                "1" + "0".repeat(100_000),
                                "1e999999999",
                                "1e" + "9".repeat(18),
                                "1e" + huge)
                        .map(literal -> hex(number(literal))))
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(hex(number("-0.0e" + huge))).isEqualTo(hex(number("0")));
        assertThat(hex(number("1e" + "0".repeat(40) + "2"))).isEqualTo(hex(number("100.0")));
    }

    @Test
    void unpairedSurrogatesStayDistinct() {
        assertThat(Stream.of("?", "\ud7ff", "\ud800", "\ud800a", "\udc00", "\ufffd", "\ud800\udc00")
                        .map(text -> hex(Scalar.string(text))))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void theEncodingNeverChanges() {
        assertThat(Stream.of("null", "false", "true", "-12.5", "-0.001", "0", "0.001", "12.5", "\"a\\u0000\u00e9\"")
                        .map(json -> hex(JsonFields.parseScalar(json))))
                .containsExactly(
                        "0100",
                        "020100",
                        "020200",
                        "03017ecdcecdcaff00",
                        "03018132ceff00",
                        "030200",
                        "03037ecd3100",
                        "0303813231323500",
                        "046201c4aa00");
    }
}
