package io.gramme.node.base.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.gramme.node.base.config.GrammeConfig.LogLevel;
import io.gramme.node.replication.handoff.Hints;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LoggerNamesTest {
    @ParameterizedTest
    @CsvSource({
        "io.gramme.node.storage.engine.Engine, io.gramme.node.store.storage.engine.Engine",
        "io.gramme.node.spread, io.gramme.node.cluster.metadata",
        "io.gramme.node.store.storage, io.gramme.node.store.storage",
        "io.gramme.node.app, io.gramme.node.app",
        "io.gramme.http, io.gramme.http"
    })
    void insertsTheLayerOnlyIntoEarlierPackageNames(String input, String expected) {
        assertThat(LoggerNames.translate(input)).isEqualTo(expected);
    }

    @Test
    void aPackageNameOfAnEarlierReleaseStillChangesTheLevel() {
        Logger handoff = (Logger) LoggerFactory.getLogger(Hints.class.getPackageName());
        try {
            Logging.setLevel("io.gramme.node.handoff", LogLevel.TRACE);
            assertThat(handoff.getLevel()).isEqualTo(Level.TRACE);
        } finally {
            handoff.setLevel(null);
        }
    }
}
