package org.fulcrum.runtime.platform;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sequence of page ranges, in the order of their transfer. A sparse table has millions of ranges, so a
 * range takes only about two bytes here.
 *
 * <p>Each range is stored as two numbers of pages: its distance from the end of the previous range, and its length. The
 * sign of the distance is its lowest bit. A number has seven bits per byte, lowest first; the eighth bit means that
 * another byte follows.
 */
public final class PageRuns implements Iterable<PageRun> {
    /** The sequence without ranges. */
    public static final PageRuns NONE = new Builder().build();

    private static final int PAGE_SHIFT = 12;
    private static final int BITS_PER_BYTE = 7;
    private static final int MORE = 1 << BITS_PER_BYTE;

    /** Number of pages in the largest address space, which has 57 bits. */
    private static final long MAX_PAGES = 1L << 57 - PAGE_SHIFT;

    private final byte[] encoded;
    private final long count;
    private final long bytes;

    private PageRuns(byte[] encoded) {
        this.encoded = encoded;
        long runs = 0;
        long sum = 0;
        for (Reader reader = new Reader(encoded); reader.hasNext(); runs++) {
            sum += reader.next().length();
            require(sum <= MAX_PAGES << PAGE_SHIFT, "the ranges are larger than an address space");
        }
        count = runs;
        bytes = sum;
    }

    /** Returns the sequence of these ranges. Neighbours without a gap become one range. */
    public static PageRuns of(PageRun... runs) {
        Builder builder = new Builder();
        Arrays.stream(runs).forEach(run -> builder.add(run.start(), run.end()));
        return builder.build();
    }

    /**
     * Returns the sequence whose {@link #encoded} form is given.
     *
     * @throws IllegalArgumentException if the bytes are no valid sequence
     */
    public static PageRuns decode(byte[] encoded) {
        return new PageRuns(encoded.clone());
    }

    /** Returns the form in which the sequence is sent. */
    public byte[] encoded() {
        return encoded.clone();
    }

    /** Returns the number of ranges. */
    public long count() {
        return count;
    }

    /** Returns the total size of all ranges, in bytes. */
    public long bytes() {
        return bytes;
    }

    @Override
    public Iterator<PageRun> iterator() {
        return new Reader(encoded);
    }

    /** Returns the pages that are in this or another sequence, each once, sorted by address. */
    public PageRuns union(PageRuns other) {
        // Sorting starts and ends separately does not change which pages are covered, and needs no object per range.
        long[] starts = Stream.concat(stream(), other.stream())
                .mapToLong(PageRun::start)
                .sorted()
                .toArray();
        long[] ends = Stream.concat(stream(), other.stream())
                .mapToLong(PageRun::end)
                .sorted()
                .toArray();
        Builder union = new Builder();
        for (int i = 0; i < starts.length; i++) {
            union.add(i == 0 ? starts[i] : Math.max(starts[i], ends[i - 1]), ends[i]);
        }
        return union.build();
    }

    /** Returns whether each range lies behind the previous one. */
    public boolean isSorted() {
        long end = 0;
        for (PageRun run : this) {
            if (run.start() < end) {
                return false;
            }
            end = run.end();
        }
        return true;
    }

    /** Returns the pages that are not in another sequence. Both sequences must be sorted by address. */
    public PageRuns minus(PageRuns other) {
        return select(other, false);
    }

    /** Returns the pages that are also in another sequence. Both sequences must be sorted by address. */
    public PageRuns intersect(PageRuns other) {
        return select(other, true);
    }

    private PageRuns select(PageRuns other, boolean inOther) {
        Builder selected = new Builder();
        Iterator<PageRun> others = other.iterator();
        PageRun next = new PageRun(0, 0);
        for (PageRun run : this) {
            for (long at = run.start(); at < run.end(); ) {
                while (next.end() <= at) {
                    next = others.hasNext() ? others.next() : new PageRun(Long.MAX_VALUE, Long.MAX_VALUE);
                }
                boolean isInside = next.start() <= at;
                long end = Math.min(run.end(), isInside ? next.end() : next.start());
                if (isInside == inOther) {
                    selected.add(at, end);
                }
                at = end;
            }
        }
        return selected.build();
    }

