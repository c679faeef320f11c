"""The access audit in both protocols, and its verification: access_audit.py KUNLOG DATA PORT"""

import contextlib
import hashlib
import json
import pathlib
import sys

import psycopg
import pymysql
from operating import connect, eventually, kill, run

kunlog, data, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
folder = pathlib.Path(data, "compute-1/audit")
db = connect(port)
seen: set[str] = set()


def new(*members):
    """These members of the lines that were not asked for before."""
    lines = [json.loads(line) for file in folder.glob("*.jsonl") for line in file.read_bytes().splitlines()]
    found = sorted((line for line in lines if line["hash"] not in seen), key=lambda line: line["time"])
    seen.update(line["hash"] for line in found)
    return [tuple(line.get(member) for member in members) for line in found]


def expect(members, *lines):
    found = new(*members.split())
    assert found == list(lines), found


def mysql(user="ann", password="secret"):
    session = pymysql.connect(host="127.0.0.1", port=port + 3, user=user, password=password, database="public", autocommit=True)
    return session.cursor()


def fails(action, *arguments):
    try:
        action(*arguments)
    except (psycopg.Error, pymysql.Error):
        return
    raise AssertionError(arguments)


def chosen_tables():
    """A session that is open already is audited from its next statement on."""
    ann.execute("select * from pay")
    assert not folder.exists()
    db.execute("grant select (amount), insert, delete on pay to auditor")
    db.execute("alter system set pgaudit.role = auditor")
    for sql in "select id from pay", "select * from person", "update pay set id = 2 where id = 9":
        ann.execute(sql)
    expect("statement")
    for _ in range(7):
        ann.execute("select amount from pay where id = %s", [1])
    expect("user class read parameters", *[("ann", "read", ["public.pay"], None)] * 7)
    ann.execute("select * from amounts")
    expect("read", (["public.pay", "public.amounts"],))
    for sql in "copy pay to stdout", "copy (select amount from pay) to stdout":
        with ann.cursor().copy(sql) as rows:
            list(rows)
    for sql in "explain analyze table pay", "create temp table stolen as table pay", "declare c cursor with hold for table pay":
        ann.execute(sql)
    expect("read", *[(["public.pay"],)] * 5)
    ann.execute("prepare p as table pay; execute p")
    expect("statement read", ("execute p", ["public.pay"]))
    ann.execute("insert into person select generate_series(2, 50)")
    expect("written substatement role", (["public.pay"], "insert into pay values (new.id, 0)", "abc"))
    ann.execute("delete from person where id = 2")
    expect("statement written", ("delete from person where id = 2", ["public.pay"]))
    ann.cursor().executemany("insert into pay values (%s, 1)", [[3]] * 20)
    expect("command", *[("INSERT",)] * 20)
    my = mysql()
    for sql in "select amount from pay where id = 3", "select amount from pay where id = 4", "select id from pay":
        my.execute(sql)
    expect("statement substatement", ("select amount from pay where id = 3", None), ("select amount from pay where id = 4", None))
    my.execute("execute immediate 'delete from pay where id = 5'")
    expect("class written", ("write", ["public.pay"]))
    for truncate in db.execute, mysql("abc", "abc").execute:
        truncate("truncate pay")
    expect("command written", *[("TRUNCATE", ["public.pay"])] * 2)
    ann.execute("truncate person cascade")
    expect("written", (["public.person", "public.pay"],))
    db.execute("""
        create table tree (id int) partition by list (id); create table leaf partition of tree default;
        create table base (id int); create table heir () inherits (base); grant select on tree, heir to auditor""")
    db.execute("table leaf; table base")
    expect("read", (["public.leaf"],), (["public.base"],))
    ann.execute("do $$begin " + "".join(f"delete from pay where id = {n}; " for n in range(50)) + "end$$")
    assert [len(text) > 250 for (text,) in new("statement")] == [True] + [False] * 49


def refusals():
    for sql in "set pgaudit.role = ''", "alter role ann set pgaudit.role = ''", "table secret", "table secret":
        fails(ann.execute, sql)
        expect("event statement", ("refusal", sql))
    for sql in "select * from secret", "drop table secret":
        fails(mysql().execute, sql)
        expect("event statement", ("refusal", sql))
    ann.execute("do 'begin perform from secret; exception when others then null; end'")
    fails(ann.execute, "do 'begin perform from secret; end'")
    expect("error", *[("permission denied for table secret",)] * 2)
    db.execute("alter system reset pgaudit.role")
    fails(ann.execute, "table secret")
    expect("event")


