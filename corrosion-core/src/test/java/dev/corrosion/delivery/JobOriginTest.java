package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobOriginTest {

    /** Reads the application, the class and a table, each of which may be missing. */
    private static JobOrigin origin(String text) {
        String[] parts = text.split(":", -1);
        return new JobOrigin(parts[0], parts[1], parts[2].isEmpty() ? Set.of() : Set.of(parts[2]));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            shop:A:prices,  shop:B:orders, SAME
            store:A:prices, shop:A:prices, DOUBTFUL
            store:A:prices, shop:B:prices, DOUBTFUL
            store:A:prices, shop:A:orders, UNRELATED
            store:A:,       shop:A:,       DOUBTFUL
            store:A:prices, shop:A:,       DOUBTFUL
            store:A:,       shop:B:,       UNRELATED
            store:A:,       shop::,        DOUBTFUL
            store:A:prices, shop::,        UNRELATED
            shop:A:prices,  :A:prices,     SAME
            shop:A:prices,  :B:prices,     DOUBTFUL
            :A:,            shop:A:,       SAME
            :A:,            shop:B:prices, UNRELATED
            :A:prices,      shop::prices,  DOUBTFUL
            :A:prices,      :B:prices,     SAME
            :A:prices,      :B:orders,     UNRELATED
            :A:prices,      :A:orders,     DOUBTFUL
            :A:,            :B:,           DOUBTFUL
            :A:prices,      ::,            SAME
            """)
    void tablesAndClassesShowWhetherJobsAreTheSame(String own, String other, JobOrigin.Relation expected) {
        assertThat(origin(own).relationTo(origin(other))).isEqualTo(expected);
    }
}
