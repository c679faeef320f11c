"""Histories with each kind of fault are found, right ones pass."""

from __future__ import annotations

import unittest
from random import Random
from typing import Any

from . import counters, dumps
from .check import check
from .clocks import offsets
from .definitions import Catalog, Kind
from .graph import SEARCHES, Graph, shortest_circle
from .history import (
    LOST,
    Action,
    Answer,
    Append,
    Change,
    Form,
    History,
    Level,
    Look,
    Outcome,
    RollBackTo,
    Row,
    Savepoint,
    Step,
    Style,
    Transaction,
    Value,
)
from .reporter import Survivor, Tally
from .session import outcome_of

# Registers of sessions 1 and 2, a register that all change with its list, and another list on the other shard.
ONE, TWO, OTHER = Row("register_1", 1), Row("register_1", 2), Row("register_1", 3)
SHARED, LIST, FAR = Row("register_1", 9), Row("list_1", 9), Row("list_2", 9)


def found(**values: Value) -> Answer:
    rows = {"one": ONE, "two": TWO, "other": OTHER, "shared": SHARED, "list": LIST, "far": FAR}
    return Answer(sum(value is not None for value in values.values()), {rows[name]: value for name, value in values.items()})


class Story:
    """Transactions that follow each other; `at` puts one elsewhere: (begin, end)."""

    def __init__(self) -> None:
        self.time = 0.0
        self.expects_serializable = False
        self.transactions: list[Transaction] = []

    def run(self, name: str, *steps: tuple[Action, Answer | str], at: tuple[float, float] | None = None, **options: Any) -> None:
        began, ended = at or (self.time + 1, self.time + 2)
        self.time = max(self.time, ended)
        style = options.pop("style", Style.BLOCK)
        transaction = Transaction(name, int(name.split(".")[0]), style=style, asked=began, told=ended, **options)
        for action, answer in steps:
            step = Step(action, began, ended)
            if isinstance(answer, str):
                step.error = answer
            else:
                step.answer = answer
            transaction.steps.append(step)
        self.transactions.append(transaction)

    def faults(self, **final: Value) -> list[str]:
        values: dict[str, Value] = {"one": None, "two": None, "other": None, "shared": "a", "list": "", "far": ""}
        answer = found(**(values | final))
        end = Transaction("end", 0, asked=self.time + 1, told=self.time + 2)
        end.steps.append(Step(Look(tuple(answer.values or ())), end.asked, end.told, answer))
        history = History(self.transactions, end, {SHARED: "a", LIST: "", FAR: ""}, {SHARED: LIST})
        return [fault.text for fault in check(history, self.expects_serializable)]


def put(row: Row, value: str) -> tuple[Action, Answer]:
    return Change((row,), Form.PUT, value), Answer(1)


def append(row: Row, element: str) -> tuple[Action, Answer]:
    return Append(row, element), Answer(1)


