import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.util.List;
import java.util.Optional;

/** Has an agent take a snapshot, or prints a counter or the digest of a table. Arguments: the agent, and {@code snapshot}, the counter or the table. */
public final class Operate {

    public static void main(String[] arguments) {
        try (CorrosionClient client = CorrosionClient.connect(ClientOptions.of(List.of(arguments[0])))) {
            if (arguments[1].startsWith("corrosion.")) {
                System.out.println(client.status().counters().get(arguments[1]));
            } else if (!arguments[1].equals("snapshot")) {
                System.out.println(client.operations().table(arguments[1]).orElseThrow().digest());
            } else if (!client.operations().snapshot(Optional.empty()).started()) {
                throw new IllegalStateException("the agent has not begun a snapshot");
            }
        }
    }
}
