import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Lease;
import io.gramme.client.Patch;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import io.gramme.client.StrongValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/** The Java worker of {@code build/workers.sh}, which describes its arguments and output. */
public final class MixedWorker {
    private MixedWorker() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Path.of(args[0]);
        int rounds = Integer.parseInt(args[1]);
        int increments = Integer.parseInt(args[2]);
        try (GrammeClient gramme = GrammeClient.fromEnvironment()) {
            for (int round = 0; round < rounds; round++) {
                while (Files.exists(directory.resolve("pause-" + round))) {
                    Thread.sleep(50);
                }
                String write = runRound(gramme, increments);
                Files.writeString(directory.resolve("java.writes"), write + "\n", StandardOpenOption.APPEND);
            }
        }
    }

    private static String runRound(GrammeClient gramme, int increments) {
        StrongBucket<String, Long> numbers = gramme.strongBucket("numbers", Codec.utf8(), Codec.decimal());
        for (int i = 0; i < increments; i++) {
            gramme.documents("documents").patch("counter", Patch.inc("/count", 1));
            numbers.add("counter", 1);
        }
        try (Lease lease = gramme.locks("locks").acquire("shared", Duration.ofMinutes(1), Duration.ofMinutes(5))) {
            long value = numbers.get("locked").map(StrongValue::value).orElse(0L) + 1;
            numbers.put("locked", value, StrongOptions.defaults().withFence(lease.token()));
            return value + " " + lease.token();
        }
    }
}
