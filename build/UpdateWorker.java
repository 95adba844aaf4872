import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The Java updater of {@code build/try-clients}, which describes its arguments and output. */
public final class UpdateWorker {
    private UpdateWorker() {}

    public static void main(String[] args) throws InterruptedException {
        try (GrammeClient gramme = GrammeClient.fromEnvironment()) {
            System.out.println("ready");
            while (Files.exists(Path.of(args[0], "pause-updates"))) {
                Thread.sleep(50);
            }
            for (String bucket : List.of("plain", "lww")) {
                for (int i = 0; i < Integer.parseInt(args[2]); i++) {
                    gramme.bucket(bucket, Codec.utf8(), Codec.json(Long.class)).update("count", () -> 0L, n -> n + 1);
                }
            }
        }
    }
}
