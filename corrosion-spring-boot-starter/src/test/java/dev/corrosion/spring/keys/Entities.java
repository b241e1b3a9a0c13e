package dev.corrosion.spring.keys;

import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.IdClass;
import jakarta.persistence.Inheritance;
import jakarta.persistence.InheritanceType;
import jakarta.persistence.SequenceGenerator;
import jakarta.persistence.TableGenerator;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Collection;
import java.util.UUID;
import org.hibernate.annotations.CollectionId;
import org.hibernate.annotations.CollectionIdJavaClass;
import org.hibernate.annotations.IdGeneratorType;
import org.hibernate.annotations.NativeGenerator;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.envers.Audited;
import org.hibernate.envers.RevisionEntity;
import org.hibernate.envers.RevisionNumber;
import org.hibernate.envers.RevisionTimestamp;
import org.hibernate.id.IdentifierGenerator;
import org.jspecify.annotations.NullUnmarked;
import org.springframework.data.jpa.domain.AbstractPersistable;

/** The entities of {@link HibernateIdsTests}, with each kind of id. */
@NullUnmarked
final class Entities {

    private Entities() {}

    @Entity(name = "customer")
    static class Customer {
        @Id
        @GeneratedValue
        Long id;

        String name;
    }

    /** Its key is a BIGINT, as Hibernate would declare it. */
    @Entity(name = "invoice")
    static class Invoice extends AbstractPersistable<Long> {}

    @Entity(name = "animal")
    @Inheritance(strategy = InheritanceType.TABLE_PER_CLASS)
    abstract static class Animal {
        private long id;

        @Id
        @GeneratedValue
        long getId() {
            return id;
        }

        void setId(long id) {
            this.id = id;
        }
    }

    @Entity(name = "cat")
    static class Cat extends Animal {}

    record LineKey(String shop, Long number) {}

    @Entity(name = "line")
    @IdClass(LineKey.class)
    static class Line {
        @Id
        String shop = "north";

        @Id
        @GeneratedValue
        Long number;
    }

    @Entity(name = "token")
    static class Token {
        @Id
        @GeneratedValue
        UUID id;
    }

    @Entity(name = "country")
    static class Country {
        @Id
        int id = 276;
    }

    @IdGeneratorType(Seven.class)
    @Retention(RetentionPolicy.RUNTIME)
    @interface AlwaysSeven {}

    /** A generator of the application. */
    public static class Seven implements IdentifierGenerator {
        private static final long serialVersionUID = 1;

        @Override
        public Object generate(SharedSessionContractImplementor session, Object entity) {
            return 7;
        }
    }

    @Entity(name = "own")
    @AlwaysSeven
    static class Own {
        @Id
        @GeneratedValue
        Integer id;
    }

    @Entity(name = "item")
    @Audited
    static class Item {
        @Id
        String id = "tea";

        int price;
    }

    @Entity(name = "revinfo")
    @RevisionEntity
    static class Revision {
        @Id
        @GeneratedValue
        @RevisionNumber
        long rev;

        @RevisionTimestamp
        long revtstmp;
    }

    @Entity
    static class ByTable {
        @Id
        @GeneratedValue(strategy = GenerationType.TABLE)
        Long id;
    }

    @Entity
    static class BySequence {
        @Id
        @GeneratedValue(strategy = GenerationType.SEQUENCE)
        Long id;
    }

    @Entity
    static class ByName {
        @Id
        @GeneratedValue(generator = "numbers")
        Long id;
    }

    @Entity
    static class ByIncrement {
        @Id
        @GeneratedValue(generator = "increment")
        Long id;
    }

    @Entity
    @TableGenerator(table = "numbers")
    static class ByGeneratorOfClass {
        @Id
        @GeneratedValue
        Long id;
    }

    @Entity
    static class ByGeneratorOfField {
        @Id
        @GeneratedValue
        @SequenceGenerator(sequenceName = "numbers")
        Long id;
    }

    @Entity
    static class ByPart {
        @Id
        String shop;

        @Id
        @GeneratedValue(strategy = GenerationType.TABLE)
        Long id;
    }

    @Entity
    static class WithBag {
        @Id
        String id;

        @ElementCollection
        @CollectionId(column = @Column(name = "position"), generator = "increment")
        @CollectionIdJavaClass(idType = Long.class)
        Collection<String> tags;
    }

    @Entity
    static class NarrowIdentity {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Integer id;
    }

    @Entity
    static class NarrowPlain {
        @Id
        @GeneratedValue
        int id;
    }

    @Entity
    static class NarrowNative {
        @Id
        @NativeGenerator
        Short id;
    }

    @Entity
    static class NarrowInherited extends AbstractPersistable<Integer> {}
}
