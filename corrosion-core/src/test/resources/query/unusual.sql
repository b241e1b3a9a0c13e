-- Queries of a chat that ChatSelects never or rarely generates, one in each line, with its parameters.
SELECT count(*), (SELECT count(*) FROM messages z WHERE z.room IS c.x) FROM (SELECT :ROOM0 x FROM users WHERE status = 9 LIMIT 1) c
SELECT count(*), (SELECT count(*) FROM messages z WHERE c.x IS NULL) FROM (SELECT :ROOM0 x) c, users u WHERE u.status = 9
SELECT id FROM messages WHERE usr IN (SELECT :USER0 UNION SELECT usr FROM members WHERE room = :ROOM0)
SELECT id FROM messages WHERE room IN (SELECT parent FROM rooms WHERE owner = :USER0 UNION SELECT :ROOM0)
SELECT id FROM messages WHERE room IN (SELECT :ROOM0 EXCEPT SELECT parent FROM rooms WHERE owner = :USER0)
SELECT id FROM (SELECT :ROOM0 x UNION ALL SELECT parent FROM rooms WHERE owner = :USER0 ORDER BY 1 LIMIT 2) c JOIN messages m ON c.x = m.room
SELECT id FROM (SELECT :ROOM0 x) c JOIN messages m ON c.x = m.room
SELECT id FROM (SELECT :ROOM0 room) c JOIN messages m USING (room)
WITH c AS (SELECT room FROM members WHERE usr = :USER0) SELECT id FROM messages WHERE room IN c
SELECT id FROM messages WHERE room IN ((SELECT room FROM members WHERE usr = :USER0))
SELECT * FROM (SELECT room, usr, row_number() OVER (PARTITION BY room ORDER BY id) n FROM messages) WHERE room = :ROOM0 AND usr = :USER0
SELECT * FROM (SELECT room, usr, count(*) OVER w n FROM messages WINDOW w AS (PARTITION BY usr)) WHERE room = :ROOM0
SELECT * FROM (SELECT room, usr, max(id) FROM messages GROUP BY room) WHERE room = :ROOM0 AND usr = :USER0
SELECT * FROM (SELECT room, max(id) FROM messages) WHERE room = :ROOM0
SELECT * FROM (SELECT room, (SELECT max(m.id)) FROM messages m) WHERE room = :ROOM0
SELECT * FROM (SELECT room, (SELECT max(m.id) FROM users WHERE usr = :USER0) FROM messages m) WHERE room = :ROOM0
SELECT * FROM (SELECT room, (SELECT x FROM (SELECT max(m.id) x)) FROM messages m) WHERE room = :ROOM0
SELECT id FROM messages m WHERE EXISTS (SELECT count(*) FROM users WHERE m.room = :ROOM0)
SELECT id, (SELECT count(*) FROM users u WHERE u.room = m.room) s FROM messages m WHERE s > 0 AND usr = :USER0
SELECT m.id, r.room, (SELECT count(*) FROM users u WHERE u.room = m.room) s FROM messages m RIGHT JOIN rooms r ON s > 0 AND m.kind = r.kind WHERE r.room = :ROOM0
SELECT m.id, r.room, (SELECT count(*) FROM users u WHERE u.room = r.parent) s FROM messages m LEFT JOIN rooms r ON s = 0 AND m.room = r.room WHERE m.usr = :USER0
SELECT id FROM messages WHERE (room, usr) = (SELECT room, usr FROM users WHERE usr = :USER0)
SELECT id FROM messages WHERE room = (SELECT max(room) FROM users WHERE status = :NUMBER0)
SELECT id FROM messages WHERE room IN (SELECT max(room) FROM users WHERE status = :NUMBER0 UNION SELECT parent FROM rooms WHERE room = :ROOM0)
SELECT * FROM (SELECT max(room) x FROM users UNION SELECT parent FROM rooms) WHERE x = :ROOM0
SELECT * FROM (SELECT room x FROM users UNION SELECT parent FROM rooms EXCEPT SELECT room FROM messages WHERE kind = 1) WHERE x IS :ROOM0
SELECT id FROM messages WHERE (room, usr) IN (SELECT :ROOM0, :USER0)
SELECT id FROM messages WHERE (usr, room) IN (SELECT owner, parent FROM rooms WHERE kind = :NUMBER0)
SELECT id FROM messages m, rooms r WHERE r.parent = m.room AND m.room = :ROOM0 AND r.parent = :ROOM1
WITH c(a,b,d,e) AS (SELECT * FROM (SELECT kind, kind FROM rooms) NATURAL JOIN (SELECT kind, kind, room, usr FROM messages)) SELECT * FROM c WHERE e = :USER0
SELECT * FROM (SELECT room AS "true", usr AS column1 FROM messages) WHERE column1 = :ROOM0
SELECT m.id FROM messages m WHERE EXISTS (SELECT 1 FROM json_each(json_array(1,2)) WHERE id = :NUMBER0)
SELECT count(*), (SELECT count(*) FROM users u WHERE u.room = m.room), max(id) FROM messages m WHERE usr = :USER0
SELECT m.id FROM messages m LEFT JOIN members b ON b.room = m.room AND b.usr = :USER0 LEFT JOIN users u ON u.usr = b.usr WHERE u.usr IS NULL AND m.kind = :NUMBER0
SELECT id, kind AS "true" FROM messages WHERE room = :ROOM0 OR reply = true
WITH c("true", n) AS (SELECT kind, reply FROM messages) SELECT * FROM c WHERE n = true OR n = :NUMBER0
SELECT id FROM messages WHERE usr = :USER0 AND kind IS TRUE
SELECT id FROM messages WHERE usr = :USER0 OR NOT room
SELECT m.id FROM messages m LEFT JOIN rooms r ON r.room = m.room AND r.kind IN () WHERE m.usr = :USER0
SELECT id FROM messages WHERE (room, usr) IN ((:ROOM0, :USER0), (:ROOM1 COLLATE NOCASE, CAST(:USER1 AS INTEGER)))
SELECT id FROM messages WHERE (room, usr) IN (VALUES (:ROOM0, :USER0), (1, 'A'))
SELECT id FROM messages WHERE room IN (VALUES (:ROOM0) UNION SELECT parent FROM rooms)
