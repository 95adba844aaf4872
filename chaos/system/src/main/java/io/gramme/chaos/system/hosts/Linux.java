package io.gramme.chaos.system.hosts;

import com.sun.jna.LastErrorException;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** System calls for network namespaces and TAP devices, which the JDK does not expose. */
final class Linux {
    private static final int READ_ONLY = 0;
    private static final int READ_WRITE = 2;
    private static final int NEW_NETWORK = 0x40000000;

    private static final long TUN_SET_INTERFACE = 0x400454caL;
    private static final short ETHERNET_FRAMES = 0x0002;
    private static final short WITHOUT_HEAD = 0x1000;
    private static final int NAME_BYTES = 16;
    private static final int REQUEST_BYTES = 40;

    static {
        Native.register(Linux.class, "c");
    }

    private Linux() {}

    private static native int open(String path, int flags) throws LastErrorException;

    private static native int close(int file) throws LastErrorException;

    private static native int ioctl(int file, long request, Pointer argument) throws LastErrorException;

    private static native int setns(int file, int kind) throws LastErrorException;

    /** Blocks until a frame arrives. */
    static native long read(int file, long address, long bytes) throws LastErrorException;

    static native long write(int file, long address, long bytes) throws LastErrorException;

    /** Moves the calling thread into a network namespace. Its later sockets and threads belong to that host. */
    static void enter(String namespace) {
        int file = open(Path.of("/run/netns", namespace).toString(), READ_ONLY);
        try {
            setns(file, NEW_NETWORK);
        } finally {
            close(file);
        }
    }

    /**
     * Creates a TAP device in the calling thread's namespace and returns its file descriptor. The device exists until
     * this process exits.
     */
    static int plug(String card) {
        int file = open("/dev/net/tun", READ_WRITE);
        Memory request = new Memory(REQUEST_BYTES);
        request.clear();
        request.write(0, card.getBytes(StandardCharsets.US_ASCII), 0, card.length());
        request.setShort(NAME_BYTES, (short) (ETHERNET_FRAMES | WITHOUT_HEAD));
        ioctl(file, TUN_SET_INTERFACE, request);
        return file;
    }
}
