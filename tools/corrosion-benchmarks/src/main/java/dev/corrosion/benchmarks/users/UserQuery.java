package dev.corrosion.benchmarks.users;

import dev.corrosion.Statement;
import java.util.Locale;

/** What a page of the {@link Chat} shows to the user {@code ?1}. The greatest value of {@code at} is that of the newest message. */
enum UserQuery {
    PLAIN("SELECT id, at, text FROM messages WHERE room = ?1 ORDER BY at"),
    AUTHORS("SELECT m.id, m.at, m.text, u.name FROM messages m JOIN users u ON u.id = m.author"
            + " WHERE m.room = ?1 ORDER BY m.at"),
    LATEST("SELECT id, at, text FROM messages WHERE room = ?1 ORDER BY at DESC LIMIT 20"),
    BADGE("SELECT count(*) AS unread, max(at) AS at FROM messages WHERE room = ?1 AND seen = 0"),
    INBOX("SELECT m.id, m.at, m.text FROM members b JOIN messages m ON m.room = b.room"
            + " WHERE b.user = ?1 ORDER BY m.at"),
    EITHER("SELECT id, at, text FROM messages WHERE room = ?1 OR author = ?1 ORDER BY at"),
    ALLOWED("SELECT id, at, text FROM messages WHERE room IN (SELECT room FROM members WHERE user = ?1)"
            + " ORDER BY at DESC LIMIT 20"),
    ROOMS("SELECT r.id, r.name, (SELECT max(at) FROM messages m WHERE m.room = r.id) AS at"
            + " FROM rooms r JOIN members b ON b.room = r.id WHERE b.user = ?1 ORDER BY r.id"),
    VIEW("SELECT id, at, text FROM unseen WHERE room = ?1 ORDER BY at");

    private final String sql;

    UserQuery(String sql) {
        this.sql = sql;
    }

    Statement of(int user) {
        return Statement.of(sql, user);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
