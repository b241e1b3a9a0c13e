package dev.corrosion.spring.entity;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.jspecify.annotations.NullUnmarked;

/** Entity of the oracle of transactions. The tests of JPA would find it in their own package. */
@NullUnmarked
@Entity
@Table(name = "t")
public class Item {

    @Id
    String id;

    protected Item() {}

    public Item(String id) {
        this.id = id;
    }
}
