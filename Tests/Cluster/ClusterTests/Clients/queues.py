"""Two job queues from PyPI that live on PL/pgSQL, triggers and NOTIFY: queues.py KUNLOG DATA PORT"""

import asyncio
import sys

import asyncpg  # type: ignore[import-untyped]
import pgqueuer
import procrastinate
from operating import connect

port, JOBS = int(sys.argv[3]), 20


def address(node):
    return f"postgresql://abc:abc@127.0.0.1:{port + node}/postgres"


async def until(condition, workers):
    async with asyncio.timeout(120):
        while not condition():
            for worker in filter(asyncio.Task.done, workers):
                worker.result()
            await asyncio.sleep(0.05)


async def with_procrastinate():
    apps, done = [procrastinate.App(connector=procrastinate.PsycopgConnector(conninfo=address(node))) for node in range(3)], []

    async def work(number):
        done.append(number)
        assert number != 3 or done.count(3) > 1, "the first try fails"

    tasks = [app.task(name="work", retry=2)(work) for app in apps]
    for app in apps:
        await app.open_async()
    await apps[0].schema_manager.apply_schema_async()
    workers = [asyncio.create_task(app.run_worker_async(install_signal_handlers=False, concurrency=2)) for app in apps[1:]]
    for number in range(JOBS):
        await tasks[0].configure(lock=f"lock {number % 7}").defer_async(number=number)
    db = connect(port)
    await until(
        lambda: db.execute("select count(*) from procrastinate_events where type = 'succeeded'").fetchone() == (JOBS,), workers
    )
    assert sorted(done) == sorted([*range(JOBS), 3]), done
    for worker in workers:
        worker.cancel()
    await asyncio.wait(workers)
    for app in apps:
        await app.close_async()


async def with_pgqueuer():
    queries, done = pgqueuer.Queries(pgqueuer.AsyncpgDriver(await asyncpg.connect(address(0)))), []
    await queries.install()
    queue = pgqueuer.PgQueuer(pgqueuer.AsyncpgDriver(await asyncpg.connect(address(1))))

    @queue.entrypoint("work")
    async def work(job):
        done.append(job.payload[0])

    worker = asyncio.create_task(queue.run())
    await queries.enqueue(["work"] * JOBS, [bytes([number]) for number in range(JOBS)], [0] * JOBS)
    db = connect(port)
    await until(lambda: db.execute("select count(*) from pgqueuer").fetchone() == (0,), [worker])
    queue.shutdown.set()
    await worker
    assert sorted(done) == list(range(JOBS)), done


def notifications():
    sender, listener = connect(port), connect(port + 1)
    listener.execute("listen news")
    sender.execute("begin; notify news, 'never'; rollback")
    sender.execute("begin; notify news, 'a'; savepoint s; notify news, 'undone'; rollback to s")
    sender.execute("notify other; notify news, 'a'; commit")
    connect(port + 2).execute("select pg_notify('news', 'b')")
    assert [note.payload for note in listener.notifies(timeout=20, stop_after=2)] == ["a", "b"]


notifications()
asyncio.run(with_procrastinate())
asyncio.run(with_pgqueuer())
