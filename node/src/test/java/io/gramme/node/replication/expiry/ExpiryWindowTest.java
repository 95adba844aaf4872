package io.gramme.node.replication.expiry;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.storage.Header;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ExpiryWindowTest {
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;

    private final ExpiryWindow window = new ExpiryWindow();
    private final List<KeyRecord> records = new ArrayList<>();
    private long wallMillis = START_MILLIS;
    private long monotonicMillis;
    private int reads;

    private static Header headerOf(KeyRecord record) {
        return new Header(
                0, 0, 0, expiries(record).filter(time -> time != 0).min().orElse(0));
    }

    private static LongStream expiries(KeyRecord record) {
        return record.siblings().stream().mapToLong(each -> each.content().expiryMillis());
    }

    private KeyRecord write(long... expiries) {
        List<Sibling> versions = new ArrayList<>();
        for (long expiry : expiries) {
            Content content = Content.value(ValueBytes.EMPTY, "", 0).expiringAt(expiry);
            versions.add(new Sibling(new Dot(records.size() + 1, versions.size() + 1), 0, content, null, List.of()));
        }
        KeyRecord record = new KeyRecord(CausalContext.EMPTY, versions, SiblingsMode.KEEP, List.of());
        records.add(record);
        if (window.hasExpiredByLimit(headerOf(record))) {
            window.trackHiddenExpiries(record);
        }
        return record;
    }

    /** Lets a minute pass, and returns the records that a sweep then stores. */
    private List<KeyRecord> sweep() {
        wallMillis += MINUTE_MILLIS;
        monotonicMillis += MINUTE_MILLIS;
        window.advance(wallMillis, monotonicMillis);
        List<KeyRecord> read =
                records.stream().filter(each -> window.mustRead(headerOf(each))).toList();
        reads += read.size();
        read.forEach(window::trackHiddenExpiries);
        return read.stream().filter(window::isDue).toList();
    }

    @Test
    void storesWhatASweepOfAllRecordsWouldStore() {
        Random random = new Random(1);
        sweep();
        for (int minute = 0; minute < 500; minute++) {
            write(random.longs(1 + random.nextInt(3), -5 * MINUTE_MILLIS, 20 * MINUTE_MILLIS)
                    .map(ttl -> ttl % 7 == 0 ? 0 : wallMillis + ttl)
                    .toArray());
            long fromMillis = wallMillis - ExpiryWindow.MARGIN_MILLIS;
            assertThat(sweep())
                    .isEqualTo(records.stream()
                            .filter(each -> expiries(each)
                                    .anyMatch(time -> time > fromMillis && time <= fromMillis + MINUTE_MILLIS))
                            .toList());
        }
    }

    @Test
    void readsARecordWithOneExpiryOnlyOnce() {
        write(START_MILLIS + MINUTE_MILLIS);
        write(START_MILLIS + 3 * MINUTE_MILLIS, 0);
        write(0);
        for (int minute = 0; minute < 10; minute++) {
            sweep();
        }
        assertThat(reads).isEqualTo(2);
    }

    @Test
    void startsOneHourInThePast() {
        write(START_MILLIS - HOUR_MILLIS);
        KeyRecord recent = write(START_MILLIS - HOUR_MILLIS + 2 * MINUTE_MILLIS);
        KeyRecord twoExpiries = write(START_MILLIS - 2 * HOUR_MILLIS, START_MILLIS);
        assertThat(sweep()).containsExactly(recent, twoExpiries);
        assertThat(sweep()).isEmpty();
    }

    @Test
    void coversAJumpForwardAndTheValuesWrittenAfterTheJumpBack() {
        KeyRecord writtenBeforeJump = write(START_MILLIS + 5 * HOUR_MILLIS);
        sweep();
        wallMillis += 24 * HOUR_MILLIS;
        assertThat(sweep()).containsExactly(writtenBeforeJump);

        wallMillis -= 24 * HOUR_MILLIS;
        KeyRecord shortLived = write(wallMillis + 1);
        KeyRecord twoExpiries = write(wallMillis - HOUR_MILLIS, wallMillis + 90_000);
        assertThat(sweep()).containsExactly(shortLived);
        assertThat(sweep()).containsExactly(twoExpiries);
        assertThat(sweep()).isEmpty();
    }
}
