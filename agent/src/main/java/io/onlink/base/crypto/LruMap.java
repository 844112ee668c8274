package io.onlink.base.crypto;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map of limited size. When it is full, a new entry replaces the one that was used least recently. */
final class LruMap<K, V> extends LinkedHashMap<K, V> {
    private static final long serialVersionUID = 1L;

    private final int maxSize;

    LruMap(int maxSize) {
        super(16, 0.75f, true);
        this.maxSize = maxSize;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > maxSize;
    }
}
