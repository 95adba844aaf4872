package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongValue;
import io.gramme.client.shedlock.GrammeLockProvider;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs ShedLock's own test suite for lock providers. The cluster has one node, because the suite expects a lock to
 * expire within 2 ms, which needs a single clock.
 */
@WithGramme(nodes = 1)
class ShedLockIT extends AbstractExtensibleLockProviderIntegrationTest {
    private static final String BUCKET = "shedlock-suite";

    private GrammeClient gramme;
    private StrongBucket<String, String> keys;

    @BeforeEach
    void connect(RealCluster cluster) {
        gramme = cluster.clientBuilder().requestTimeout(Duration.ofSeconds(30)).build();
        keys = gramme.strongBucket(BUCKET, Codec.utf8(), Codec.utf8());
        // Some locks of the suite last two seconds, which must not be spent on loading classes.
        getLockProvider().lock(lockConfig(LOCK_NAME1)).orElseThrow().unlock();
        assertUnlocked(LOCK_NAME1);
    }

    @AfterEach
    void close() {
        gramme.close();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new GrammeLockProvider(gramme, BUCKET);
    }

    @Override
    protected void assertUnlocked(String lockName) {
        assertThat(keys.get(lockName)).isEmpty();
    }

    @Override
    protected void assertLocked(String lockName) {
        assertThat(keys.get(lockName).map(StrongValue::expires)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"unlock", "unlock early", "extend"})
    void aFormerHolderCannotDisturbTheNextOne(String action) {
        Duration atLeastFor = action.equals("unlock early") ? Duration.ofMinutes(5) : Duration.ZERO;
        SimpleLock former = getLockProvider()
                .lock(lockConfig(LOCK_NAME1, Duration.ofMinutes(5), atLeastFor))
                .orElseThrow();
        keys.delete(LOCK_NAME1);
        assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1))).isPresent();
        String etag = keys.get(LOCK_NAME1).orElseThrow().etag();

        if (action.equals("extend")) {
            assertThat(former.extend(Duration.ofMinutes(5), Duration.ZERO)).isEmpty();
        } else {
            former.unlock();
        }
        assertThat(keys.get(LOCK_NAME1).map(StrongValue::etag)).contains(etag);
    }

    @Test
    void acceptsALockWithoutDuration() {
        assertThat(getLockProvider().lock(lockConfig(LOCK_NAME1, Duration.ZERO, Duration.ZERO)))
                .isPresent();
    }

    @Test
    void doesNotReportAFailureAsAHeldLock() {
        Duration aboveTheLongestTtl = Duration.ofDays(100 * 365);
        assertThatThrownBy(() -> getLockProvider().lock(lockConfig(LOCK_NAME1, aboveTheLongestTtl, Duration.ZERO)))
                .isInstanceOf(LockException.class)
                .hasMessageContaining("could not acquire the lock '" + LOCK_NAME1 + "'")
                .hasCauseInstanceOf(InvalidRequestException.class);
    }

    @Test
    void theSnippetOfTheGuideSendsOneReport() {
        AtomicInteger reports = new AtomicInteger();
        ScheduledJobs.sendReportOnce(gramme, reports::incrementAndGet);
        ScheduledJobs.sendReportOnce(gramme, reports::incrementAndGet);
        assertThat(reports).hasValue(1);
    }
}
