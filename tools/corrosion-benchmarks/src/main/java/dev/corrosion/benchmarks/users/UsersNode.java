package dev.corrosion.benchmarks.users;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.benchmarks.support.Answers;
import dev.corrosion.benchmarks.support.Nodes;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Process of {@link UsersBenchmark}, with the node, its subscribers and the writer. */
public final class UsersNode implements Answers.Answerer {

    /** Name of the internal subcommand. */
    public static final String COMMAND = "users-node";

    private final Corrosion node;
    private @Nullable Chat chat;
    private @Nullable Audience<List<Row>> audience;

    public UsersNode(Path directory) {
        this.node = Corrosion.open(Nodes.options(directory, Chat.SCHEMA).build());
    }

    @Override
    public String answer(String question, List<String> words) throws InterruptedException {
        return switch (question) {
            case "open" -> open(Integer.parseInt(words.get(0)));
            case "subscribe" -> subscribe(UserQuery.valueOf(words.get(0)), Nodes.opened(audience));
            case "write" -> Writes.answer(Nodes.opened(chat), Nodes.opened(audience), words);
            case "verify" -> verify(UserQuery.valueOf(words.get(0)));
            case "close" -> {
                node.close();
                yield "ok";
            }
            default -> throw new IllegalArgumentException("unknown request");
        };
    }

    private String open(int users) {
        chat = new Chat(node, users);
        audience = new Audience<>(users, users);
        return "ok";
    }

    private String subscribe(UserQuery query, Audience<List<Row>> pages) throws InterruptedException {
        for (int i = 0; i < pages.pages(); i++) {
            int user = i;
            node.live(query.of(user)).subscribe(rows -> pages.show(user, rows, newest(rows)), pages::fail);
        }
        pages.awaitResults();
        return "ok";
    }

    private String verify(UserQuery query) throws InterruptedException {
        return Nodes.opened(audience).verify(user -> node.query(query.of(user)));
    }

    private static long newest(List<Row> rows) {
        return rows.stream().mapToLong(row -> row.getLong("at")).max().orElse(0);
    }
}
