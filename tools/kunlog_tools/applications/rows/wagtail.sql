-- Ten years of articles in 100 sections, of which the first has 40 %. Owners, words, revisions and links follow Zipf's law.
SELECT setseed(0.5);
-- Foreign keys are checked when the dump is loaded.
SET session_replication_role = replica;
SELECT id AS page_type FROM django_content_type WHERE (app_label, model) = ('wagtailcore', 'page') \gset
SELECT id AS section_type FROM django_content_type WHERE (app_label, model) = ('home', 'section') \gset
SELECT id AS article_type FROM django_content_type WHERE (app_label, model) = ('home', 'article') \gset
SELECT id AS task_type FROM django_content_type WHERE (app_label, model) = ('wagtailcore', 'taskstate') \gset

-- One level of a page's path: four digits in base 36.
CREATE FUNCTION pg_temp.level(n int) RETURNS text LANGUAGE sql RETURN (
  SELECT string_agg(substr('0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ', 1 + n / weight % 36, 1), '' ORDER BY weight DESC)
  FROM unnest('{46656, 1296, 36, 1}'::int[]) weight);
CREATE FUNCTION pg_temp.word() RETURNS text LANGUAGE sql RETURN 'word' || floor(5000 ^ random())::text;

INSERT INTO auth_user (password, is_superuser, username, first_name, last_name, email, is_staff, is_active, date_joined)
SELECT '!', false, 'user' || n, '', '', '', false, true, now() FROM generate_series(3, 50) n;
-- The editor's group may change only section 50.
INSERT INTO auth_user_groups (user_id, group_id) SELECT 2, id FROM auth_group WHERE name = 'Editors';
UPDATE wagtailcore_grouppagepermission SET page_id = 150 WHERE group_id = (SELECT id FROM auth_group WHERE name = 'Editors');

CREATE TEMPORARY TABLE item AS
SELECT 1000 + n AS id, floor(100 * random() ^ 5)::int AS section, floor(51 ^ random())::int AS owner,
  concat_ws(' ', pg_temp.word(), pg_temp.word(), CASE WHEN random() < 0.3 THEN pg_temp.word() END, n) AS title,
  concat_ws(' ', pg_temp.word(), pg_temp.word(), pg_temp.word()) AS body, random() < 0.95 OR n = 1 AS live, n % 2000 = 7 AS locked,
  now() - interval '1 day' - interval '3650 days' * (1 - n::float / :rows) AS created,
  greatest(1, 500 / n, CASE WHEN random() < 0.05 THEN floor(10 ^ random()) END)::int AS revisions
FROM generate_series(1, :rows) n;

CREATE TEMPORARY TABLE edit AS
SELECT row_number() OVER (ORDER BY created + interval '1 hour' * n, id) AS revision, n, created + interval '1 hour' * n AS edited, item.*
FROM item, generate_series(1, revisions) n;

INSERT INTO wagtailcore_page (id, path, depth, numchild, title, draft_title, slug, url_path, live, has_unpublished_changes,
  show_in_menus, seo_title, search_description, expired, locked, content_type_id, locale_id, translation_key)
SELECT 100 + section, '00010001' || pg_temp.level(section + 1), 3, count(*), 'Section ' || section, 'Section ' || section,
  'section-' || section, '/home/section-' || section || '/', true, false, section < 8, '', '', false, false, :section_type, 1,
  md5('section' || section)::uuid
FROM item GROUP BY section;
-- Ties would let each system put other sections on the explorer's first page.
UPDATE wagtailcore_page SET latest_revision_created_at = '2016-01-01'::timestamptz + interval '1 hour' * id WHERE depth = 3;
INSERT INTO home_section SELECT id FROM wagtailcore_page WHERE depth = 3;
UPDATE wagtailcore_page SET numchild = (SELECT count(*) FROM home_section) WHERE depth = 2;

