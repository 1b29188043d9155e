package org.fulcrum.runtime.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Finds the mappings that only the deputy still has. */
class BodyLayoutTest {
    private static final Vma FILE = mapping(1, Vma.READ, "/data (deleted)");

    private static Vma mapping(long page, int protection, String path) {
        return new Vma(page << 12, (page + 2) << 12, protection, false, 0, "08:01", path.isEmpty() ? 0 : 5, path);
    }

    private static List<Vma> unused(Vma... body) {
        return new BodyLayout(List.of(body), List.of()).unusedIn(List.of(FILE));
    }

    @Test
    void fileIsUnusedIfItsAddressesAreFreeOrReused() {
        assertEquals(List.of(FILE), unused(mapping(3, Vma.READ, "")));
        assertEquals(List.of(FILE), unused(mapping(1, Vma.READ, "/other")));
        assertEquals(List.of(FILE), unused(mapping(1, Vma.READ | Vma.WRITE, "")));
    }

    @Test
    void fileStaysIfTheBodyHasAPartOfItOrIsAboutToMapIt() {
        assertEquals(List.of(), unused(mapping(2, 0, "/data")));
        assertEquals(List.of(), unused(mapping(90, Vma.READ, "/data")));
        assertEquals(List.of(), unused(mapping(1, Vma.READ, "")));
        BodyLayout.Range range = new BodyLayout.Range(FILE.start(), FILE.end());
        assertEquals(List.of(), new BodyLayout(List.of(), List.of(range)).unusedIn(List.of(FILE)));
    }
}
