package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.log.BlockCodec;
import io.gramme.node.store.storage.log.DecoderCache;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Whether one engine can read packed segments and may write them, and the decoders for them. Thread-safe. */
public final class Compression {
    /** Neither reads nor writes packed segments. */
    public static final Compression NONE = new Compression(null, "no codec was provided", false, () -> false);

    private final @Nullable DecoderCache decoders;
    private final String loadFailure;
    private final boolean enabled;
    private final BooleanSupplier isLevelReached;

    /** Loads a codec, which may need a native library. */
    @FunctionalInterface
    public interface Loader {
        BlockCodec load() throws IOException;
    }

    private Compression(
            @Nullable DecoderCache decoders, String loadFailure, boolean enabled, BooleanSupplier isLevelReached) {
        this.decoders = decoders;
        this.loadFailure = loadFailure;
        this.enabled = enabled;
        this.isLevelReached = isLevelReached;
    }

    /**
     * Loads the codec. A failure matters only once a packed segment is opened.
     *
     * @param enabled the setting {@code storage.compression}
     * @param isLevelReached whether the cluster's feature level allows packed segments; called from any thread
     * @param maxDecoders the number of segments whose dictionaries stay in native memory, at up to 140 KiB each
     */
    public static Compression load(Loader loader, boolean enabled, BooleanSupplier isLevelReached, int maxDecoders) {
        try {
            return new Compression(new DecoderCache(loader.load(), maxDecoders), "", enabled, isLevelReached);
        } catch (IOException e) {
            return new Compression(null, String.valueOf(e.getMessage()), enabled, isLevelReached);
        }
    }

    /** Why no segment is packed at present, or {@code null} if segments are packed. */
    public @Nullable String obstacle() {
        if (!enabled) {
            return "storage.compression is off";
        } else if (decoders == null) {
            return describeLoadFailure();
        }
        return isLevelReached() ? null : "the cluster's feature level is below 6; see gramme cluster upgrade";
    }

    /** Whether compression is on, but has no codec. */
    public boolean isUnavailable() {
        return enabled && decoders == null;
    }

    /** Whether segments are packed now or will be after an upgrade. */
    boolean isAvailable() {
        return enabled && decoders != null;
    }

    boolean isLevelReached() {
        return isLevelReached.getAsBoolean();
    }

    DecoderCache decoders() throws IOException {
        if (decoders == null) {
            throw new IOException("the log has packed segments, but " + describeLoadFailure());
        }
        return decoders;
    }

    private String describeLoadFailure() {
        return "the zstd library cannot be loaded (" + loadFailure + "); install Gramme's lib/native on a file system"
                + " that is not mounted noexec, or name a build of zstd-jni for this platform with -DZstdNativePath";
    }
}
