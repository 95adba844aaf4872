package io.gramme.node.api.http;

import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/**
 * Detects leaks in this process: unreleased buffers, using Netty's detector at its paranoid level, and heap. The
 * detector reports a buffer only after it has been garbage collected and another one is allocated.
 */
final class LeakDetector implements AutoCloseable {
    private final ResourceLeakDetector.Level previousLevel = ResourceLeakDetector.getLevel();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ResourceLeakDetector.class);
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            reports.add(event.getFormattedMessage());
        }
    };

    LeakDetector() {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
        appender.setContext(logger.getLoggerContext());
        appender.start();
        logger.addAppender(appender);
    }

    /**
     * Returns the detector's reports. Collects garbage until the detector has reported a deliberately leaked buffer.
     */
    List<String> leakedBuffers() {
        String marker = "lost on purpose";
        leak(marker);
        await("the report of the deliberate leak")
                .atMost(ClusterExtension.WAIT)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .until(() -> {
                    PooledByteBufAllocator.DEFAULT.directBuffer(16).release();
                    System.gc();
                    return reports.stream().anyMatch(message -> message.contains(marker));
                });
        return reports.stream().filter(report -> !report.contains(marker)).toList();
    }

    private static void leak(String marker) {
        ByteBuf leaked = PooledByteBufAllocator.DEFAULT.directBuffer(16);
        leaked.touch(marker);
    }

    /** Returns the bytes of heap that survive a full collection, without anything that is allocated after it. */
    static long usedHeapBytes() throws InterruptedException {
        long min = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            Thread.sleep(20);
            min = Math.min(
                    min,
                    ManagementFactory.getMemoryPoolMXBeans().stream()
                            .filter(pool -> pool.getType() == MemoryType.HEAP)
                            .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                            .sum());
        }
        return min;
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        ResourceLeakDetector.setLevel(previousLevel);
    }
}
