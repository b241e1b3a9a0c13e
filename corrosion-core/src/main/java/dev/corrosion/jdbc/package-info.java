/**
 * {@link javax.sql.DataSource} of the node's database, with readers of its own. Transactions that write borrow the
 * writer connection, so they take the same path as every other write. Users get proxies of the driver's objects.
 */
@Internal
@NullMarked
package dev.corrosion.jdbc;

import dev.corrosion.Internal;
import org.jspecify.annotations.NullMarked;
