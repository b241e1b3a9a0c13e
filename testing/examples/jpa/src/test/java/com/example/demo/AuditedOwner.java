package com.example.demo;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.hibernate.envers.Audited;

/** The owner of the page, as a reader who uses Envers has it. */
@Entity
@Table(name = "owners")
@Audited
class AuditedOwner {

    @Id
    @GeneratedValue
    Long id;

    String lastName;
}