class OwnRowsTests(unittest.TestCase):
    def setUp(self) -> None:
        self.story = Story()

    def test_a_session_that_finds_what_it_wrote_is_right(self) -> None:
        self.story.run("1.1", put(ONE, "a"), (Look((ONE,)), found(one="a")))
        self.story.run("1.2", (Change((ONE,), Form.FLIP, returning=True), found(one="b")))
        steps = [(Change((ONE,), Form.REMOVE), Answer(1)), (Change((ONE,), Form.SET, "a"), Answer(0))]
        self.story.run("1.3", *steps, outcome=Outcome.REFUSED)
        self.story.run("1.4", (Change((ONE,), Form.INSERT, "a"), "23505"), outcome=Outcome.REFUSED)
        self.assertEqual(self.story.faults(one="b"), [])

    def test_an_acknowledged_update_that_is_gone_is_found_by_the_next_reading(self) -> None:
        self.story.run("1.1", put(ONE, "a"))
        self.story.run("1.2", (Change((ONE,), Form.SET, "b"), Answer(1)))
        self.story.run("1.3", (Look((ONE,)), found(one="a")))
        self.assertEqual(self.story.faults(one="a"), ["1.3 reads 'a' in register_1[1], where it must find 'b'"])

    def test_an_acknowledged_update_that_is_gone_is_found_at_the_end(self) -> None:
        self.story.run("1.1", put(ONE, "a"))
        self.story.run("1.2", (Change((ONE,), Form.SET, "b"), Answer(1)))
        self.assertEqual(self.story.faults(one="a"), ["end reads 'a' in register_1[1], where it must find 'b'"])

    def test_a_statement_that_misses_a_row_is_found(self) -> None:
        self.story.run("1.1", put(ONE, "a"))
        self.story.run("1.2", (Change((ONE,), Form.REMOVE), Answer(0)))
        self.assertEqual(
            self.story.faults(one="a"), ["1.2: 'delete' meets 0 rows, not 1: register_1[1] holds 'a'"])

    def test_a_statement_that_works_on_an_old_row_is_found_by_what_it_returns(self) -> None:
        self.story.run("1.1", put(ONE, "a"))
        self.story.run("1.2", (Change((ONE,), Form.FLIP, returning=True), found(one="a")))
        self.assertEqual(
            self.story.faults(one="a"),
            ["1.2: 'update to the other value' returns register_1[1]: 'a', but register_1[1] holds 'a'"])

    def test_a_savepoint_gives_back_what_was_there(self) -> None:
        steps = [put(ONE, "a"), (Savepoint("s"), Answer()), put(ONE, "b"), (RollBackTo("s"), Answer())]
        self.story.run("1.1", *steps, (Look((ONE,)), found(one="a")))
        self.assertEqual(self.story.faults(one="a"), [])
        self.assertEqual(self.story.faults(one="b"), ["end reads 'b' in register_1[1], where it must find 'a'"])

    def test_a_duplicate_key_where_no_row_is_is_found(self) -> None:
        self.story.run("1.1", (Change((ONE,), Form.INSERT), "23505"), outcome=Outcome.REFUSED)
        self.assertEqual(self.story.faults(), ["1.1 is told of a duplicate key, but register_1[1] holds no row"])

    def test_rows_of_one_transaction_are_read_together_or_not_at_all(self) -> None:
        self.story.run("1.1", put(ONE, "a"), put(OTHER, "a"))
        self.story.run("1.2", put(ONE, "b"), put(OTHER, "b"), at=(10, 20))
        self.story.run("2.1", (Look((ONE, OTHER)), found(one="a", other="a")), at=(11, 12))
        self.story.run("2.2", (Look((ONE, OTHER)), found(one="b", other="b")), at=(13, 14))
        self.assertEqual(self.story.faults(one="b", other="b"), [])
        self.story.run("2.3", (Look((ONE, OTHER)), found(one="b", other="a")), at=(15, 16))
        self.assertEqual(
            self.story.faults(one="b", other="b"),
            ["2.3 reads 'b' in register_1[1], 'a' in register_1[3], where it must find 'a', 'a' or 'b', 'b'"])


    def test_an_error_that_no_client_can_expect_is_found(self) -> None:
        self.story.run("1.1", (Look((ONE,)), "40001"), outcome=Outcome.REFUSED)
        self.story.run("1.2", (Look((ONE,)), "XX000"), outcome=Outcome.REFUSED)
        self.assertEqual(self.story.faults(), ["1.2 is told of an error that no client can expect: XX000 "])


class DoubtTests(unittest.TestCase):
    def setUp(self) -> None:
        self.story = Story()
        self.story.run("1.1", put(ONE, "a"))
        self.story.run("1.2", put(ONE, "b"), append(LIST, "x"), outcome=Outcome.UNKNOWN)

    def test_a_commit_in_doubt_has_happened_or_not(self) -> None:
        self.assertEqual(self.story.faults(one="a", list=""), [])
        self.assertEqual(self.story.faults(one="b", list=" x"), [])
        self.story.run("1.3", (Look((ONE,)), found(one="a")), (Look((ONE,)), found(one="b")))
        self.assertEqual(self.story.faults(one="b", list=" x"), [])

    def test_a_commit_in_doubt_has_not_happened_in_half(self) -> None:
        self.assertEqual(
            self.story.faults(one="a", list=" x"),
            ["half of 1.2, whose commit was in doubt, is there: register_1[1] holds 'a', x is there"])

    def test_a_statement_without_an_answer_may_have_run(self) -> None:
        self.story.run("2.1", (Append(FAR, "y"), "lost"), outcome=Outcome.UNKNOWN, style=Style.AUTOCOMMIT)
        self.assertEqual(self.story.faults(one="a", far=" y"), [])
        self.assertEqual(self.story.faults(one="a"), [])


