package dev.corrosion.dns.zone;

import dev.corrosion.dns.message.RecordType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The answers to all questions about a name. Immutable.
 *
 * @param byType answers by the type in the question, which may be {@link RecordType#ANY}
 */
public record RecordSet(Map<Integer, List<Answer>> byType) {

    /** A name that exists only because there are others below it. */
    static final RecordSet EMPTY = new RecordSet(Map.of());

    public List<Answer> ofType(int type) {
        return byType.getOrDefault(type, List.of());
    }

    /** Collects the answers. Types without answers may be added; they have no effect. */
    static final class Builder {

        private final Map<Integer, List<Answer>> byType = new HashMap<>();

        /** Adds answers to questions for a type. */
        Builder add(int type, List<Answer> answers) {
            if (!answers.isEmpty()) {
                byType.computeIfAbsent(type, unknown -> new ArrayList<>()).addAll(answers);
            }
            return this;
        }

        /** Adds answers to questions for a type and for all types. */
        Builder addToAny(int type, List<Answer> answers) {
            return add(type, answers).add(RecordType.ANY, answers);
        }

        /** Adds the addresses of the name: A and AAAA records. */
        Builder addAddresses(List<Answer> addresses) {
            return addToAny(RecordType.A, ofAddressType(addresses, RecordType.A))
                    .addToAny(RecordType.AAAA, ofAddressType(addresses, RecordType.AAAA));
        }

        private static List<Answer> ofAddressType(List<Answer> addresses, int type) {
            return addresses.stream()
                    .filter(address -> address.record()[1] == type)
                    .toList();
        }

        RecordSet build() {
            byType.replaceAll((type, answers) -> List.copyOf(answers));
            return new RecordSet(Map.copyOf(byType));
        }
    }
}
