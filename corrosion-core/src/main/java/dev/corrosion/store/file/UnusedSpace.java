package dev.corrosion.store.file;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Overwrites the bytes of a database file that SQLite does not use with zeros. {@code secure_delete = FAST} leaves out freed pages, and
 * in any mode it misses the copies of rows that stay behind when SQLite rebalances its pages, and what was deleted without the setting.
 * VACUUM would remove all that, but it writes the whole file twice and needs room for it.
 *
 * <p>No byte that SQLite reads is changed, so readers may go on and a crash is harmless. A b-tree page is written only if its parts add
 * up to its size, and any other page only after all trees and the list of free pages were found to share no page. See
 * <a href="https://www.sqlite.org/fileformat2.html">the file format</a>.
 */
public final class UnusedSpace {

    private static final int FILE_HEADER = 100;
    private static final int PAGE_SIZE = 16;
    private static final int RESERVED_BYTES = 20;
    private static final int FIRST_TRUNK = 32;
    private static final int FREE_PAGES = 36;

    /** Offsets in the header of a b-tree page. */
    private static final int FIRST_FREE_BLOCK = 1;

    private static final int CELLS = 3;
    private static final int CONTENT = 5;
    private static final int FRAGMENTS = 7;
    private static final int RIGHT_CHILD = 8;

    private static final int INDEX_INTERIOR = 2;
    private static final int TABLE_INTERIOR = 5;
    private static final int INDEX_LEAF = 10;
    private static final int TABLE_LEAF = 13;

    private static final int MAX_PAGE_BYTES = 1 << 16;

    /** Flushing in steps lets the time limit cover a slow disk. */
    private static final int FLUSH_BYTES = 16 << 20;

    private final RandomAccessFile file;
    private final BooleanSupplier isLate;
    private final int pageBytes;
    private final int usable;
    private final long pages;
    private final BitSet reached = new BitSet();
    private final Deque<Integer> treePages = new ArrayDeque<>();

    /** Free pages that only have to be zeroed. */
    private final BitSet freeLeaves = new BitSet();

    /** Last pages of large values and lists of free pages, with the offset from which they have unused content. */
    private final Map<Integer, Integer> tails = new TreeMap<>();

    private final byte[] page;
    private final byte[] wanted;
    private final byte[] other;
    private final byte[] zeros;
    private long unflushed;

    private UnusedSpace(RandomAccessFile file, ByteBuffer header, BooleanSupplier isLate) throws IOException {
        this.file = file;
        this.isLate = isLate;
        this.pageBytes = header.getChar(PAGE_SIZE) == 1 ? MAX_PAGE_BYTES : header.getChar(PAGE_SIZE);
        require(pageBytes >= 512);
        this.usable = pageBytes - Byte.toUnsignedInt(header.get(RESERVED_BYTES));
        this.pages = file.length() / pageBytes;
        this.page = new byte[pageBytes];
        this.wanted = new byte[pageBytes];
        this.other = new byte[pageBytes];
        this.zeros = new byte[pageBytes];
    }