INSERT INTO wagtailcore_page (id, path, depth, numchild, title, draft_title, slug, url_path, live, has_unpublished_changes,
  show_in_menus, seo_title, search_description, expired, locked, locked_at, locked_by_id, content_type_id, locale_id, translation_key,
  owner_id, first_published_at, last_published_at, latest_revision_created_at, latest_revision_id, live_revision_id)
SELECT id, '00010001' || pg_temp.level(section + 1) || pg_temp.level((row_number() OVER (PARTITION BY section ORDER BY id))::int), 4, 0,
  title, title, 'article-' || id, '/home/section-' || section || '/article-' || id || '/', live, NOT live, false, '', '', false,
  locked, CASE WHEN locked THEN edited END, CASE WHEN locked THEN owner END, :article_type, 1, md5(id::text)::uuid, owner,
  CASE WHEN live THEN created END, CASE WHEN live THEN edited END, edited, revision, CASE WHEN live THEN revision END
FROM edit WHERE n = revisions ORDER BY id;
INSERT INTO home_article (page_ptr_id, body) SELECT id, body FROM item;

INSERT INTO wagtailcore_revision (id, created_at, content, object_id, object_str, user_id, content_type_id, base_content_type_id)
SELECT revision, edited, jsonb_build_object('pk', id, 'title', title, 'slug', 'article-' || id, 'body', body), id, title, owner,
  :article_type, :page_type
FROM edit;

INSERT INTO wagtailcore_pagelogentry (label, action, data, timestamp, content_changed, deleted, content_type_id, page_id, revision_id,
  user_id, uuid)
SELECT title, CASE WHEN n < revisions THEN 'wagtail.edit' WHEN live THEN 'wagtail.publish' ELSE 'wagtail.create' END, '{}', edited,
  true, false, :article_type, id, revision, owner, md5('log' || revision)::uuid
FROM edit;

-- Every twentieth article was reviewed, and the newest 20 of those are still in review.
CREATE TEMPORARY TABLE review AS
SELECT id, revision, edited, owner, CASE WHEN id > 1000 + :rows - 400 THEN 'in_progress' ELSE 'approved' END AS status
FROM edit WHERE n = revisions AND id % 20 = 0;
INSERT INTO wagtailcore_workflowstate (id, status, created_at, current_task_state_id, object_id, requested_by_id, workflow_id,
  content_type_id, base_content_type_id)
SELECT id, status, edited, id, id, owner, 1, :article_type, :page_type FROM review;
INSERT INTO wagtailcore_taskstate (id, status, started_at, finished_at, finished_by_id, comment, content_type_id, revision_id, task_id,
  workflow_state_id)
SELECT id, status, edited, CASE WHEN status = 'approved' THEN edited END, CASE WHEN status = 'approved' THEN 1 END, '', :task_type,
  revision, 1, id
FROM review;
UPDATE wagtailcore_page SET has_unpublished_changes = true WHERE id IN (SELECT id FROM review WHERE status = 'in_progress');

INSERT INTO wagtailsearch_indexentry (object_id, content_type_id, title_norm, title, autocomplete, body, title_text, body_text)
SELECT id, :article_type, 3.3 / length(words), words, words, to_tsvector('simple', body), title, body
FROM item, setweight(to_tsvector('simple', title), 'B') words;

INSERT INTO wagtailcore_referenceindex (object_id, to_object_id, model_path, content_path, content_path_hash, base_content_type_id,
  content_type_id, to_content_type_id)
SELECT id, 1000 + floor(:rows ^ random()), 'body', 'body', md5('body')::uuid, :page_type, :article_type, :page_type
FROM item WHERE id % 10 = 0;

INSERT INTO wagtailredirects_redirect (old_path, is_permanent, redirect_link, redirect_page_id, redirect_page_route_path,
  automatically_created, created_at)
SELECT '/old/' || id - 1000, true, '', id, '', false, created FROM item WHERE id % 10 = 7;

SELECT setval(pg_get_serial_sequence('wagtailcore_' || name, 'id'), 2 * :rows + 10000)
FROM unnest('{page, revision, workflowstate, taskstate}'::text[]) name;
