"""Each promise that a role works alone is played."""

from scenarios.roles import readme_play
from scenarios.story import ROOT, read_story


def test_make_test_applies_each_role_whose_readme_shows_it_alone():
    story = read_story(ROOT / "molecule/roles-alone/scenario.yml")
    promised = {role.name for role in (ROOT / "roles").iterdir() if readme_play(role.name)}
    assert ({each["role"] for each in story.roles}, story.everyday) == (promised, True)
