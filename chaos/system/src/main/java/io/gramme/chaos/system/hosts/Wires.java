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
final class Wires {
    /** The size of an untagged frame with a payload of 1,500 bytes. */
    static final int FRAME_BYTES = 1_514;

    private static final int MAX_HOSTS = 16;
    private static final int LAST_OF_ADDRESS = 5;
    private static final int GROUP = 1;
    private static final int INPUT_OUTPUT_ERROR = 5;

    private final int[] files = new int[MAX_HOSTS];
    private final AtomicReferenceArray<Link> links = new AtomicReferenceArray<>(MAX_HOSTS * MAX_HOSTS);
    private final Late late = new Late(this::deliver);
    private final Capture capture;
    private final LongAdder carried = new LongAdder();
    private final LongAdder lost = new LongAdder();

    /** @param capture receives every frame, including those that are then dropped */
    Wires(Capture capture) {
        this.capture = capture;
        for (int i = 0; i < links.length(); i++) {
            links.set(i, Link.GOOD);
        }
        late.start();
    }

    /** Returns a host's MAC address. */
    static String cardAddress(int host) {
        return String.format("02:00:00:00:00:%02x", host);
    }

    /**
     * Connects a host.
     *
     * @param host the host's number, starting at 1
     * @param file the file descriptor of its TAP device
     */
    void connect(int host, int file) {
        files[host] = file;
        Thread reader = new Thread(() -> read(host), "wire-" + host);
        reader.setDaemon(true);
        reader.start();
    }

    /** Sets the loss and delay in one direction. */
    void set(int from, int to, Link link) {
        links.set(from * MAX_HOSTS + to, link);
    }

    /** Removes all loss and delay. */
    void heal() {
        for (int i = 0; i < links.length(); i++) {
            links.set(i, Link.GOOD);
        }
    }

    /** Returns the number of delivered frames. */
    long carried() {
        return carried.sum();
    }

    /** Returns the number of dropped frames. */
    long lost() {
        return lost.sum();
    }

    private void read(int host) {
        SplittableRandom chance = new SplittableRandom(host);
        ByteBuffer room = ByteBuffer.allocateDirect(FRAME_BYTES);
        long address = Pointer.nativeValue(Native.getDirectBufferPointer(room));
        byte[] frame = new byte[FRAME_BYTES];
        while (true) {
            int bytes;
            try {
                bytes = (int) Linux.read(files[host], address, FRAME_BYTES);
            } catch (LastErrorException down) {
                if (down.getErrorCode() == INPUT_OUTPUT_ERROR) {
                    return;
                }
                continue;
            }
            room.get(0, frame, 0, bytes);
            capture.scan(frame, bytes);
            if ((frame[0] & GROUP) == 0) {
                pass(host, frame[LAST_OF_ADDRESS], new Frame(frame, address, bytes), chance);
            } else {
                for (int to = 1; to < MAX_HOSTS; to++) {
                    if (to != host) {
                        pass(host, to, new Frame(frame, address, bytes), chance);
                    }
                }
            }
        }
    }

    /** A frame, both on the heap and in native memory. Valid until the next read. */
    private record Frame(byte[] content, long address, int bytes) {}

    private void pass(int from, int to, Frame frame, SplittableRandom chance) {
        if (to <= 0 || to >= MAX_HOSTS || files[to] == 0) {
            return;
        }
        Link link = links.get(from * MAX_HOSTS + to);
        if (link.lost() > 0 && chance.nextDouble() < link.lost()) {
            lost.increment();
        } else if (link.delayMillis() > 0) {
            late.add(to, Arrays.copyOf(frame.content, frame.bytes), link.delayMillis());
        } else {
            write(to, frame.address, frame.bytes);
        }
    }

    private void deliver(int to, ByteBuffer frame, int bytes) {
        write(to, Pointer.nativeValue(Native.getDirectBufferPointer(frame)), bytes);
    }

    private void write(int to, long address, int bytes) {
        try {
            Linux.write(files[to], address, bytes);
            carried.increment();
        } catch (LastErrorException down) {
            lost.increment();
        }
    }
}