class ListTests(unittest.TestCase):
    def setUp(self) -> None:
        self.story = Story()

    def test_lists_that_hold_what_was_told_are_right(self) -> None:
        self.story.run("1.1", append(LIST, "x"), (Look((LIST,)), found(list=" x")))
        self.story.run("2.1", (Look((LIST, FAR)), found(list=" x", far="")), append(LIST, "y"), level=Level.REPEATABLE_READ)
        self.story.run("1.2", append(FAR, "z"), outcome=Outcome.REFUSED)
        self.assertEqual(self.story.faults(list=" x y"), [])

    def test_a_committed_element_that_is_missing_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"))
        self.assertEqual(
            self.story.faults(), ["1.1 was told to be committed, and list_1[9] does not hold its x"])

    def test_a_refused_element_that_is_there_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), outcome=Outcome.REFUSED)
        self.assertEqual(
            self.story.faults(list=" x"), ["list_1[9] holds x, which 1.1 was told to be rolled back"])

    def test_an_element_that_is_there_twice_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"))
        self.assertEqual(self.story.faults(list=" x x"), ["list_1[9] holds x twice"])

    def test_a_reading_of_what_was_rolled_back_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), outcome=Outcome.REFUSED, at=(1, 9))
        self.story.run("2.1", (Look((LIST,)), found(list=" x")), at=(3, 4))
        self.assertEqual(
            self.story.faults(), ["2.1 reads x in list_1[9], which 1.1 was told to be rolled back"])

    def test_a_transaction_that_does_not_see_its_own_element_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), (Look((LIST,)), found(list="")))
        self.assertEqual(
            self.story.faults(list=" x"), ["1.1 reads [] at the end of list_1[9], where it appended x"])

    def test_a_register_holds_what_the_last_of_the_list_set(self) -> None:
        self.story.run("1.1", (Change((SHARED,), Form.SET, "b"), Answer(1)), append(LIST, "x"))
        self.story.run("2.1", append(LIST, "y"), (Change((SHARED,), Form.SET, "a"), Answer(1)))
        self.assertEqual(self.story.faults(list=" x y", shared="a"), [])
        self.assertEqual(
            self.story.faults(list=" x y", shared="b"),
            ["end reads 'b' in register_1[9]; by the order of list_1[9] it holds 'a'"])


