package io.gramme.chaos.system.hosts;

import java.util.List;

/**
 * One fault or change under load.
 *
 * @param title the description in the output
 * @param inject injects the fault, which {@code heal} reverts after the load period
 * @param expectedReports the reasons that nodes must report during the fault
 */
record Scenario(
        String name,
        String title,
        Runnable inject,
        Runnable heal,
        List<HealthReportCheck.ExpectedReport> expectedReports) {}
