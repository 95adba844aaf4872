package io.gramme.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.conformance.Suite.Result;
import io.gramme.conformance.Suite.Verdict;
import io.gramme.testkit.ClassPath;
import io.gramme.testkit.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class JavaSdkIT {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private static RealCluster cluster;
    private static Driver driver;
    private static Suite suite;

    @BeforeAll
    static void start() {
        driver = Driver.start(JavaDriver.command(ClassPath.text()));
        cluster = Nodes.startCluster();
        suite = new Suite(ROOT, Nodes.of(cluster));
    }

    @AfterAll
    static void stop() {
        driver.close();
        cluster.close();
    }

    @TestFactory
    Stream<DynamicTest> passesEveryCase() throws IOException {
        return suite.start(Suite.cases(ROOT), driver).stream()
                .map(CompletableFuture::join)
                .map(result -> DynamicTest.dynamicTest(result.testCase().name(), () -> {
                    if (result.verdict() != Verdict.PASSED) {
                        cluster.keep();
                        throw new AssertionError(result.toString());
                    }
                }));
    }

    @Test
    void failsACaseWhoseFaultNeverFires() {
        Result result = run("{'fault':'drop-response','to':'^PUT'}", "{'call':'get','key':'k'}");
        assertThat(result.verdict()).isEqualTo(Verdict.FAILED);
        assertThat(result.reason()).startsWith("the fault never fired");
    }

    @Test
    void failsACaseWhoseCallReturnsAnotherResult() {
        assertThat(List.of(
                        run("{'call':'get','key':'k','expect':'v'}"),
                        run("{'call':'get','key':'k','error':{}}"),
                        run("{'call':'get','key':''}")))
                .extracting(Result::verdict)
                .containsOnly(Verdict.FAILED);
    }

    private static Result run(String... steps) {
        String definition = "{'steps':[" + String.join(",", steps) + "]}";
        return suite.run(new Case(Messages.decode(definition.replace('\'', '"')), false), driver);
    }
}
