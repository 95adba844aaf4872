package io.gramme.chaos.system.hosts;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;

/**
 * A user-space Ethernet switch between the hosts. One thread per host reads frames from its TAP device and drops,
 * delays or forwards them according to the {@link Link} to the receiver. The last byte of a MAC address is the host's
 * number, so the switch needs no address learning. It runs until this process exits.
 */
final class VirtualSwitch {
    /** The size of an untagged frame with a payload of 1,500 bytes. */
    static final int FRAME_BYTES = 1_514;

    private static final int MAX_HOSTS = 16;
    private static final int HOST_NUMBER_OFFSET = 5;
    private static final int MULTICAST_BIT = 1;
    private static final int EIO = 5;

    private final int[] tapFds = new int[MAX_HOSTS];
    private final AtomicReferenceArray<Link> links = new AtomicReferenceArray<>(MAX_HOSTS * MAX_HOSTS);
    private final FrameDelayQueue delayQueue = new FrameDelayQueue(this::deliver);
    private final PacketCapture capture;
    private final LongAdder deliveredFrames = new LongAdder();
    private final LongAdder droppedFrames = new LongAdder();

    /** @param capture receives every frame, including those that are then dropped */
    VirtualSwitch(PacketCapture capture) {
        this.capture = capture;
        for (int i = 0; i < links.length(); i++) {
            links.set(i, Link.HEALTHY);
        }
        delayQueue.start();
    }

    /** Returns a host's MAC address. */
    static String macAddress(int host) {
        return String.format("02:00:00:00:00:%02x", host);
    }

    /**
     * Connects a host.
     *
     * @param host the host's number, starting at 1
     * @param tapFd the file descriptor of its TAP device
     */
    void connect(int host, int tapFd) {
        tapFds[host] = tapFd;
        Thread reader = new Thread(() -> readFrames(host), "wire-" + host);
        reader.setDaemon(true);
        reader.start();
    }

    /** Sets the loss and delay in one direction. */
    void setLink(int from, int to, Link link) {
        links.set(from * MAX_HOSTS + to, link);
    }

    /** Removes all loss and delay. */
    void heal() {
        for (int i = 0; i < links.length(); i++) {
            links.set(i, Link.HEALTHY);
        }
    }

    /** Returns the number of delivered frames. */
    long deliveredFrames() {
        return deliveredFrames.sum();
    }

    /** Returns the number of dropped frames. */
    long droppedFrames() {
        return droppedFrames.sum();
    }

    private void readFrames(int host) {
        SplittableRandom random = new SplittableRandom(host);
        ByteBuffer buffer = ByteBuffer.allocateDirect(FRAME_BYTES);
        long address = Pointer.nativeValue(Native.getDirectBufferPointer(buffer));
        byte[] frame = new byte[FRAME_BYTES];
        while (true) {
            int length;
            try {
                length = (int) Linux.read(tapFds[host], address, FRAME_BYTES);
            } catch (LastErrorException e) {
                if (e.getErrorCode() == EIO) {
                    return;
                }
                continue;
            }
            buffer.get(0, frame, 0, length);
            capture.scan(frame, length);
            if ((frame[0] & MULTICAST_BIT) == 0) {
                forward(host, frame[HOST_NUMBER_OFFSET], new Frame(frame, address, length), random);
            } else {
                for (int to = 1; to < MAX_HOSTS; to++) {
                    if (to != host) {
                        forward(host, to, new Frame(frame, address, length), random);
                    }
                }
            }
        }
    }

    /** A frame, both on the heap and in native memory. Valid until the next read. */
    private record Frame(byte[] content, long address, int bytes) {}

    private void forward(int from, int to, Frame frame, SplittableRandom random) {
        if (to <= 0 || to >= MAX_HOSTS || tapFds[to] == 0) {
            return;
        }
        Link link = links.get(from * MAX_HOSTS + to);
        if (link.lossRate() > 0 && random.nextDouble() < link.lossRate()) {
            droppedFrames.increment();
        } else if (link.delayMillis() > 0) {
            delayQueue.add(to, Arrays.copyOf(frame.content, frame.bytes), link.delayMillis());
        } else {
            write(to, frame.address, frame.bytes);
        }
    }

    private void deliver(int to, ByteBuffer frame, int length) {
        write(to, Pointer.nativeValue(Native.getDirectBufferPointer(frame)), length);
    }

    private void write(int to, long address, int length) {
        try {
            Linux.write(tapFds[to], address, length);
            deliveredFrames.increment();
        } catch (LastErrorException e) {
            droppedFrames.increment();
        }
    }
}