    /**
     * Overwrites the unused bytes. The caller must hold the write lock of a database whose WAL is empty, and close the database next,
     * since closing the file here drops the locks of this process.
     *
     * @param roots root pages of all tables and indexes in {@code sqlite_schema}
     * @throws IOException with the reason if some may be left
     */
    public static void overwrite(Path database, Collection<Integer> roots, BooleanSupplier isLate) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
            ByteBuffer header = ByteBuffer.allocate(FILE_HEADER);
            file.readFully(header.array());
            UnusedSpace space = new UnusedSpace(file, header, isLate);
            space.overwrite(header, roots);
            if (space.unflushed > 0) {
                file.getFD().sync();
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException("a page points beyond its end", e);
        }
    }

    private void overwrite(ByteBuffer header, Collection<Integer> roots) throws IOException {
        // The trees scatter their pages, and a disk reads them far faster in the order of the file.
        for (int number = 1; number <= pages; number++) {
            read(number, other);
        }
        treePages.add(1);
        treePages.addAll(roots);
        while (!treePages.isEmpty()) {
            overwriteTreePage(treePages.pop());
        }
        require(findFreePages(header.getInt(FIRST_TRUNK)) == header.getInt(FREE_PAGES));
        for (Map.Entry<Integer, Integer> tail : tails.entrySet()) {
            overwriteFrom(tail.getKey(), tail.getValue());
        }
        for (int free = freeLeaves.nextSetBit(0); free >= 0; free = freeLeaves.nextSetBit(free + 1)) {
            overwriteFrom(free, 0);
        }
    }

    /** Builds the page again from the parts that are in use. */
    private void overwriteTreePage(int number) throws IOException {
        ByteBuffer in = read(reach(number), page);
        int header = number == 1 ? FILE_HEADER : 0;
        int type = page[header];
        boolean interior = type == INDEX_INTERIOR || type == TABLE_INTERIOR;
        require(interior || type == INDEX_LEAF || type == TABLE_LEAF);
        int pointers = header + RIGHT_CHILD + (interior ? Integer.BYTES : 0);
        int pointersEnd = pointers + Character.BYTES * in.getChar(header + CELLS);
        int content = in.getChar(header + CONTENT) == 0 ? MAX_PAGE_BYTES : in.getChar(header + CONTENT);
        require(pointersEnd <= content);
        Arrays.fill(wanted, (byte) 0);
        keep(0, pointersEnd);
        keep(usable, pageBytes - usable);
        int explained = content + Byte.toUnsignedInt(page[header + FRAGMENTS]);
        if (interior) {
            treePages.push(in.getInt(header + RIGHT_CHILD));
        }
        // Backwards, so that the children are read in the order of their keys, which is often that of the file.
        for (int pointer = pointersEnd - Character.BYTES; pointer >= pointers; pointer -= Character.BYTES) {
            int cell = in.getChar(pointer);
            require(cell >= content);
            if (interior) {
                treePages.push(in.getInt(cell));
            }
            int bytes =
                    Math.max(Integer.BYTES, endOfCell(in.position(cell + (interior ? Integer.BYTES : 0)), type) - cell);
            keep(cell, bytes);
            explained += bytes;
        }
        for (int block = in.getChar(header + FIRST_FREE_BLOCK); block != 0; block = in.getChar(block)) {
            require(in.getChar(block) == 0 || in.getChar(block) > block);
            keep(block, 2 * Character.BYTES);
            explained += in.getChar(block + Character.BYTES);
        }
        require(explained == usable);
        if (!Arrays.equals(page, wanted)) {
            write(number, wanted);
        }
    }

    private void keep(int from, int bytes) {
        System.arraycopy(page, from, wanted, from, bytes);
    }

    /** Returns the offset behind a cell, and follows the part of its payload that is on other pages. */
    private int endOfCell(ByteBuffer cell, int type) throws IOException {
        long payload = varint(cell);
        if (type == TABLE_INTERIOR) {
            return cell.position(); // that number was its rowid, and it has no payload
        }
        if (type == TABLE_LEAF) {
            varint(cell);
        }
        require(payload >= 0 && payload <= Integer.MAX_VALUE);
        int most = type == TABLE_LEAF ? usable - 35 : (usable - 12) * 64 / 255 - 23;
        if (payload <= most) {
            return cell.position() + (int) payload;
        }
        int least = (usable - 12) * 32 / 255 - 23;
        int filling = least + (int) (payload - least) % (usable - Integer.BYTES);
        int local = filling <= most ? filling : least;
        findOverflowPages(cell.getInt(cell.position() + local), (int) payload - local);
        return cell.position() + local + Integer.BYTES;
    }

    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int i = 0; i < 8; i++) {
            byte next = in.get();
            value = (value << 7) | (next & 0x7f);
            if (next >= 0) {
                return value;
            }
        }
        return (value << 8) | Byte.toUnsignedInt(in.get());
    }

    private void findOverflowPages(int first, int bytes) throws IOException {
        int number = first;
        int left = bytes;
        for (; left > usable - Integer.BYTES; left -= usable - Integer.BYTES) {
            number = read(reach(number), other).getInt(0);
        }
        require(read(reach(number), other).getInt(0) == 0);
        noteTail(number, Integer.BYTES + left);
    }

    /** Returns their number. A trunk has the number of the next trunk, the count of its leaves, and their numbers. */
    private int findFreePages(int firstTrunk) throws IOException {
        int count = 0;
        for (int number = firstTrunk; number != 0; ) {
            ByteBuffer trunk = read(reach(number), other);
            int leaves = trunk.getInt(Integer.BYTES);
            require(leaves >= 0 && leaves <= usable / Integer.BYTES - 2);
            for (int i = 0; i < leaves; i++) {
                freeLeaves.set(reach(trunk.getInt(Integer.BYTES * (2 + i))));
            }
            noteTail(number, Integer.BYTES * (2 + leaves));
            count += 1 + leaves;
            number = trunk.getInt(0);
        }
        return count;
    }

    private void noteTail(int number, int from) {
        if (hasContentFrom(from)) {
            tails.put(number, from);
        }
    }

    private boolean hasContentFrom(int from) {
        return !Arrays.equals(other, from, usable, zeros, from, usable);
    }

    private void overwriteFrom(int number, int from) throws IOException {
        read(number, other);
        if (hasContentFrom(from)) {
            Arrays.fill(other, from, usable, (byte) 0);
            write(number, other);
        }
    }

    private int reach(int number) throws IOException {
        require(number >= 1 && number <= pages && !reached.get(number));
        reached.set(number);
        return number;
    }

    private ByteBuffer read(int number, byte[] into) throws IOException {
        if (isLate.getAsBoolean()) {
            throw new IOException("it takes too long");
        }
        file.seek((number - 1L) * pageBytes);
        file.readFully(into);
        return ByteBuffer.wrap(into);
    }

    private void write(int number, byte[] content) throws IOException {
        file.seek((number - 1L) * pageBytes);
        file.write(content);
        unflushed += pageBytes;
        if (unflushed >= FLUSH_BYTES) {
            file.getFD().sync();
            unflushed = 0;
        }
    }

    private static void require(boolean consistent) throws IOException {
        if (!consistent) {
            throw new IOException("its pages contradict each other");
        }
    }
}
