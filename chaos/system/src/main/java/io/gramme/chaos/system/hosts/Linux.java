package io.gramme.chaos.system.hosts;

import com.sun.jna.LastErrorException;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** System calls for network namespaces and TAP devices, which the JDK does not expose. */
final class Linux {
    private static final int O_RDONLY = 0;
    private static final int O_RDWR = 2;
    private static final int CLONE_NEWNET = 0x40000000;

    private static final long TUNSETIFF = 0x400454caL;
    private static final short IFF_TAP = 0x0002;
    private static final short IFF_NO_PI = 0x1000;
    private static final int IFNAMSIZ = 16;
    private static final int IFREQ_BYTES = 40;

    static {
        Native.register(Linux.class, "c");
    }

    private Linux() {}

    private static native int open(String path, int flags) throws LastErrorException;

    private static native int close(int fd) throws LastErrorException;

    private static native int ioctl(int fd, long request, Pointer argument) throws LastErrorException;

    private static native int setns(int fd, int namespaceType) throws LastErrorException;

    /** Blocks until a frame arrives. */
    static native long read(int fd, long address, long length) throws LastErrorException;

    static native long write(int fd, long address, long length) throws LastErrorException;

    /** Moves the calling thread into a network namespace. Its later sockets and threads belong to that host. */
    static void enterNamespace(String namespace) {
        int fd = open(Path.of("/run/netns", namespace).toString(), O_RDONLY);
        try {
            setns(fd, CLONE_NEWNET);
        } finally {
            close(fd);
        }
    }

    /**
     * Creates a TAP device in the calling thread's namespace and returns its file descriptor. The device exists until
     * this process exits.
     */
    static int createTapDevice(String interfaceName) {
        int fd = open("/dev/net/tun", O_RDWR);
        Memory request = new Memory(IFREQ_BYTES);
        request.clear();
        request.write(0, interfaceName.getBytes(StandardCharsets.US_ASCII), 0, interfaceName.length());
        request.setShort(IFNAMSIZ, (short) (IFF_TAP | IFF_NO_PI));
        ioctl(fd, TUNSETIFF, request);
        return fd;
    }
}
