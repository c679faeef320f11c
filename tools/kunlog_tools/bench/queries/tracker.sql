CREATE TABLE accounts (id bigserial PRIMARY KEY, login text NOT NULL UNIQUE, name text NOT NULL);
CREATE TABLE labels (id serial PRIMARY KEY, name text NOT NULL);
CREATE TABLE issues (
  id bigserial PRIMARY KEY, slug text NOT NULL UNIQUE, assignee_id bigint REFERENCES accounts, title text NOT NULL,
  comment_count int NOT NULL DEFAULT 0);
CREATE TABLE comments (
  id bigserial PRIMARY KEY, issue_id bigint NOT NULL REFERENCES issues ON DELETE CASCADE,
  author_id bigint NOT NULL REFERENCES accounts, body text NOT NULL);
CREATE TABLE issue_labels (issue_id bigint REFERENCES issues ON DELETE CASCADE, label_id int REFERENCES labels, PRIMARY KEY (issue_id, label_id));
CREATE INDEX ON issues (assignee_id);
CREATE INDEX ON comments (issue_id);
INSERT INTO accounts SELECT g, 'login' || g, 'Person ' || g FROM generate_series(1, 1500) g;
INSERT INTO labels SELECT g, 'label ' || g FROM generate_series(1, 20) g;
INSERT INTO issues SELECT g, 'BUG-' || g, 1 + g % 1500, 'Title ' || g, 3 FROM generate_series(1, 5000) g;
INSERT INTO comments SELECT g, 1 + g % 5000, 1 + g * 13 % 1500, repeat(md5(g::text), 5) FROM generate_series(1, 15000) g;
INSERT INTO issue_labels SELECT id, 1 + (id + g) % 20 FROM issues, generate_series(1, 2) g;
SELECT setval('issues_id_seq', 5000), setval('comments_id_seq', 15000);
ANALYZE accounts, labels, issues, comments, issue_labels
