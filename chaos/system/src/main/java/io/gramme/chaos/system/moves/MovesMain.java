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
        SystemCheck.runAndExit(MovesOptions.USAGE, () -> MovesOptions.parse(args), MovesMain::pass);
    }

    private static void summarize(String file) throws IOException {
        try {
            System.out.print(Result.table(read(file)));
        } catch (IllegalArgumentException wrong) {
            System.err.println(file + " is not a result file of this version: " + wrong.getMessage());
            System.exit(2);
        } catch (NoSuchFileException missing) {
            System.err.println("file not found: " + file);
            System.exit(2);
        }
    }

    /** Runs one pass. Keeps the nodes' logs if it fails or throws. */
    private static boolean pass(MovesOptions options) throws IOException, InterruptedException {
        boolean good = false;
        MovesRun run = new MovesRun(options);
        try {
            good = run.run();
        } finally {
            if (!good) {
                run.keep();
            }
            run.close();
            String file = options.results();
            System.out.print(Result.table(file == null ? run.results() : read(file)));
        }
        return good;
    }

    private static List<Result> read(String file) throws IOException {
        return Files.readAllLines(Path.of(file), StandardCharsets.UTF_8).stream()
                .map(Result::parse)
                .toList();
    }
}
