package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.sql.PgStatement.Kind;
import dev.corrosion.postgres.sql.routines.Errors;
import dev.corrosion.postgres.type.PgException;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Statements about transactions, settings and channels. */
final class SessionParser {

    private final Analysis analysis;
    private final TokenReader tokens;

    SessionParser(TokenReader tokens, Analysis analysis) {
        this.tokens = tokens;
        this.analysis = analysis;
    }

    /** Returns null if another statement follows. */
    @Nullable PgStatement parse() {
        Token first = tokens.peek();
        if (first.kind() != Token.Kind.WORD) {
            return null;
        }
        return switch (first.text()) {
            case "begin", "start" -> begin();
            case "commit", "end" -> end(Kind.COMMIT, "COMMIT");
            case "abort" -> end(Kind.ROLLBACK, "ROLLBACK");
            case "rollback" -> rollback();
            case "savepoint" -> savepoint(Kind.SAVEPOINT, "SAVEPOINT");
            case "release" -> savepoint(Kind.RELEASE, "RELEASE");
            case "set" -> set();
            case "show" -> {
                tokens.next();
                yield of(Kind.SHOW, setting(), null, "SHOW");
            }
            case "reset" -> {
                tokens.next();
                yield of(Kind.RESET, setting(), null, "RESET");
            }
            case "listen" -> listen();
            case "unlisten" -> {
                tokens.next();
                yield of(Kind.UNLISTEN, tokens.accept("*") ? "*" : tokens.name(), null, "UNLISTEN");
            }
            case "discard" -> {
                tokens.next();
                String what = tokens.name();
                yield of(Kind.DISCARD, what, null, "DISCARD " + what.toUpperCase(Locale.ROOT));
            }
            case "deallocate" -> {
                tokens.next();
                tokens.accept("prepare");
                boolean all = tokens.accept("all");
                yield of(Kind.DEALLOCATE, all ? "" : tokens.name(), null, all ? "DEALLOCATE ALL" : "DEALLOCATE");
            }
            default -> null;
        };
    }

    private static PgStatement of(Kind kind, String argument, @Nullable String value, String tag) {
        return new PgStatement(kind, argument, value, List.of(), List.of(), tag);
    }

    private PgStatement begin() {
        boolean start = tokens.next().is("start");
        if (start) {
            tokens.expect("transaction");
        } else {
            skipTransaction();
        }
        Modes modes = modes();
        return of(
                "on".equals(modes.readOnly) ? Kind.BEGIN_READ_ONLY : Kind.BEGIN,
                "off".equals(modes.readOnly) ? "read write" : "",
                modes.isolation,
                start ? "START TRANSACTION" : "BEGIN");
    }

    private void skipTransaction() {
        if (!tokens.accept("transaction")) {
            tokens.accept("work");
        }
    }

    /** Characteristics of a transaction, null where they are not given. */
    private record Modes(
            @Nullable String isolation, @Nullable String readOnly) {}

    private Modes modes() {
        String isolation = null;
        String readOnly = null;
        while (!tokens.isAtEnd()) {
            if (tokens.accept("isolation", "level")) {
                isolation = tokens.name();
                if (isolation.equals("read") || isolation.equals("repeatable")) {
                    isolation += ' ' + tokens.name();
                }
            } else if (tokens.accept("read", "only")) {
                readOnly = "on";
            } else if (tokens.accept("read", "write")) {
                readOnly = "off";
            } else if (!tokens.accept("deferrable") && !tokens.accept("not", "deferrable") && !tokens.accept(",")) {
                throw tokens.unexpected();
            }
        }
        return new Modes(isolation, readOnly);
    }

    private PgStatement end(Kind kind, String tag) {
        tokens.next();
        Errors.require(!tokens.at("prepared"), "0A000", "two-phase commit is not supported");
        skipTransaction();
        Errors.require(!tokens.accept("and", "chain"), "0A000", "AND CHAIN is not supported; send BEGIN");
        tokens.accept("and", "no", "chain");
        return of(kind, "", null, tag);
    }

