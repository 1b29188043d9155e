package org.fulcrum.views.kit.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import javafx.collections.FXCollections;
import javafx.collections.ListChangeListener;
import javafx.collections.ObservableList;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.UniqueElements;
import org.junit.jupiter.api.Test;

class ListSyncTest {
    private record Row(String key, int value) {}

    @Property
    void syncMakesTheShownListEqualToTheWantedList(
            @ForAll @UniqueElements List<Integer> before, @ForAll @UniqueElements List<Integer> wanted) {
        List<Integer> shown = new ArrayList<>(before);
        ListSync.syncValues(shown, wanted, value -> value);
        assertEquals(wanted, shown);
    }

    @Test
    void syncDoesNotRemoveItemsThatStay() {
        String a = "a";
        String b = "b";
        String c = "c";
        ObservableList<String> shown = FXCollections.observableArrayList(a, b);
        List<String> removed = new ArrayList<>();
        shown.addListener((ListChangeListener<String>) change -> {
            while (change.next()) {
                removed.addAll(change.getRemoved());
            }
        });
        ListSync.sync(shown, List.of(c, a, b));
        assertEquals(List.of(c, a, b), shown);
        assertTrue(removed.isEmpty());
    }

    @Test
    void syncReplacesOnlyTheChangedValue() {
        ObservableList<Row> shown = FXCollections.observableArrayList(new Row("a", 1), new Row("b", 1));
        List<String> replacedKeys = new ArrayList<>();
        shown.addListener((ListChangeListener<Row>) change -> {
            while (change.next()) {
                change.getAddedSubList().forEach(row -> replacedKeys.add(row.key()));
            }
        });
        ListSync.syncValues(shown, List.of(new Row("a", 1), new Row("b", 2)), Row::key);
        assertEquals(List.of("b"), replacedKeys);
        assertFalse(shown.contains(new Row("b", 1)));
    }
}
