package io.gramme.common.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ByteSinkTest {
    @Test
    void aMeasuredEncodingIsTheSameAndIsNotCopied() {
        for (int bits = 0; bits < Long.SIZE; bits++) {
            long last = (1L << bits) - 1;
            Consumer<ByteSink> encoder =
                    sink -> sink.text("name").bytes(new byte[300]).fixed64(1).varint(last);
            ByteSink plain = new ByteSink(0);
            encoder.accept(plain);
            List<ByteSink> sinks = new ArrayList<>();

            byte[] measured = ByteSink.encodeMeasured(encoder.andThen(sinks::add));

            assertThat(measured)
                    .isEqualTo(plain.toByteArray())
                    .isSameAs(sinks.get(1).toByteArray());
        }
    }
}
