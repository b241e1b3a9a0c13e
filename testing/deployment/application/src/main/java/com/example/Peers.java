package com.example;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.springframework.core.io.ClassPathResource;

/** Nodes without Spring in one process. Each line of the input is a statement for all of them, and gets their results as an answer. */
final class Peers {

    private Peers() {}

    static void run(int count, String seed, String secret) throws IOException {
        String schema = new ClassPathResource("corrosion/schema/shop.sql").getContentAsString(StandardCharsets.UTF_8);
        List<Corrosion> nodes = IntStream.range(0, count)
                .mapToObj(number -> Corrosion.open(CorrosionOptions.builder()
                        .database(Path.of("peer-" + number, "corrosion.db"))
                        .schema(schema)
                        .host("127.0.0.1")
                        .port(0)
                        .secret(secret)
                        .bootstrap(List.of(seed))
                        .build()))
                .toList();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Statement statement = Statement.of(line);
            List<Object> results = nodes.stream()
                    .map(node -> statement.sql().startsWith("SELECT")
                            ? node.query(statement).get(0).get(0)
                            : node.write(statement).version())
                    .toList();
            System.out.println("results " + results);
        }
    }
}
