package io.gramme.examples.sdk;

import io.gramme.client.GrammeClient;
import io.gramme.client.shedlock.GrammeLockProvider;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;

/** The ShedLock snippet of the guide to strong keys. */
final class ScheduledJobs {
    private ScheduledJobs() {}

    /** Every instance of an application calls this at the same time, and one of them sends the report. */
    static void sendReportOnce(GrammeClient gramme, Runnable sendReport) {
        LockProvider provider = new GrammeLockProvider(gramme, "shedlock");
        Duration atMostFor = Duration.ofMinutes(30);
        Duration atLeastFor = Duration.ofMinutes(5);
        new DefaultLockingTaskExecutor(provider)
                .executeWithLock(sendReport, new LockConfiguration(Instant.now(), "report", atMostFor, atLeastFor));
    }
}
