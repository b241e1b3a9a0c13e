package dev.corrosion.cli.template;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TemplateTaskTests {

    @Test
    void keepsTheDrivesOfWindowsWithTheirPaths() {
        assertThat(TemplateTask.split("C:\\a.peb:d:/a.conf:echo a:b", true))
                .containsExactly("C:\\a.peb", "d:/a.conf", "echo a:b");
        assertThat(TemplateTask.split("a:b:c", true)).containsExactly("a", "b", "c");
        assertThat(TemplateTask.split("a:/etc/a.conf", false)).containsExactly("a", "/etc/a.conf");
    }
}
