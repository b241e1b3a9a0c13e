package dev.corrosion.postgres.server;

import dev.corrosion.Corrosion;
import dev.corrosion.postgres.catalog.Catalog;
import javax.sql.DataSource;

/** What all sessions of a server share. */
record Backend(
        Corrosion corrosion, DataSource database, Catalog catalog, Translators translators, PostgresLimits limits) {}
