-- The pages of a forum, on tables that were created without a thought of shards. SCALE is 0.1 by default: 200,000 posts.
CREATE TABLE members (id int PRIMARY KEY, login text NOT NULL UNIQUE, town text NOT NULL);
CREATE TABLE posts (id int PRIMARY KEY, member int NOT NULL, topic int NOT NULL, written timestamptz NOT NULL, is_flagged bool);
CREATE TABLE topics (id int PRIMARY KEY, board int NOT NULL, title text NOT NULL, weight numeric(6,2) NOT NULL);
CREATE TABLE votes (id int PRIMARY KEY, post int NOT NULL, member int NOT NULL, points int NOT NULL);
INSERT INTO members SELECT g, 'member' || g, 'town' || g % 60 FROM generate_series(1, (SCALE * 200000)::int) g;
INSERT INTO topics SELECT g, g % 30, 'Topic ' || g, g % 500 / 100.0 FROM generate_series(1, (SCALE * 100000)::int) g;
INSERT INTO posts SELECT g, 1 + g * 6007::bigint % (SCALE * 200000)::int, 1 + g * 9973::bigint % (SCALE * 100000)::int,
  timestamptz '2026-01-01 00:00+00' + g * interval '10 seconds', g % 250 = 0 FROM generate_series(1, (SCALE * 2000000)::int) g;
INSERT INTO votes SELECT g, (g + 1) / 2, 1 + g * 7001::bigint % (SCALE * 200000)::int, g % 7 - 2
FROM generate_series(1, (SCALE * 4000000)::int) g;

-- loaded
CREATE INDEX ON posts (member);
CREATE INDEX ON posts (topic, written);
CREATE INDEX ON posts (written);
CREATE INDEX ON votes (post);

-- query post with its author
SELECT p.id, m.login FROM posts p JOIN members m ON m.id = p.member WHERE p.id = 1234;
-- query posts of a member
SELECT p.id, t.title FROM members m JOIN posts p ON p.member = m.id JOIN topics t ON t.id = p.topic WHERE m.login = 'member55'
ORDER BY p.id;
-- query newest posts
SELECT p.id, m.login FROM posts p JOIN members m ON m.id = p.member ORDER BY p.written DESC LIMIT 25;
-- query topics with their counts
SELECT t.id, (SELECT count(*) FROM posts p WHERE p.topic = t.id) FROM topics t ORDER BY t.id LIMIT 20 OFFSET 40;
-- query topics with their last post
SELECT t.id, l.id FROM topics t, LATERAL (SELECT id FROM posts WHERE topic = t.id ORDER BY written DESC LIMIT 1) l
WHERE t.id BETWEEN 10 AND 30 ORDER BY 1;
-- query points of a member
SELECT sum(v.points * t.weight) FROM posts p JOIN votes v ON v.post = p.id JOIN topics t ON t.id = p.topic WHERE p.member = 55;
-- query posts of a town
SELECT count(*) FROM posts p JOIN members m ON m.id = p.member WHERE m.town = 'town9';
-- query members without flags
SELECT count(*) FROM members m WHERE NOT EXISTS (SELECT 1 FROM posts p WHERE p.member = m.id AND p.is_flagged);
-- query points by town
SELECT m.town, sum(v.points) FROM votes v JOIN members m ON m.id = v.member GROUP BY 1 ORDER BY 1;
