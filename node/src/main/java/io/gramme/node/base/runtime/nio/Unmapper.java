package io.gramme.node.base.runtime.nio;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;

/**
 * Unmaps a mapped buffer immediately, because waiting for the garbage collector keeps deleted sorted runs on disk for
 * hours. Closing a shared {@code Arena} would involve every thread of the JVM, so this uses
 * {@code Unsafe.invokeCleaner}, by reflection to avoid compiler warnings. A read after unmapping crashes the process,
 * so callers must count references.
 */
final class Unmapper {
    private static final MethodHandle INVOKE_CLEANER = findInvokeCleaner();

    private Unmapper() {}

    private static MethodHandle findInvokeCleaner() {
        try {
            Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            return MethodHandles.lookup()
                    .findVirtual(unsafe, "invokeCleaner", MethodType.methodType(void.class, ByteBuffer.class))
                    .bindTo(instance.get(null));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this JDK cannot unmap buffers (no sun.misc.Unsafe)", e);
        }
    }

    /**
     * @param view as {@code FileChannel.map} returned it, not a slice or duplicate
     */
    static void unmap(MappedByteBuffer view) {
        try {
            INVOKE_CLEANER.invokeExact((ByteBuffer) view);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot unmap", e);
        }
    }
}
