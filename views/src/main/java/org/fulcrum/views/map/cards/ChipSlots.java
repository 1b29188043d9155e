package org.fulcrum.views.map.cards;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.fulcrum.runtime.api.ProcessKey;
import org.fulcrum.runtime.api.ProcessSnapshot;

/**
 * The places for chips on one card. A chip keeps its place, and the place of a program that has left stays empty. The
 * card closes such gaps after {@value #QUIET_MILLIS} ms without a change. Does not use JavaFX.
 */
final class ChipSlots {

    /** Age from which a program gets a chip, in milliseconds. Most children of scripts end earlier. */
    static final long MIN_AGE_MILLIS = 5_000;

    /** Time without a change after which gaps are closed, in milliseconds. */
    static final long QUIET_MILLIS = 5_000;

    /** The changes that an update may make. */
    enum Freedom {
        /** Nothing: a drag is in progress. */
        FROZEN,
        /** Chips may come and go, but none changes its place: the pointer is on the map. */
        HELD,
        /** Gaps may also be closed. */
        ANY,
        /** Gaps are closed at once: jobs have just taken the places of their processes. */
        REARRANGE
    }

    private static final Comparator<ProcessSnapshot> BY_INTEREST =
            Comparator.comparingDouble(ProcessSnapshot::demand).reversed().thenComparing(ProcessSnapshot::key);

    private static final Comparator<ProcessSnapshot> BY_MEMORY =
            Comparator.comparingLong(ProcessSnapshot::residentBytes).reversed().thenComparing(ProcessSnapshot::key);

    private final List<Optional<ProcessSnapshot>> slots = new ArrayList<>();
    private long changedAtMillis;
    private int max = CardLayout.MAX_CHIP_ROWS;
    private boolean largestFirst;

    /** Sets the max number of chips. With {@code byMemory}, the largest programs get the free places. */
    void limit(int maxChips, boolean byMemory) {
        max = maxChips;
        largestFirst = byMemory;
        if (slots.size() > max) {
            slots.subList(max, slots.size()).clear();
        }
    }

    /** Returns the places from top to bottom; an empty value is a gap. */
    List<Optional<ProcessSnapshot>> slots() {
        return Collections.unmodifiableList(slots);
    }

    /**
     * Updates the places.
     *
     * @param programs all programs that run on the node
     * @param wanted whether the user works with a program, so that it needs a chip even on a full card
     */
    void update(List<ProcessSnapshot> programs, Predicate<ProcessKey> wanted, Freedom freedom, long nowMillis) {
        Map<ProcessKey, ProcessSnapshot> withoutChip = new HashMap<>();
        programs.forEach(program -> withoutChip.put(program.key(), program));
        for (int i = 0; i < slots.size(); i++) {
            Optional<ProcessSnapshot> latest = slots.get(i).map(shown -> withoutChip.remove(shown.key()));
            if (latest.isPresent()) {
                slots.set(i, latest);
            } else if (slots.get(i).isPresent() && freedom != Freedom.FROZEN) {
                slots.set(i, Optional.empty());
                changedAtMillis = nowMillis;
            }
        }
        if (freedom == Freedom.FROZEN) {
            return;
        }
        for (ProcessSnapshot program : withoutChip.values().stream()
                .sorted(largestFirst ? BY_MEMORY : BY_INTEREST)
                .toList()) {
            boolean needed = wanted.test(program.key());
            if ((needed || isSettled(program)) && (place(program) || (needed && displace(program, wanted)))) {
                changedAtMillis = nowMillis;
            }
        }
        // The time runs backwards when the user goes into the past.
        if (freedom == Freedom.REARRANGE
                || freedom == Freedom.ANY && Math.abs(nowMillis - changedAtMillis) >= QUIET_MILLIS) {
            slots.removeIf(Optional::isEmpty);
        }
    }

    /** The age of a guest from another site is unknown and negative. */
    private static boolean isSettled(ProcessSnapshot program) {
        return program.aliveMillis() >= MIN_AGE_MILLIS || program.aliveMillis() < 0 || program.moves() > 0;
    }

    private boolean place(ProcessSnapshot program) {
        int gap = slots.indexOf(Optional.<ProcessSnapshot>empty());
        if (gap >= 0) {
            slots.set(gap, Optional.of(program));
            return true;
        }
        return slots.size() < max && slots.add(Optional.of(program));
    }

    private boolean displace(ProcessSnapshot program, Predicate<ProcessKey> wanted) {
        for (int i = slots.size() - 1; i >= 0; i--) {
            if (slots.get(i).filter(shown -> wanted.test(shown.key())).isEmpty()) {
                slots.set(i, Optional.of(program));
                return true;
            }
        }
        return false;
    }
}
