package dev.corrosion.config;

/** A bean that can be behind the proxy of the refresh scope. */
class Text {

    private final String text;

    Text(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
