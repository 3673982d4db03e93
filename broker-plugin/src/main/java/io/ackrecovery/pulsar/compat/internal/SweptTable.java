package io.ackrecovery.pulsar.compat.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A table that releases its memory when its topic or subscription becomes idle. Callers hold the lock of its owner. */
public final class SweptTable<K, V> {

    /** A table with at most so many rows needs no timer. */
    public static final int KEPT_AT_REST = 8;

    private final Object owner;
    private final Executor timer;
    private final Consumer<Map<K, V>> removeOutdated;
    private Map<K, V> rows = new LinkedHashMap<>();
    private boolean isSweepDue;

    /**
     * @param timer runs a sweep after a pause
     * @param removeOutdated runs in each sweep, with the lock of {@code owner}
     */
    public SweptTable(Object owner, Executor timer, Consumer<Map<K, V>> removeOutdated) {
        this.owner = owner;
        this.timer = timer;
        this.removeOutdated = removeOutdated;
    }

    /** To read and remove, the oldest first. A sweep can replace this map. */
    public Map<K, V> rows() {
        return rows;
    }

    /** Adds a row, or makes it the newest. */
    public void putLast(K key, V value) {
        rows.remove(key);
        rows.put(key, value);
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!isSweepDue && rows.size() > KEPT_AT_REST) {
            isSweepDue = true;
            timer.execute(this::sweep);
        }
    }

    private void sweep() {
        synchronized (owner) {
            removeOutdated.accept(rows);
            if (rows.size() <= KEPT_AT_REST) {
                // A map keeps its largest size.
                rows = new LinkedHashMap<>(rows);
            }
            isSweepDue = false;
            scheduleSweep();
        }
    }
}
