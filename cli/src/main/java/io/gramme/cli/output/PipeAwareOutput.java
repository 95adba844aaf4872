package io.gramme.cli.output;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * A stdout stream that ends the command when the reader closes the pipe. Java ignores SIGPIPE and {@code PrintStream}
 * swallows I/O errors, so {@code gramme watch | head -1} would otherwise run forever.
 */
public final class PipeAwareOutput extends OutputStream {
    private static final int BUFFER_BYTES = 8 << 10;

    private final OutputStream delegate;

    PipeAwareOutput(OutputStream delegate) {
        this.delegate = delegate;
    }

    /** The process's stdout. It always uses UTF-8, as stored names do, so printed names can be used as input. */
    public static PrintStream stdout() {
        return stream(new FileOutputStream(FileDescriptor.out), StandardCharsets.UTF_8);
    }

    /** The process's stderr, also in UTF-8. */
    public static PrintStream stderr() {
        return new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    }

    public static PrintStream stream(OutputStream delegate, Charset charset) {
        return new PrintStream(new BufferedOutputStream(new PipeAwareOutput(delegate), BUFFER_BYTES), false, charset);
    }

    @Override
    public void write(int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        try {
            delegate.write(bytes, offset, length);
        } catch (IOException e) {
            throw toFailure(e);
        }
    }

    @Override
    public void flush() {
        try {
            delegate.flush();
        } catch (IOException e) {
            throw toFailure(e);
        }
    }

    private static CommandFailure toFailure(IOException e) {
        String reason = String.valueOf(e.getMessage());
        return reason.toLowerCase(Locale.ROOT).contains("broken pipe")
                ? new CommandFailure(ExitCodes.BROKEN_PIPE, "")
                : new CommandFailure(ExitCodes.ERROR, "cannot write to stdout: " + reason);
    }
}
