package dev.corrosion.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class SpringBeanTests {

    private static final String NAME = "applicationAvailability";
    private final SpringBean outdated = new SpringBean(NAME, "optional.library.Availability", "the feature");

    @Test
    void anotherClassInSpringsOwnBeanGivesAWarning(CapturedOutput output) {
        new ApplicationContextRunner()
                .withUserConfiguration(ApplicationAvailabilityAutoConfiguration.class)
                .run(context -> assertThat(outdated.matches(context.getBeanFactory(), context.getBean(NAME), NAME))
                        .isFalse());

        assertThat(output).contains("its bean applicationAvailability is a", "This does not work: the feature");
    }

    @Test
    void beanOfTheApplicationAndAMissingLibraryGiveNone(CapturedOutput output) {
        new ApplicationContextRunner().withBean(NAME, Object.class).run(context -> assertThat(
                        outdated.matches(context.getBeanFactory(), context.getBean(NAME), NAME))
                .isFalse());

        assertThat(output).doesNotContain("does not fit");
    }

    @Test
    void renamedClassGivesAWarning(CapturedOutput output) {
        SpringBean renamed = new SpringBean(NAME, "org.springframework.boot.availability.Renamed", "the feature");

        assertThat(output).contains("it has no class " + renamed.type());
    }
}
