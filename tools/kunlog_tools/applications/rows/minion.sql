-- Jobs of a little over 30 days. Of the newest twentieth, most still wait. Queues, tasks and notes follow Zipf's law.
SELECT setseed(0.5);
INSERT INTO minion_workers (host, pid) SELECT 'host' || n % 4, 1000 + n FROM generate_series(1, 20) n;
INSERT INTO minion_locks (name, expires) SELECT 'lock' || n, now() + interval '1 year' FROM generate_series(1, 50) n;

INSERT INTO minion_jobs (args, attempts, created, delayed, started, finished, expires, notes, parents, priority, queue, result, state,
  task, worker)
SELECT jsonb_build_array(n), 3, created,
  CASE WHEN state = 'inactive' AND random() < 0.1 THEN now() + interval '1 year' ELSE created END,
  CASE WHEN state <> 'inactive' THEN created + interval '1 s' END,
  CASE WHEN state IN ('finished', 'failed') THEN created + interval '3 s' END,
  CASE WHEN random() < 0.01 THEN created + interval '1 year' END,
  CASE WHEN random() < 0.1 THEN jsonb_build_object('tag' || floor(100 ^ random()), n) ELSE '{}' END,
  CASE WHEN random() < 0.02 AND n > 2 THEN ARRAY[n - 1, n - 2] ELSE '{}' END,
  floor(10 * random() ^ 8),
  CASE WHEN random() < 0.8 THEN 'default' ELSE 'queue' || floor(8 ^ random()) END,
  CASE state WHEN 'finished' THEN '"done"'::jsonb WHEN 'failed' THEN '"error"' END,
  state, 'task' || floor(41 ^ random()), CASE WHEN state <> 'inactive' THEN 1 + n % 20 END
FROM (
  SELECT n, now() - interval '1 minute' - interval '724 hours' * (1 - n::float / :rows) AS created,
    CASE WHEN n > :rows - 40 THEN 'active' WHEN n > :rows * 0.95 AND random() < 0.8 THEN 'inactive'
      WHEN random() < 0.02 THEN 'failed' ELSE 'finished' END::minion_state AS state
  FROM generate_series(1, :rows) n) job;
