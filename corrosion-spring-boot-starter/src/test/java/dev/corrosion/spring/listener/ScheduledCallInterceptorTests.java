package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class ScheduledCallInterceptorTests {

    @Test
    void recognizesTheCallsOfThisSpring(CapturedOutput output) {
        ScheduledCallInterceptor.check();

        assertThat(output).doesNotContain("does not fit");
    }
}
