"""Histories with each kind of fault are found, right ones pass."""

from __future__ import annotations

import unittest
from typing import Any

from .check import check
from .history import (
    Action,
    Answer,
    Append,
    Change,
    Form,
    History,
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
        return [fault.text for fault in check(history)]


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
        self.story.run("2.1", (Look((LIST, FAR)), found(list=" x", far="")), append(LIST, "y"), is_repeatable=True)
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
        self.story.transactions[-1].is_repeatable = True
        self.assertEqual(self.story.faults(list=" x y"), [
            "no order of transactions explains that 1.1 appended to list_1[9] before 2.1, which is REPEATABLE READ and so must have"
            " seen it; 2.1 did not see what 1.1 appended to list_1[9]"])

    def test_a_repeated_reading_that_changes_is_found(self) -> None:
        self.story.run("1.1", append(LIST, "x"), at=(3, 4))
        steps = [(Look((LIST,)), found(list="")), (Look((LIST,)), found(list=" x"))]
        self.story.run("2.1", *steps, at=(1, 9))
        self.assertEqual(self.story.faults(list=" x"), [])
        self.story.transactions[-1].is_repeatable = True
        self.assertEqual(self.story.faults(list=" x"), ["2.1 reads 0 elements of others in list_1[9], then 1"])

    def test_a_repeatable_read_sees_a_shard_as_it_was_at_its_first_statement(self) -> None:
        self.story.run("1.1", append(LIST, "x"), at=(3, 4))
        self.story.run("2.1", (Look((OTHER,)), found()), (Look((LIST,)), found(list="")), at=(1, 9), is_repeatable=True)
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


if __name__ == "__main__":
    unittest.main()
