package io.gramme.node.store.terms;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CaseFoldingTest {
    /** The digest was computed with {@code str.casefold} of Python 3.11, which has the tables of Unicode 14.0. */
    @Test
    void foldsEveryCodePointAsUnicode14Does() throws NoSuchAlgorithmException {
        int[] all = IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                .filter(point -> point < Character.MIN_SURROGATE || point > Character.MAX_SURROGATE)
                .toArray();
        byte[] folded = CaseFolding.fold(new String(all, 0, all.length)).getBytes(UTF_8);
        assertThat(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(folded)))
                .isEqualTo("0b6a26871128d7c8ad48627484bd71d3270ab34d7ffdd4539299ea376e8792d5");
    }

    @Test
    void keepsUnpairedSurrogates() {
        assertThat(CaseFolding.fold("\udc00A\ud801")).isEqualTo("\udc00a\ud801");
    }
}