class OrderTests(unittest.TestCase):
    def setUp(self) -> None:
        self.story = Story()

    def test_half_a_transaction_in_one_moment_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), append(FAR, "y"), at=(1, 9))
        self.story.run("2.1", (Look((LIST, FAR)), found(list=" x", far="")), at=(2, 3))
        self.assertEqual(self.story.faults(list=" x", far=" y"), [
            "no order of transactions explains that 2.1 saw what 1.1 appended to list_1[9];"
            " 2.1 did not see what 1.1 appended to list_2[9]"])

    def test_a_reading_that_misses_what_was_told_before_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"))
        self.story.run("2.1", (Look((LIST,)), found(list="")))
        self.assertEqual(self.story.faults(list=" x"), [
            "no order of transactions explains that 2.1 did not see what 1.1 appended to list_1[9];"
            " 1.1 had ended before 2.1 began"])

    def test_an_update_that_repeatable_read_must_refuse_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), at=(3, 4))
        steps = [(Look((LIST,)), found(list="")), append(LIST, "y")]
        self.story.run("2.1", *steps, at=(1, 9))
        self.assertEqual(self.story.faults(list=" x y"), [])
        self.story.transactions[-1].level = Level.REPEATABLE_READ
        self.assertEqual(self.story.faults(list=" x y"), [
            "no order of transactions explains that 1.1 appended to list_1[9] before 2.1, which is REPEATABLE READ and so must have"
            " seen it; 2.1 did not see what 1.1 appended to list_1[9]"])

    def test_a_repeated_reading_that_changes_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), at=(3, 4))
        steps = [(Look((LIST,)), found(list="")), (Look((LIST,)), found(list=" x"))]
        self.story.run("2.1", *steps, at=(1, 9))
        self.assertEqual(self.story.faults(list=" x"), [])
        self.story.transactions[-1].level = Level.REPEATABLE_READ
        self.assertEqual(self.story.faults(list=" x"), ["2.1 reads 0 elements of others in list_1[9], then 1"])

    def test_a_repeatable_read_sees_a_shard_as_it_was_at_its_first_statement(self) -> None:
        self.story.run("1.1", append(LIST, "x"), at=(3, 4))
        self.story.run("2.1", (Look((OTHER,)), found()), (Look((LIST,)), found(list="")), at=(1, 9), level=Level.REPEATABLE_READ)
        self.story.transactions[-1].steps[1].began = 5
        self.assertEqual(self.story.faults(list=" x"), [])
        self.story.transactions[-1].steps[0].began = 5
        self.assertEqual(len(self.story.faults(list=" x")), 1)

    def test_transactions_that_wrote_over_each_other_are_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), append(FAR, "x2"), at=(1, 9))
        self.story.run("2.1", append(FAR, "y2"), append(LIST, "y"), at=(1, 9))
        self.assertEqual(self.story.faults(list=" x y", far=" x2 y2"), [])
        self.assertEqual(self.story.faults(list=" x y", far=" y2 x2"), [
            "no order of transactions explains that 1.1 appended to list_1[9] before 2.1; 2.1 appended to list_2[9] before 1.1"])

    def test_transactions_that_saw_each_other_are_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), (Look((FAR,)), found(far=" y")), at=(1, 9))
        self.story.run("2.1", append(FAR, "y"), (Look((LIST,)), found(list=" x")), at=(1, 9))
        self.assertEqual(len(self.story.faults(list=" x", far=" y")), 1)

    def test_readers_that_saw_two_appends_in_different_orders_are_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), at=(1, 9))
        self.story.run("2.1", append(FAR, "y"), at=(1, 9))
        self.story.run("3.1", (Look((LIST, FAR)), found(list=" x", far="")), at=(2, 8))
        self.assertEqual(self.story.faults(list=" x", far=" y"), [])
        self.story.run("4.1", (Look((LIST, FAR)), found(list="", far=" y")), at=(2, 8))
        self.assertEqual(len(self.story.faults(list=" x", far=" y")), 1)

    def test_a_circle_is_found_behind_many_edges_that_belong_to_none(self) -> None:
        graph = Graph()
        points = [graph.point(None) for _ in range(2 * SEARCHES)]
        for point in points[:-1]:
            graph.connect(point, point + 1, "a reason")
        self.assertEqual(shortest_circle(graph), [])
        graph.connect(points[-1], points[-2], "a reason")
        self.assertEqual([edge.source for edge in shortest_circle(graph)], points[-2:])


