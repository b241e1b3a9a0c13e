package dev.corrosion.benchmarks.interfaces;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.util.Arrays;
import javax.sql.DataSource;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.cfg.AvailableSettings;
import org.hibernate.cfg.Configuration;

/** Hibernate, with a new entity manager for each operation. A write loads its entities, and changes them. */
record JpaAccess(EntityManagerFactory factory) implements Access {

    @Entity(name = "Item")
    @Table(name = "item")
    @DynamicUpdate // for the same UPDATE as through the other interfaces
    static class Item {

        @Id
        long id;

        long shelf;
        String name = "";
        double price;
        String note = "";
    }

    static EntityManagerFactory factory(DataSource source) {
        Configuration configuration = new Configuration().addAnnotatedClass(Item.class);
        configuration.getProperties().put(AvailableSettings.JAKARTA_NON_JTA_DATASOURCE, source);
        return configuration
                .setProperty(AvailableSettings.JAKARTA_VALIDATION_MODE, "none")
                .buildSessionFactory();
    }

    @Override
    public int read(long id) {
        try (EntityManager entities = factory.createEntityManager()) {
            return entities.find(Item.class, id) == null ? 0 : 1;
        }
    }

    @Override
    public int page(long from) {
        return query("FROM Item WHERE id >= ?1 ORDER BY id LIMIT " + PAGE_ROWS, from);
    }

    @Override
    public void write(double price, long... ids) {
        factory.runInTransaction(entities -> {
            if (ids.length == 1) {
                entities.find(Item.class, ids[0]).price = price;
                return;
            }
            entities.createQuery("FROM Item WHERE id IN ?1", Item.class)
                    .setParameter(1, Arrays.stream(ids).boxed().toList())
                    .getResultList()
                    .forEach(item -> item.price = price);
        });
    }

    @Override
    public int firstResult(long shelf, long unused) {
        return query("FROM Item WHERE shelf = ?1 AND id <> ?2", shelf, unused);
    }

    @Override
    public Watch watch(long shelf) {
        return () -> firstResult(shelf, -1);
    }

    private int query(String jpql, long... parameters) {
        try (EntityManager entities = factory.createEntityManager()) {
            var query = entities.createQuery(jpql, Item.class);
            for (int i = 0; i < parameters.length; i++) {
                query.setParameter(i + 1, parameters[i]);
            }
            return query.getResultList().size();
        }
    }
}
