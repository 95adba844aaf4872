package io.gramme.chaos.system.storm;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A socket whose TLS layer runs only with a permit, which it returns while it waits for the network. Hundreds of
 * threads that encrypt at once would otherwise take nearly all processor time from the nodes.
 */
final class TlsSocket extends Socket {
    private final Semaphore permits;

    private interface Call {
        int run() throws IOException;
    }

    private interface Guard {
        int around(Call call) throws IOException;
    }

    TlsSocket(Semaphore permits) {
        this.permits = permits;
    }

    /** Performs the handshake on the connected socket. */
    Connection secure(SSLSocketFactory factory, Mix.Style style) throws IOException {
        SSLSocket layer = (SSLSocket) factory.createSocket(this, "127.0.0.1", getPort(), false);
        withPermit(() -> {
            layer.startHandshake();
            return 0;
        });
        return new Connection(
                guarded(layer.getInputStream(), this::withPermit),
                guarded(layer.getOutputStream(), this::withPermit),
                style);
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return guarded(super.getInputStream(), this::withoutPermit);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return guarded(super.getOutputStream(), this::withoutPermit);
    }

    private int withPermit(Call call) throws IOException {
        permits.acquireUninterruptibly();
        try {
            return call.run();
        } finally {
            permits.release();
        }
    }

    private int withoutPermit(Call call) throws IOException {
        permits.release();
        try {
            return call.run();
        } finally {
            permits.acquireUninterruptibly();
        }
    }

    private static InputStream guarded(InputStream in, Guard guard) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return guard.around(in::read);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return guard.around(() -> in.read(bytes, offset, length));
            }
        };
    }

    private static OutputStream guarded(OutputStream out, Guard guard) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                guard.around(() -> {
                    out.write(bytes, offset, length);
                    return length;
                });
            }
        };
    }
}