class LevelTests(unittest.TestCase):
    SKEW = (
        "no serial order explains that 1.1 did not see what 2.1 appended to list_2[9];"
        " 2.1 did not see what 1.1 appended to list_1[9]")

    def skew(self, one: Level, other: Level, outcome: Outcome = Outcome.COMMITTED) -> Story:
        story = Story()
        story.run("1.1", (Look((FAR,)), found(far="")), append(LIST, "x"), at=(1, 9), level=one)
        story.run("2.1", (Look((LIST,)), found(list="")), append(FAR, "y"), at=(1, 9), level=other, outcome=outcome)
        return story

    def test_write_skew_is_found_only_if_both_are_serializable(self) -> None:
        for one in Level:
            for other in Level:
                expected = [self.SKEW] if one is other is Level.SERIALIZABLE else []
                self.assertEqual(self.skew(one, other).faults(list=" x", far=" y"), expected)

    def test_repeatable_read_can_be_judged_as_serializable(self) -> None:
        story = self.skew(Level.REPEATABLE_READ, Level.REPEATABLE_READ)
        story.expects_serializable = True
        self.assertEqual(story.faults(list=" x", far=" y"), [self.SKEW])

    def test_write_skew_with_a_commit_in_doubt_is_found_if_the_commit_happened(self) -> None:
        story = self.skew(Level.SERIALIZABLE, Level.SERIALIZABLE, Outcome.UNKNOWN)
        self.assertEqual(story.faults(list=" x"), [])
        self.assertEqual(story.faults(list=" x", far=" y"), [self.SKEW])

    def test_a_reader_that_closes_a_circle_is_found_if_it_commits(self) -> None:
        story = Story()
        story.run("1.1", (Look((FAR,)), found(far="")), append(LIST, "x"), at=(1, 9), level=Level.SERIALIZABLE)
        story.run("2.1", append(FAR, "y"), at=(2, 3), level=Level.SERIALIZABLE)
        story.run("3.1", (Look((LIST, FAR)), found(list="", far=" y")), at=(4, 5), level=Level.SERIALIZABLE)
        self.assertEqual(story.faults(list=" x", far=" y"), [
            "no serial order explains that 1.1 did not see what 2.1 appended to list_2[9];"
            " 3.1 saw what 2.1 appended to list_2[9]; 3.1 did not see what 1.1 appended to list_1[9]"])
        story.transactions[-1].outcome = Outcome.REFUSED
        self.assertEqual(story.faults(list=" x", far=" y"), [])

    def test_a_writer_of_another_level_in_between_hides_a_conflict(self) -> None:
        story = self.skew(Level.SERIALIZABLE, Level.SERIALIZABLE)
        story.run("3.1", append(FAR, "z"), at=(1, 9))
        self.assertEqual(story.faults(list=" x", far=" z y"), [])
        self.assertEqual(story.faults(list=" x", far=" y z"), [self.SKEW])

    def test_a_snapshot_with_half_a_transaction_is_found_unless_each_statement_has_its_own(self) -> None:
        for level, count in (Level.READ_COMMITTED, 0), (Level.REPEATABLE_READ, 1), (Level.SERIALIZABLE, 1):
            story = Story()
            story.run("1.1", append(LIST, "x"), append(FAR, "y"), at=(1, 9))
            story.run("2.1", (Look((LIST,)), found(list="")), (Look((FAR,)), found(far=" y")), at=(1, 9), level=level)
            self.assertEqual(len(story.faults(list=" x", far=" y")), count)


class ReportTests(unittest.TestCase):
    SCAN = Look((ONE,), keys=range(10))

    def setUp(self) -> None:
        self.story = Story()

    def report(self, *steps: tuple[Action, Answer]) -> None:
        self.story.run("9.1", *steps, at=(1, 9), level=Level.REPEATABLE_READ)

    def test_a_row_that_appears_in_a_later_pass_is_found(self) -> None:
        self.story.run("1.1", put(TWO, "a"), at=(1, 9))
        self.report((self.SCAN, found(one=None)), (self.SCAN, found(one=None, two="a")))
        self.assertEqual(self.story.faults(two="a"), ["9.1 reads no row in register_1[2], then 'a'"])

    def test_a_row_that_is_returned_twice_is_found(self) -> None:
        self.story.run("1.1", put(ONE, "a"), at=(1, 9))
        self.report((self.SCAN, Answer(2, {ONE: "a"})))
        self.assertEqual(self.story.faults(one="a"), ["9.1 reads 2 rows with 1 keys in register_1"])

    def test_a_register_that_is_older_than_the_lists_is_found(self) -> None:
        self.story.run("1.1", put(ONE, "a"), append(FAR, "y"), at=(1, 9))
        self.report((self.SCAN, found(one=None)), (Look((FAR,)), found(far=" y")))
        self.assertEqual(self.story.faults(one="a", far=" y"), ["9.1 reads no row in register_1[1], where it must find 'a'"])

    def test_a_register_that_is_newer_than_the_lists_is_found(self) -> None:
        self.story.run("1.1", put(ONE, "a"), append(FAR, "y"), at=(1, 9))
        self.report((self.SCAN, found(one="a")), (Look((FAR,)), found(far="")))
        self.assertEqual(self.story.faults(one="a", far=" y"), ["9.1 reads 'a' in register_1[1], where it must find no row"])

    def test_a_dump_gives_the_rows_of_the_round_from_all_partitions(self) -> None:
        text = (
            "COPY public.list_1 (key, value) FROM stdin;\n\\.\n\n"
            "COPY public.register_split (key, value, extra_1) FROM stdin;\n1\ta\t7\n10\ta\t7\n\\.\n\n"
            "COPY public.register_split (key, value, extra_1) FROM stdin;\n2\tb\t7\n\\.\n")
        self.assertEqual(dumps.rows(text, "register_split", range(10)), [["1", "a"], ["2", "b"]])
        self.assertEqual(dumps.rows(text, "list_1", range(10)), [])

    def test_the_summary_counts_only_kills_between_the_readings(self) -> None:
        tally = Tally([Survivor(1, 4, True), Survivor(6, 9, False)])
        tally.errors["40001"] += 1
        self.assertEqual(tally.summary([2, 5]), "2 completed, 1 of them through a move, 1 through a kill; failed: 40001 1")


