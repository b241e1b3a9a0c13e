package dev.corrosion.discovery.loadbalancer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.util.ClassUtils;

class DefaultBeanReplacerTests {

    /** If Spring renamed one of these classes, its client would lose the retries and the statistics. */
    @Test
    void springHasEachClassThatIsReplaced() {
        assertThat(DefaultBeanReplacer.REPLACEMENTS.keySet())
                .isNotEmpty()
                .allMatch(bean -> ClassUtils.isPresent(bean.type(), null));
    }
}
