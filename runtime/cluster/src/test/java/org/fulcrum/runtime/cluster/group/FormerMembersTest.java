package org.fulcrum.runtime.cluster.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.fulcrum.runtime.cluster.message.Seed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerMembersTest {
    private static List<Seed> nodes(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> new Seed("n" + number, 7800))
                .toList();
    }

    @Test
    void currentMembersDisplaceTheOldest(@TempDir Path state) {
        new FormerMembers(state, "a", nodes(1)).add(nodes(1, 2, 3, 4, 5, 6, 7, 8));
        new FormerMembers(state, "a", nodes(1)).add(nodes(9, 8));
        assertEquals(nodes(9, 8, 1, 2, 3, 4, 5, 6), new FormerMembers(state, "a", nodes(1)).read());
    }

    @Test
    void nodeWithOtherSeedsDoesNotReturnToItsOldCluster(@TempDir Path state) {
        new FormerMembers(state, "a", nodes(1)).add(nodes(2));
        assertEquals(List.of(), new FormerMembers(state, "a", nodes(3)).read());
    }
}