    private PgStatement rollback() {
        if (tokens.peek(1).is("to") || tokens.peek(2).is("to")) {
            tokens.next();
            skipTransaction();
            tokens.expect("to");
            tokens.accept("savepoint");
            return of(Kind.ROLLBACK_TO, tokens.name(), null, "ROLLBACK");
        }
        return end(Kind.ROLLBACK, "ROLLBACK");
    }

    private PgStatement savepoint(Kind kind, String tag) {
        tokens.next();
        if (kind == Kind.RELEASE) {
            tokens.accept("savepoint");
        }
        return of(kind, tokens.name(), null, tag);
    }

    private PgStatement set() {
        tokens.expect("set");
        boolean local = tokens.accept("local");
        boolean session = !local
                && tokens.peek().is("session")
                && !tokens.peek(1).is("=")
                && !tokens.peek(1).is("to")
                && tokens.accept("session");
        if (session && tokens.accept("characteristics")) {
            tokens.expect("as", "transaction");
            return modes("default_transaction_", false);
        } else if (tokens.accept("transaction")) {
            return modes("transaction_", true);
        } else if (tokens.accept("names")) {
            return setting("client_encoding", value(), local);
        } else if (tokens.accept("time", "zone")) {
            return setting("timezone", tokens.accept("local") ? null : value(), local);
        } else if ((session && tokens.accept("authorization")) || tokens.accept("role")) {
            throw new PgException("0A000", "roles cannot be changed; connect as another client");
        }
        String name = setting();
        if (!tokens.accept("=")) {
            tokens.expect("to");
        }
        return setting(name, value(), local);
    }

    private PgStatement modes(String prefix, boolean local) {
        Modes modes = modes();
        if (modes.isolation == null) {
            return setting(prefix + (modes.readOnly == null ? "deferrable" : "read_only"), modes.readOnly, local);
        }
        return modes.readOnly == null
                ? setting(prefix + "isolation", modes.isolation, local)
                : setting(prefix + "isolation," + prefix + "read_only", modes.isolation + ',' + modes.readOnly, local);
    }

    private static PgStatement setting(String name, @Nullable String value, boolean local) {
        return new PgStatement(Kind.SET, name, value, List.of(), List.of(), "SET", null, local);
    }

    /** Reads the name of a setting, which may have a prefix. */
    private String setting() {
        if (tokens.accept("transaction", "isolation", "level")) {
            return "transaction_isolation";
        } else if (tokens.accept("time", "zone")) {
            return "timezone";
        } else if (tokens.accept("session", "authorization")) {
            return "session_authorization";
        }
        StringBuilder name = new StringBuilder(tokens.name());
        while (tokens.accept(".")) {
            name.append('.').append(tokens.name());
        }
        return name.toString().toLowerCase(Locale.ROOT);
    }

    /** Reads one or several values; null for DEFAULT. */
    private @Nullable String value() {
        if (tokens.accept("default")) {
            return null;
        }
        return String.join(", ", tokens.list(() -> {
            String sign = tokens.accept("-") ? "-" : "";
            Token token = tokens.next();
            if (token.kind() == Token.Kind.END
                    || token.kind() == Token.Kind.SYMBOL
                    || token.kind() == Token.Kind.OPERATOR) {
                throw new PgException("42601", "syntax error: a value is missing after SET");
            }
            return sign + token.text();
        }));
    }

    private PgStatement listen() {
        tokens.next();
        String channel = tokens.name();
        String head = channel.stripLeading().toLowerCase(Locale.ROOT);
        if (!head.startsWith("select") && !head.startsWith("with")) {
            return of(Kind.LISTEN, channel, null, "LISTEN");
        }
        PgStatement query = new StatementParser(channel, analysis).parse().statement();
        if (query.kind() != Kind.QUERY || !query.parameters().isEmpty()) {
            throw new PgException("0A000", "only queries of the node's tables without parameters can be listened to");
        }
        return new PgStatement(Kind.LISTEN, channel, query.sql(), List.of(), query.columns(), "LISTEN");
    }
}
