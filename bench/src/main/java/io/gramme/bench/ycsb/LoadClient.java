package io.gramme.bench.ycsb;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import site.ycsb.DB;
import site.ycsb.DBException;
import site.ycsb.Workload;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/**
 * Runs YCSB workloads in a long-lived process, so that the client is as warm as the system it measures and a cold
 * client can be measured separately. It reads commands from standard input and prints one line of tab-separated values
 * for each.
 *
 * <p>The arguments are {@code name=value} pairs: YCSB's properties, {@code db} (the binding's class), {@code threads}
 * and {@code pids} (the server processes). The commands are:
 *
 * <ul>
 *   <li>{@code first}: connects and reads once. Prints the milliseconds from the first call to the response.
 *   <li>{@code load}: inserts each record once.
 *   <li>{@code warm READ_SHARE SECONDS}: runs until {@link WarmUpDetector} detects the end of the warm-up, for at most
 *       SECONDS. Prints the elapsed seconds and the JIT compilers' remaining percentage of CPU time.
 *   <li>{@code run READ_SHARE SECONDS RATE}: runs at RATE operations per second, or without a limit if RATE is 0.
 * </ul>
 *
 * <p>{@code load} and {@code run} print {@link LoadPhase#resultLine()}.
 */
public final class LoadClient {
    private static final double NANOS_PER_MILLI = 1e6;

    private final Properties properties = new Properties();
    private final List<DB> bindings = new ArrayList<>();

    private LoadClient(String[] arguments) {
        for (String argument : arguments) {
            int equalsIndex = argument.indexOf('=');
            properties.setProperty(argument.substring(0, equalsIndex), argument.substring(equalsIndex + 1));
        }
    }

    public static void main(String[] args) throws Exception {
        // Abort if a thread dies, because fewer threads would change the load.
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        LoadClient client = new LoadClient(args);
        Measurements.setProperties(client.properties);
        try (BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String command = commands.readLine(); command != null; command = commands.readLine()) {
                System.out.println(client.execute(command.split(" ", -1)));
            }
        }
        for (DB binding : client.bindings) {
            binding.cleanup();
        }
        // A driver's threads could otherwise keep the JVM alive.
        System.exit(0);
    }

    private String execute(String[] command) throws Exception {
        return switch (command[0]) {
            case "first" -> first();
            case "load" -> load();
            case "warm" -> warmUp(command[1], Integer.parseInt(command[2]));
            case "run" -> run(command[1], Integer.parseInt(command[2]), Integer.parseInt(command[3]));
            default -> throw new IOException("unknown command " + command[0]);
        };
    }

    private String first() throws ReflectiveOperationException, DBException {
        DB binding = newBinding();
        long startNanos = System.nanoTime();
        binding.init();
        binding.read("usertable", "no-such-key", null, new HashMap<>());
        long nanos = System.nanoTime() - startNanos;
        bindings.add(binding);
        return String.format(Locale.ROOT, "%.0f", nanos / NANOS_PER_MILLI);
    }

    private String load() throws Exception {
        LoadPhase load = start(workload("1"), true, 0);
        load.awaitEnd();
        return load.resultLine();
    }

    private String warmUp(String readShare, int maxSeconds) throws Exception {
        LoadPhase load = start(workload(readShare), false, 0);
        WarmUpDetector detector = new WarmUpDetector();
        detector.add(load.totals());
        int seconds = 0;
        while (seconds < maxSeconds && !detector.isWarm()) {
            Thread.sleep(1_000);
            detector.add(load.totals());
            seconds++;
        }
        load.stop();
        return seconds + "\t" + Math.round(100 * detector.compilerShare());
    }

    private String run(String readShare, int seconds, int rate) throws Exception {
        LoadPhase load = start(workload(readShare), false, rate);
        Thread.sleep(seconds * 1_000L);
        load.stop();
        return load.resultLine();
    }

    private LoadPhase start(Workload workload, boolean isInsert, int rate) throws ReflectiveOperationException {
        int threads = Integer.parseInt(properties.getProperty("threads", "64"));
        int connectedCount = bindings.size();
        while (bindings.size() < threads) {
            bindings.add(newBinding());
        }
        long operations = isInsert ? Long.parseLong(properties.getProperty("recordcount")) : Long.MAX_VALUE;
        return new LoadPhase(
                workload, bindings, connectedCount, new LoadPhase.Plan(isInsert, operations, rate), pids());
    }

    private DB newBinding() throws ReflectiveOperationException {
        DB binding = Class.forName(properties.getProperty("db"))
                .asSubclass(DB.class)
                .getDeclaredConstructor()
                .newInstance();
        binding.setProperties(properties);
        return binding;
    }

    private List<Long> pids() {
        List<Long> pids = new ArrayList<>();
        for (String pid : properties.getProperty("pids", "").split(",", -1)) {
            if (!pid.isEmpty()) {
                pids.add(Long.parseLong(pid));
            }
        }
        return pids;
    }

    private Workload workload(String readShare) throws WorkloadException {
        Properties workloadProperties = new Properties();
        workloadProperties.putAll(properties);
        workloadProperties.setProperty("readproportion", readShare);
        workloadProperties.setProperty("updateproportion", String.valueOf(1 - Double.parseDouble(readShare)));
        workloadProperties.setProperty("operationcount", "1000000");
        Workload workload = new CoreWorkload();
        workload.init(workloadProperties);
        return workload;
    }
}
