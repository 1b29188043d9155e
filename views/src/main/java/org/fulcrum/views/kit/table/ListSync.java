package org.fulcrum.views.kit.table;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Updates a displayed list to match a new list. Changes only the entries that differ. */
public final class ListSync {
    private ListSync() {}

    /**
     * Makes {@code shown} contain exactly the objects of {@code wanted}, in the same order. An object that keeps its
     * place is not removed and added again. So scene graph nodes keep the keyboard focus and gestures in progress.
     */
    public static <T> void sync(List<T> shown, List<? extends T> wanted) {
        Set<T> staying = Collections.newSetFromMap(new IdentityHashMap<>());
        staying.addAll(wanted);
        shown.removeIf(item -> !staying.contains(item));
        for (int i = 0; i < wanted.size(); i++) {
            T item = wanted.get(i);
            if (i >= shown.size() || shown.get(i) != item) {
                shown.removeIf(other -> other == item);
                shown.add(Math.min(i, shown.size()), item);
            }
        }
    }

    /**
     * Makes {@code shown} equal to {@code wanted}, for lists of values with unique keys. If a key keeps its place in
     * the list, its value is replaced only if the value has changed.
     */
    public static <T, K> void syncValues(List<T> shown, List<? extends T> wanted, Function<? super T, K> key) {
        Set<K> staying = new HashSet<>();
        wanted.forEach(value -> staying.add(key.apply(value)));
        shown.removeIf(value -> !staying.contains(key.apply(value)));
        for (int i = 0; i < wanted.size(); i++) {
            T value = wanted.get(i);
            if (i < shown.size() && key.apply(shown.get(i)).equals(key.apply(value))) {
                if (!shown.get(i).equals(value)) {
                    shown.set(i, value);
                }
            } else {
                K wantedKey = key.apply(value);
                shown.removeIf(other -> key.apply(other).equals(wantedKey));
                shown.add(Math.min(i, shown.size()), value);
            }
        }
    }
}
