package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.spring.CorrosionTemplate;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.jpa.repository.JpaRepository;

interface Notes extends JpaRepository<Note, UUID> {}

@SpringBootTest(classes = NotesTest.Application.class)
class NotesTest {

    @SpringBootApplication
    static class Application {}

    @Test
    void savedEntityIsInTheReplicatedTable(@Autowired Notes notes, @Autowired CorrosionTemplate corrosion) {
        Note note = new Note();
        note.title = "Order tea";

        UUID id = notes.save(note).id;

        assertThat(notes.findById(id).orElseThrow().title).isEqualTo("Order tea");
        assertThat(corrosion.queryOne(String.class, "SELECT id FROM notes").block())
                .isEqualTo(id.toString());
    }
}
