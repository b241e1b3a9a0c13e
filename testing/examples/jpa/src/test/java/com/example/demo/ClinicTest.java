package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import dev.corrosion.test.autoconfigure.AutoConfigureCorrosion;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.util.List;
import org.hibernate.envers.AuditReader;
import org.hibernate.envers.AuditReaderFactory;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.transaction.support.TransactionTemplate;

@SpringBootTest
@AutoConfigureCorrosion(nodes = 2)
class ClinicTest {

    private static final Duration SOON = Duration.ofMinutes(2);

    @Autowired
    TestCluster cluster;

    @Autowired
    Owners owners;

    @Autowired
    TransactionTemplate transactions;

    @Test
    void ownerWithALargeIdReachesTheOtherNode() {
        long first = register("Davis", "davis@example.org");
        long second = register("Coleman", "coleman@example.org");
        cluster.awaitConverged(SOON);

        assertThat(Math.max(first, second)).isGreaterThan(Integer.MAX_VALUE);
        assertThat(other().query("SELECT 1 FROM owners WHERE id IN (?, ?)", first, second))
                .hasSize(2);
    }

    @Test
    void secondOwnerWithTheSameAddressIsRolledBack() {
        register("Black", "black@example.org");

        assertThatThrownBy(() -> register("White", "Black@example.org"))
                .isInstanceOf(DataIntegrityViolationException.class);

        assertThat(owners.findAll()).noneMatch(owner -> owner.lastName.equals("White"));
    }

    @Test
    void writeOfAnotherNodeEmptiesTheCache(@Autowired Vets vets, @Autowired VetDirectory directory) {
        Vet vet = new Vet();
        vet.name = "Carter";
        String id = vets.save(vet).id.toString();
        cluster.awaitConverged(SOON);
        await().atMost(SOON).until(() -> directory.names() == directory.names());
        assertThat(directory.names()).containsExactly("Carter");

        other().write("UPDATE vets SET name = 'Leary' WHERE id = ?", id);

        // A load that began before the write arrived could put the old name back.
        await().atMost(SOON).until(() -> vets.findAll().get(0).name.equals("Leary"));
        await().atMost(SOON).untilAsserted(() -> assertThat(directory.names()).containsExactly("Leary"));
    }

    @Test
    void historyIsInOrder(@Autowired EntityManager entities) {
        List<String> names = List.of("Adams", "Baker", "Clark", "Dunn");
        AuditedOwner owner = new AuditedOwner();
        for (String name : names) {
            owner.lastName = name;
            owner.id = transactions.execute(status -> entities.merge(owner)).id;
        }

        transactions.executeWithoutResult(status -> {
            AuditReader audit = AuditReaderFactory.get(entities);
            assertThat(audit.getRevisions(AuditedOwner.class, owner.id))
                    .map(revision -> audit.find(AuditedOwner.class, owner.id, revision).lastName)
                    .isEqualTo(names);
        });
    }

    private long register(String name, String address) {
        return transactions.execute(status -> {
            Owner owner = new Owner();
            owner.lastName = name;
            long id = owners.save(owner).id;
            owners.addEmail(address, id);
            return id;
        });
    }

    private TestNode other() {
        return cluster.peers().get(0);
    }
}
