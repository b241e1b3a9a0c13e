package dev.corrosion.crdt;

/**
 * Names a cell on all nodes.
 *
 * @param column its wire name
 */
public record CellName(String table, RowKey key, String column) {

    public static CellName of(Change change) {
        return new CellName(change.table(), new RowKey(change.pk()), change.cid());
    }
}