def chosen_roles():
    fails(db.execute, "alter role ann set pgaudit.log = 'reed'")
    db.execute("alter role ann set pgaudit.log = 'all, -misc'; alter role ann set pgaudit.log_parameter = on")
    db.execute("table pay")
    ann.execute("begin; reset all; commit")
    ann.execute('select %s::int, %s::text', [7, 'a "b"\n'])
    expect("user parameters", ("ann", ["7", 'a "b"\n']))
    ann.execute("do $$begin execute 'create temp table ' || 'made (a int)'; end$$")
    expect("class substatement", ("function", None), ("ddl", "create temp table made (a int)"))
    ann.execute("alter role ann password 'secret'")
    mysql().execute("/* app */ set password = password('secret')")
    lines = new("class", "statement", "substatement")
    assert [line[0] for line in lines if line[0] != "read"] == ["role", "role"] and "secret" not in str(lines), lines
    db.execute("alter role ann reset all")


def logins():
    db.execute("alter system set log_connections = on")
    connect(port, "ann", "secret")
    mysql()
    expect("event user", *[("login", "ann")] * 2)
    for _ in range(40):
        fails(connect, port, "ann", "wrong")
        fails(mysql, 'a"\n', "wrong")
    lines = new("event", "user")
    assert lines.count(("failed login", 'a"\n')) == 40 <= lines.count(("failed login", "ann")), lines


def verify(says, *options, status=1):
    return run(kunlog, "log", "verify", *(options or ["--data", data]), status=status, says=says)


def linked(name, lines):
    """As docs/reference/history-format.md says."""
    previous, text = name.encode(), b""
    for line in lines:
        members = line[:line.rindex(b',"hash":"')]
        previous = hashlib.sha256(previous + members).hexdigest().encode()
        text += members + b',"hash":"' + previous + b'"}\n'
    return text


def forgeries():
    connect(port)
    kill(kunlog, data, "compute-1")
    eventually("the next process anchors the files", lambda: not any(file.stat().st_mode & 0o200 for file in folder.iterdir()))
    run(kunlog, "quickstart", "stop", "--data", data)
    verify("the access audit is not checked", status=0)
    run(kunlog, "quickstart", "--data", data, "--detach")
    verify("; 0 have no anchor", status=0)
    run(kunlog, "log", "export", f"{data}/export", "--data", data)
    offline = ["--data", f"{data}/export", "--audit", folder]
    verify("; 0 have no anchor", *offline, status=0)
    file = max(folder.iterdir(), key=lambda path: path.stat().st_size)
    file.chmod(0o600)
    whole = file.read_bytes()
    lines = whole.splitlines(keepends=True)
    assert linked(file.name, lines) == whole
    for forged, says in [
        (whole.replace(b"ann", b"bob", 1), "was changed"), (linked(file.name, lines[1:] + lines[:1]), "were rewritten"),
        (b"".join(lines[:-1]), "cut off"), (linked(file.name, lines + lines[:1]), "was added"),
    ]:
        file.write_bytes(forged)
        verify(says, "--data", data, "--audit-since", "1s")
        verify(says, *offline)
    file.unlink()
    verify("is missing")
    verify("", "--data", data, "--audit-since", "1s", status=0)
    file.write_bytes(whole)


def lost_lines():
    moved = folder.rename(f"{data}/moved")
    folder.write_text("no folder")
    connect(port).execute("select 1")
    assert "the audit lacks this line" in pathlib.Path(data, "log/compute-1.log").read_text()
    folder.unlink()
    moved.rename(folder)
    eventually("the loss is anchored", lambda: "lost=1" in run(kunlog, "log", "show", "--kind", "notes", "--data", data))
    verify("could not write 1 lines")


db.execute("""
    create extension pgaudit; create role auditor; create user ann password 'secret';
    create table person (id int primary key); create table secret (id int);
    create table pay (id int references person on delete cascade, amount int); create view amounts as select amount from pay;
    insert into person values (1); insert into pay values (1, 100); grant all on person, pay, amounts to ann;
    create function hire() returns trigger security definer language plpgsql
        as 'begin insert into pay values (new.id, 0); return null; end';
    create trigger hire after insert on person for each row execute function hire()""")
with contextlib.closing(connect(port, "ann", "secret")) as ann:
    chosen_tables()
    refusals()
    chosen_roles()
    logins()
db.close()
forgeries()
lost_lines()
