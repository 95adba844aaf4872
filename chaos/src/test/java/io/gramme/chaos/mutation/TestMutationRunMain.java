package io.gramme.chaos.mutation;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.util.List;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * The child process that runs one JUnit test class or method against a mutant and prints a {@link MutationRunResult}.
 */
public final class TestMutationRunMain {
    private TestMutationRunMain() {}

    /** Takes one argument: {@code MODULE/CLASS}, with a fully qualified class and an optional {@code #method}. */
    public static void main(String[] arguments) {
        String test = arguments[0].substring(arguments[0].indexOf('/') + 1);
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(test.contains("#") ? selectMethod(test) : selectClass(test))
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        Launcher launcher = LauncherFactory.create();
        launcher.execute(request, listener);
        TestExecutionSummary summary = listener.getSummary();
        System.out.println(toResult(summary).toLine());
        System.out.flush();
        Runtime.getRuntime().halt(0);
    }

    private static MutationRunResult toResult(TestExecutionSummary summary) {
        if (summary.getTestsFoundCount() == 0) {
            throw new IllegalStateException("no test was found");
        }
        List<TestExecutionSummary.Failure> failures = summary.getFailures();
        if (failures.isEmpty()) {
            return MutationRunResult.success(summary.getTestsFoundCount());
        }
        TestExecutionSummary.Failure first = failures.get(0);
        String message = first.getTestIdentifier().getDisplayName() + " "
                + String.valueOf(first.getException().getMessage()).strip();
        return MutationRunResult.failure(summary.getTestsFoundCount(), 0, message);
    }
}
