"""A rule about many subjects fails if one of them breaks it, or if there is none."""

import pytest
from builders.rules import for_each


def is_even(number):
    assert number % 2 == 0, "odd"


def test_each_subject_that_breaks_the_rule_is_named():
    for_each([2, 4])(is_even)()
    with pytest.raises(AssertionError, match=r"(?s)^1: odd.*\n3: odd"):
        for_each([1, 2, 3])(is_even)()


def test_a_rule_without_subjects_fails():
    with pytest.raises(AssertionError):
        for_each([])(is_even)()
