package io.gramme.chaos.system.moves;

import io.gramme.chaos.system.SystemCheck;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** The command {@code ./chaos/run moves}. */
public final class MovesMain {
    private MovesMain() {}

    public static void main(String[] arguments) throws Exception {
        List<String> args = List.of(arguments);
        if (args.size() == 2 && args.get(0).equals("--summary")) {
            summarize(args.get(1));
            return;
        }
        SystemCheck.runAndExit(MovesOptions.USAGE, () -> MovesOptions.parse(args), MovesMain::runPass);
    }

    private static void summarize(String file) throws IOException {
        try {
            System.out.print(MoveResult.table(read(file)));
        } catch (IllegalArgumentException invalid) {
            System.err.println(file + " is not a result file of this version: " + invalid.getMessage());
            System.exit(2);
        } catch (NoSuchFileException notFound) {
            System.err.println("file not found: " + file);
            System.exit(2);
        }
    }

    /** Runs one pass. Keeps the nodes' logs if it fails or throws. */
    private static boolean runPass(MovesOptions options) throws IOException, InterruptedException {
        boolean passed = false;
        MovesRun run = new MovesRun(options);
        try {
            passed = run.run();
        } finally {
            if (!passed) {
                run.keepLogs();
            }
            run.close();
            String file = options.resultsFile();
            System.out.print(MoveResult.table(file == null ? run.results() : read(file)));
        }
        return passed;
    }

    private static List<MoveResult> read(String file) throws IOException {
        return Files.readAllLines(Path.of(file), StandardCharsets.UTF_8).stream()
                .map(MoveResult::parse)
                .toList();
    }
}