class DefinitionTests(unittest.TestCase):
    def setUp(self) -> None:
        self.catalog = Catalog()

    def define(self, outcome: Outcome) -> str:
        definition = self.catalog.next("list_1", Kind.INDEX, Random(1))
        self.catalog.record(definition, outcome)
        return definition.sql

    def faults(self, *names: str) -> list[str]:
        return [fault.text for fault in self.catalog.check(set(names), 0)]

    def test_a_created_object_that_is_missing_is_found(self) -> None:
        self.define(Outcome.COMMITTED)
        self.assertEqual(self.define(Outcome.REFUSED), "drop index extra_1")
        self.assertEqual(self.faults("extra_1"), [])
        self.assertEqual(self.faults(), ["extra_1 was created, and is missing"])

    def test_a_dropped_or_rolled_back_object_that_exists_is_found(self) -> None:
        for outcome in Outcome.COMMITTED, Outcome.COMMITTED, Outcome.REFUSED:
            self.define(outcome)
        self.assertEqual(self.faults(), [])
        self.assertEqual(self.faults("extra_1", "extra_2"), [
            "extra_1 was dropped or rolled back, and exists", "extra_2 was dropped or rolled back, and exists"])

    def test_an_object_in_doubt_may_exist_or_not(self) -> None:
        self.define(Outcome.UNKNOWN)
        self.assertEqual(self.faults() + self.faults("extra_1"), [])
        self.assertEqual(self.define(Outcome.COMMITTED), "drop index if exists extra_1")

    def test_an_error_that_no_client_can_expect_is_found(self) -> None:
        self.catalog.record_error("drop index extra_1", "55P03", "lock timeout", 0)
        self.catalog.record_error("drop index extra_1", "42704", "no such index", 0)
        self.assertEqual(self.faults(), ["'drop index extra_1' gets an error that no client can expect: 42704 no such index"])


class OutcomeTests(unittest.TestCase):
    def test_each_answer_allows_only_its_number_of_commits(self) -> None:
        allowed = {"40003": [1], "08007": [0, 1], LOST: [0, 1], "08006": [0], "40001": [0], "57P03": [0], "57014": [0]}
        for error, counts in allowed.items():
            for count in 0, 1, 2:
                story = Story()
                story.run("1.1", (Append(LIST, "x"), error), style=Style.AUTOCOMMIT, outcome=outcome_of(error))
                self.assertEqual(not story.faults(list=" x" * count), count in counts, (error, count))


class CounterTests(unittest.TestCase):
    def faults(self, final: int, *answers: tuple[int, str | None]) -> list[str]:
        increments = [counters.Increment(value, outcome_of(error), "n", at, at + 1) for at, (value, error) in enumerate(answers)]
        return [fault.text for fault in counters.check("a lock", increments, final, 9)]

    def test_a_write_in_doubt_may_count_or_not(self) -> None:
        for final in 1, 2:
            self.assertEqual(self.faults(final, (1, "08007"), (1, None), (2, LOST)), [])

    def test_two_holders_of_a_lock_are_found(self) -> None:
        self.assertEqual(self.faults(1, (1, None), (1, None)), [
            "two sessions raised the counter under a lock to 1: n from 0.000 to 1.000, and n from 1.000 to 2.000"])

    def test_a_lost_write_and_a_refused_one_that_counts_are_found(self) -> None:
        self.assertEqual(self.faults(0, (1, None)), ["the counter under a lock is 0, but 1 was committed"])
        self.assertEqual(
            self.faults(2, (1, "40001"), (2, None)), ["the counter under a lock reached 1, but every such write was refused"])


class ClockTests(unittest.TestCase):
    def test_each_group_of_nodes_covers_the_whole_range(self) -> None:
        seconds = offsets(500, Random(1))
        for group in "meta", "storage-1", "storage-2", "compute":
            self.assertEqual(sorted(seconds[f"{group}-{number}"] for number in (1, 2, 3)), [0, 0.25, 0.5])


if __name__ == "__main__":
    unittest.main()
