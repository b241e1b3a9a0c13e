package dev.corrosion;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Detects texts that are not secrets: unresolved placeholders, references and examples. All security settings are
 * checked here. Random secrets pass, whatever characters they contain.
 */
@Internal
public final class Secrets {

    private static final String MAKE_TOKEN = "make one with `openssl rand -base64 32`";

    /** Instructions for finding or creating a secret. */
    private static final Pattern REFERENCE = Pattern.compile("\\{cipher}.*|ENC\\(.*|`\\w+ .*`|openssl .*"
            + "|(?:file|env|vault|ssm|kms|secretsmanager|azurekv|classpath|ref\\+\\w+):.*"
            + "|(?:op|sm)://.*|arn:aws.*|/(?:run|var|etc|mnt|vault|home|opt)/.*");

    private static final Pattern IN_BRACKETS = Pattern.compile("<[\\w .,:'-]+>");

    private static final Pattern IN_QUOTATION_MARKS =
            Pattern.compile("(['\"]).*\\1|[\u201c\u201e].*[\u201c\u201d]|\u2018.*\u2019");

    /** One of these turns such a text into an instruction. */
    private static final Pattern TO_BE_FILLED_IN = Pattern.compile(
            "change|replace|your|here|insert|enter|todo|fixme|fill|placeholder|example|dummy",
            Pattern.CASE_INSENSITIVE);

    /** Words of examples. A text with any other word is not an example. */
    private static final List<String> EXAMPLE_WORDS =
            List.of(("all an and any app application at auth base change changeit"
                            + " characters cluster corrosion default demo dummy enter example fill fixme foobar generate generated goes here in"
                            + " insert is it key least long me my need needs new node nodes of on one own pass passphrase password passwd"
                            + " placeholder please put pwd random real replace same sample secret secure set shared some something string"
                            + " strong super text the this to todo token user value very with your")
                    .split(" "));

    private static final String RANDOM_KEY = "random-key:";

    /** Only this exact form counts, so that no password passes for a key. */
    private static final Pattern KEY_OF_32_BYTES = Pattern.compile(RANDOM_KEY + "[A-Za-z0-9+/]{43}=");

    private Secrets() {}

    /** Returns the advice of all messages that ask for the secret of a cluster or a named database. */
    public static String howToMakeKey() {
        return "make one with `echo " + RANDOM_KEY + "$(openssl rand -base64 32)`";
    }

    /** Like {@link #require(String, String)}, but recommends a random key, whose prefix means nothing in a token. */
    public static String requireClusterSecret(String text, String setting) {
        return require(text, setting, howToMakeKey());
    }

    /** Returns whether a cluster secret says that it is a random key, which needs no slow derivation. */
    public static boolean isRandomKey(String secret) {
        return KEY_OF_32_BYTES.matcher(secret).matches();
    }

    /**
     * Rejects a text that is not a secret. Blanks and line ends count as part of the secret.
     *
     * @param setting property that contains the text
     * @return the same text
     * @throws UnusableSecretException if the text protects nothing
     */
    public static String require(String text, String setting) {
        return require(text, setting, MAKE_TOKEN);
    }

    private static String require(String text, String setting, String howToMake) {
        String secret = TextFile.strip(requireResolved(text, setting, howToMake));
        if (secret.isEmpty()) {
            throw new UnusableSecretException(setting, "is empty: " + remedy(setting, howToMake));
        }
        boolean instruction = TO_BE_FILLED_IN.matcher(secret).find() && hasOnlyExampleWords(secret);
        if (instruction || IN_BRACKETS.matcher(secret).matches()) {
            throw new UnusableSecretException(
                    setting, "is an example and not a secret, anybody could guess it: " + remedy(setting, howToMake));
        }
        return text;
    }

    /**
     * Rejects placeholders and references in a secret chosen by another program, such as the password of a key store.
     *
     * @throws UnusableSecretException if it is one of these
     */
    public static String requireResolved(String text, String setting) {
        return requireResolved(text, setting, MAKE_TOKEN);
    }

    private static String requireResolved(String text, String setting, String howToMake) {
        String secret = TextFile.strip(text);
        Optional<Placeholder> placeholder = Placeholder.find(secret);
        if (placeholder.isPresent()) {
            throw new UnusableSecretException(setting, placeholder.get().problem());
        }
        if (REFERENCE.matcher(secret).matches()) {
            throw new UnusableSecretException(
                    setting,
                    "describes where to find or how to create a secret, and is not one itself: "
                            + remedy(setting, howToMake));
        }
        return text;
    }

    /** Returns a warning about a usable secret, to be appended to the name of its property. */
    public static Optional<String> weakness(String secret) {
        if (!TextFile.strip(secret).equals(secret)) {
            return Optional.of(
                    "starts or ends with a blank or line end, which counts: nodes whose secret has none cannot connect to this"
                            + " one. Remove it on all nodes at once, or one by one with"
                            + " corrosion.security.accepted-secrets");
        }
        if (IN_QUOTATION_MARKS.matcher(secret).matches()) {
            return Optional.of(
                    "has quotation marks around it, which a shell or an env file may have left there and which"
                            + " count: nodes whose secret has none cannot connect to this one");
        }
        if (secret.startsWith(RANDOM_KEY) && !isRandomKey(secret)) {
            return Optional.of(
                    "begins with " + RANDOM_KEY + " but does not go on with 32 bytes in Base64, so it counts as an"
                            + " ordinary secret, which slows the start: " + howToMakeKey());
        }
        String chosen = isRandomKey(secret) ? secret.substring(RANDOM_KEY.length()) : secret;
        return chosen.chars().distinct().count() <= 2 || hasOnlyExampleWords(secret)
                ? Optional.of("can be guessed by anybody: replace it (" + howToMakeKey() + ")")
                : Optional.empty();
    }

    private static String remedy(String setting, String howToMake) {
        return "set " + setting + " (environment variable " + Placeholder.variable(setting)
                + ") to a secret of your own; " + howToMake;
    }

    private static boolean hasOnlyExampleWords(String secret) {
        String letters = secret.toLowerCase(Locale.ROOT).replaceAll("[\\W\\d_]+", "");
        boolean[] reached = new boolean[letters.length() + 1];
        reached[0] = true;
        for (int start = 0; start < letters.length(); start++) {
            for (String word : EXAMPLE_WORDS) {
                if (reached[start] && letters.startsWith(word, start)) {
                    reached[start + word.length()] = true;
                }
            }
        }
        return !letters.isEmpty() && reached[letters.length()];
    }
}
