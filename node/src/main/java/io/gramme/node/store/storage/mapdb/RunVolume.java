package io.gramme.node.store.storage.mapdb;

import java.io.File;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;
import org.mapdb.volume.Volume;

/** Rejects the methods of MapDB's volume that a sorted table does not need, so that any use of them is noticed. */
abstract class RunVolume extends Volume {
    /** A placeholder (a packed 0) for a page's first node while a table opens. Its key comes from the side file. */
    static DataInput2 placeholderInput() {
        return new DataInput2.ByteBuffer(ByteBuffer.wrap(new byte[] {(byte) 0x80}), 0);
    }

    @Override
    public void ensureAvailable(long offset) {
        throw unsupported();
    }

    @Override
    public void truncate(long size) {
        throw unsupported();
    }

    @Override
    public void putLong(long offset, long value) {
        throw unsupported();
    }

    @Override
    public void putInt(long offset, int value) {
        throw unsupported();
    }

    @Override
    public void putByte(long offset, byte value) {
        throw unsupported();
    }

    @Override
    public void putData(long offset, byte[] source, int from, int count) {
        throw unsupported();
    }

    @Override
    public void putData(long offset, ByteBuffer source) {
        throw unsupported();
    }

    /** MapDB calls this only for the table header; see {@link RunFormat#TABLE_HEADER}. */
    @Override
    public byte getByte(long offset) {
        return offset < Long.BYTES ? (byte) (RunFormat.TABLE_HEADER >>> (56 - 8 * offset)) : throwUnsupported();
    }

    @Override
    public void getData(long offset, byte[] into, int intoOffset, int count) {
        throw unsupported();
    }

    @Override
    public void clear(long from, long to) {
        throw unsupported();
    }

    @Override
    public void sync() {
        throw unsupported();
    }

    @Override
    public void close() {
        closed.set(true);
    }

    @Override
    public int sliceSize() {
        return -1;
    }

    @Override
    public boolean isSliced() {
        return false;
    }

    @Override
    public @Nullable File getFile() {
        return null;
    }

    @Override
    public boolean getFileLocked() {
        return false;
    }

    private static byte throwUnsupported() {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("not supported by sorted tables of index entries");
    }
}
