package org.fulcrum.runtime.lifecycle.simulation;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.fulcrum.runtime.wire.RecordStore;

/** Records that outlive a simulated daemon. */
record MemoryRecords<T>(Map<String, T> byName) implements RecordStore<T> {
    MemoryRecords() {
        this(new TreeMap<>());
    }

    @Override
    public List<T> readAll() {
        return List.copyOf(byName.values());
    }

    @Override
    public void store(String name, T record) {
        byName.put(name, record);
    }

    @Override
    public void delete(String name) {
        byName.remove(name);
    }
}
