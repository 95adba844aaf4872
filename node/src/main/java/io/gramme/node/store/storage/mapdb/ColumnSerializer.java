package io.gramme.node.store.storage.mapdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.GroupSerializer;

/** Rejects the methods of MapDB's serializer that a sorted table does not need, so that any use of them is noticed. */
abstract class ColumnSerializer<A> implements GroupSerializer<A> {
    /** The buffer behind an input from {@link ReadVolume}. */
    static ByteBuffer bufferOf(DataInput2 input) {
        return ((DataInput2.ByteBuffer) input).buf;
    }

    @Override
    public boolean isTrusted() {
        return true;
    }

    @Override
    public void serialize(DataOutput2 out, A value) {
        throw unsupported();
    }

    @Override
    public A deserialize(DataInput2 in, int available) {
        throw unsupported();
    }

    @Override
    public int valueArraySearch(Object values, A value) {
        throw unsupported();
    }

    @Override
    @SuppressWarnings("rawtypes")
    public int valueArrayBinarySearch(A value, DataInput2 in, int count, Comparator order) throws IOException {
        throw unsupported();
    }

    @Override
    @SuppressWarnings("rawtypes")
    public int valueArraySearch(Object values, A value, Comparator order) {
        throw unsupported();
    }

    @Override
    public abstract A valueArrayBinaryGet(DataInput2 in, int count, int index);

    @Override
    public A valueArrayGet(Object values, int index) {
        throw unsupported();
    }

    @Override
    public int valueArraySize(Object values) {
        return ((Object[]) values).length;
    }

    @Override
    public Object valueArrayEmpty() {
        return new Object[0];
    }

    @Override
    public Object valueArrayPut(Object values, int index, A value) {
        throw unsupported();
    }

    @Override
    public Object valueArrayUpdateVal(Object values, int index, A value) {
        throw unsupported();
    }

    @Override
    public Object[] valueArrayToArray(Object values) {
        return (Object[]) values;
    }

    @Override
    public Object valueArrayFromArray(Object[] values) {
        return values;
    }

    @Override
    public Object valueArrayCopyOfRange(Object values, int from, int to) {
        throw unsupported();
    }

    @Override
    public Object valueArrayDeleteValue(Object values, int index) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("not supported by sorted tables of index entries");
    }
}
