package io.gramme.node.store.storage.memory;

import io.gramme.node.store.storage.Storage;
import io.gramme.node.store.storage.Storage.Cursor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/** Counts the index entries that the scans of a store visit. */
public final class ScanCounter {
    private long visited;
    private long longestScan;

    /** Returns a view of the store whose scans are counted. */
    public Storage instrument(Storage storage) {
        return proxy(Storage.class, (self, method, arguments) -> {
            Object result = method.invoke(storage, arguments);
            return result instanceof Cursor cursor ? instrument(cursor) : result;
        });
    }

    private Cursor instrument(Cursor cursor) {
        long[] length = {0};
        return proxy(Cursor.class, (self, method, arguments) -> {
            Object result = method.invoke(cursor, arguments);
            if (method.getName().equals("next") && (Boolean) result) {
                visited++;
                longestScan = Math.max(longestScan, ++length[0]);
            }
            return result;
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    /** Returns the entries visited by all scans. */
    public long visited() {
        return visited;
    }

    /** Returns the most entries that one cursor visited. */
    public long longestScan() {
        return longestScan;
    }
}
