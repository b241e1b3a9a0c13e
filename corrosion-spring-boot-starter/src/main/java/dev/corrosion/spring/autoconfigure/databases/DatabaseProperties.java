package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.OptionCheck;
import dev.corrosion.Secrets;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.named.DatabaseLayout;
import dev.corrosion.named.ExistingTables;
import dev.corrosion.spring.autoconfigure.settings.PropertyCheck;
import dev.corrosion.spring.autoconfigure.settings.SchemaFiles;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.io.support.ResourcePatternResolver;

/**
 * Configuration properties of named databases, which only their holders store and receive.
 *
 * @param name Named database in which this application keeps its tables, such as orders. Only nodes that name the same
 *     database store and receive these tables. Default: the global database.
 * @param port UDP port on which this node replicates the named database. 0 selects any free port.
 * @param secret Secret that the nodes which store this named database share. Set it to keep other members of the
 *     cluster from storing the database. Default: the secret or the SSL bundle of the cluster.
 * @param acceptedSecrets Additional secrets that this node accepts for the named database. Use them while you replace
 *     the database's secret node by node.
 * @param bundle Name of the SSL bundle to use for the named database, instead of a secret. A named database has its own
 *     actor ID. So if the node's certificate for the cluster names an actor ID, the named database needs this bundle or
 *     a secret.
 * @param held Named databases of other applications that this node stores too, as an extra copy and to serve its
 *     clients. Each entry has a name, and optionally port, secret, accepted-secrets and bundle.
 * @param existingTables What to do if you add a table to a named database while the global database has rows in a table
 *     of the same name. With refuse, the application does not start. With move, the rows are copied into the named
 *     database. With ignore, the new table begins empty.
 * @param forget Nodes whose copy of the named database is lost for good, so that this node stops waiting for them. Take
 *     their IDs from the error message. If no other node has a copy, the database begins empty.
 */
@ConfigurationProperties("corrosion.database")
public record DatabaseProperties(
        @Nullable String name,
        @DefaultValue("0") int port,
        @Nullable String secret,
        @DefaultValue List<String> acceptedSecrets,
        @Nullable String bundle,
        @DefaultValue List<Held> held,
        @DefaultValue("refuse") ExistingTables existingTables,
        @DefaultValue List<String> forget) {

    private static final int MAX_HELD = 64;
    private static final int MAX_PORT = 0xffff;

    /**
     * A named database.
     *
     * @param name Name of the database.
     * @param port UDP port of its node; 0 for any free port.
     * @param secret Secret shared by its holders.
     * @param acceptedSecrets Additional secrets that are accepted from other holders.
     * @param bundle SSL bundle for its node.
     */
    public record Held(
            @DefaultValue("") String name,
            @DefaultValue("0") int port,
            @Nullable String secret,
            @DefaultValue List<String> acceptedSecrets,
            @Nullable String bundle) {

        private void check(String prefix) {
            PropertyCheck.below(prefix)
                    .require(DatabaseNames.isValid(name), "name", name, DatabaseNames.RULE)
                    .require(
                            !name.equals(DatabaseNames.GLOBAL),
                            "name",
                            name,
                            "is the name of the database that all nodes hold: choose another one, or remove it")
                    .atLeast("port", port, 0)
                    .atMost("port", port, MAX_PORT)
                    .require(
                            secret == null || bundle == null,
                            "bundle",
                            String.valueOf(bundle),
                            "cannot be combined with " + prefix + "secret")
                    .require(
                            secret != null || acceptedSecrets.isEmpty(),
                            "accepted-secrets",
                            "******",
                            "needs " + prefix + "secret");
            if (secret != null) {
                checkSecret(secret, prefix + "secret");
            }
            acceptedSecrets.forEach(accepted -> checkSecret(accepted, prefix + "accepted-secrets"));
        }

        private static void checkSecret(String secret, String setting) {
            if (Secrets.requireClusterSecret(secret, setting).length() < CorrosionOptions.MIN_SECRET_LENGTH) {
                throw new InvalidConfigurationPropertyValueException(
                        setting,
                        "******",
                        "It needs at least " + CorrosionOptions.MIN_SECRET_LENGTH + " characters: "
                                + Secrets.howToMakeKey());
            }
        }

        /** Omits the secrets. */
        @Override
        public String toString() {
            return name;
        }
    }

    public static DatabaseProperties of(Binder binder) {
        return binder.bindOrCreate("corrosion.database", DatabaseProperties.class);
    }

    /** Returns the name of the application's database; null for the global one. */
    public @Nullable String own() {
        return name == null || name.isEmpty() ? null : name;
    }

    boolean isUsed() {
        return own() != null || !held.isEmpty();
    }

    /** Checks the properties, and returns the named databases, first that of the application. */
    public List<Held> all() {
        List<Held> all = new ArrayList<>();
        String own = own();
        if (own != null) {
            all.add(new Held(own, port, secret, acceptedSecrets, bundle));
            all.get(0).check("corrosion.database.");
        }
        OptionCheck check = PropertyCheck.below("corrosion.database.").atMost("held", held.size(), MAX_HELD);
        for (int i = 0; i < held.size(); i++) {
            Held next = held.get(i);
            next.check("corrosion.database.held[" + i + "].");
            check.require(
                    all.stream().noneMatch(other -> other.name().equals(next.name())),
                    "held[" + i + "].name",
                    next.name(),
                    "is named twice");
            all.add(next);
        }
        return all;
    }

    /** Checks the properties. The schema files of a database are in a folder: {@code schema/name/*.sql} for {@code schema/*.sql}. */
    public DatabaseLayout layout(List<String> locations, ResourcePatternResolver resources) {
        return new DatabaseLayout(own(), !all().isEmpty(), folder -> {
            List<String> inFolder = new ArrayList<>();
            for (String location : locations) {
                int file = Math.max(location.lastIndexOf('/'), location.indexOf(':')) + 1;
                if (location.indexOf('*', file) >= 0 && !location.contains("**")) {
                    inFolder.add(location.substring(0, file) + folder + "/" + location.substring(file));
                }
            }
            return new SchemaFiles(resources).read(inFolder);
        });
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "DatabaseProperties[name=" + name + ", held=" + held + "]";
    }
}