    /** Returns the pages that are in this or another sequence. Both sequences must be sorted by address. */
    public PageRuns plus(PageRuns other) {
        Builder all = new Builder();
        Iterator<PageRun> added = other.minus(this).iterator();
        PageRun next = added.hasNext() ? added.next() : null;
        for (PageRun run : this) {
            for (; next != null && next.start() < run.start(); next = added.hasNext() ? added.next() : null) {
                all.add(next.start(), next.end());
            }
            all.add(run.start(), run.end());
        }
        for (; next != null; next = added.hasNext() ? added.next() : null) {
            all.add(next.start(), next.end());
        }
        return all.build();
    }

    /** Returns the pages of mappings that are sorted by address. */
    public static PageRuns ofMappings(List<Vma> mappings) {
        Builder builder = new Builder();
        mappings.forEach(v -> builder.add(v.start(), v.end()));
        return builder.build();
    }

    /** Returns whether each page of another sequence is also in this sequence. */
    public boolean containsAll(PageRuns other) {
        return equals(other) || union(other).bytes == union(NONE).bytes;
    }

    /** Returns the ranges as a stream. */
    public Stream<PageRun> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PageRuns runs && Arrays.equals(encoded, runs.encoded);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encoded);
    }

    @Override
    public String toString() {
        return count + " ranges with " + bytes + " bytes";
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static final class Reader implements Iterator<PageRun> {
        private final byte[] encoded;
        private int position;
        private long endPage;

        Reader(byte[] encoded) {
            this.encoded = encoded;
        }

        @Override
        public boolean hasNext() {
            return position < encoded.length;
        }

        @Override
        public PageRun next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            long distance = number();
            long startPage = endPage + (distance >>> 1 ^ -(distance & 1));
            endPage = startPage + number();
            require(
                    startPage >= 0 && endPage > startPage && endPage <= MAX_PAGES,
                    "a range is empty or has no address");
            return new PageRun(startPage << PAGE_SHIFT, endPage << PAGE_SHIFT);
        }

        private long number() {
            long value = 0;
            for (int shift = 0; ; shift += BITS_PER_BYTE) {
                require(hasNext() && 1L << shift <= 2 * MAX_PAGES, "a number is incomplete or too long");
                byte next = encoded[position++];
                value |= (long) (next & MORE - 1) << shift;
                if ((next & MORE) == 0) {
                    return value;
                }
            }
        }
    }

    /** Collects ranges. Not thread-safe. */
    public static final class Builder {
        private byte[] encoded = new byte[Long.SIZE];
        private int length;
        private long storedEnd;
        private long openStart;
        private long openEnd;

        /** Creates a builder without ranges. */
        public Builder() {}

        /** Adds whole pages, as a part of the last range if they follow it without a gap. */
        public void add(long start, long end) {
            require(((start | end) & (1 << PAGE_SHIFT) - 1) == 0, "a range does not consist of whole pages");
            if (start == end) {
                return;
            }
            if (start != openEnd) {
                storeOpenRange();
                openStart = start;
            }
            openEnd = end;
        }

        private void storeOpenRange() {
            if (openStart != openEnd) {
                long distance = openStart - storedEnd >> PAGE_SHIFT;
                store(distance << 1 ^ distance >> Long.SIZE - 1);
                store(openEnd - openStart >> PAGE_SHIFT);
                storedEnd = openEnd;
                openStart = openEnd;
            }
        }

        private void store(long number) {
            if (encoded.length - length < 2 * Long.BYTES) {
                encoded = Arrays.copyOf(encoded, 2 * encoded.length);
            }
            long rest = number;
            for (; rest >= MORE; rest >>>= BITS_PER_BYTE) {
                encoded[length++] = (byte) (rest | MORE);
            }
            encoded[length++] = (byte) rest;
        }

        /** Returns the ranges that were added. */
        public PageRuns build() {
            storeOpenRange();
            return new PageRuns(Arrays.copyOf(encoded, length));
        }
    }
}
