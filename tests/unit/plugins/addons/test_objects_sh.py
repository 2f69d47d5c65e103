"""What stays on the node of a ConfigMap's file with several lines."""

import json
import subprocess

import pytest
from builders.sh_files import sh_text


@pytest.mark.parametrize("style", ["|", "\\u003e-"])
def test_only_the_block_of_a_secret_key_is_blanked(shell, style):
    text = "peer:\n  password: STYLE\n    hunter2\n  note: STYLE\n    plain\n"
    row = json.dumps({"object": {"data": {"a": text}}}, separators=(",", ":")).replace("STYLE", style)
    files = ("redact.sh", "known_words.sh", "plain_text.sh", "addon_objects.sh")
    script = "\n".join((*map(sh_text, files), "kr_safe_objects"))
    ran = subprocess.run([*shell, "-c", script], input=f"{row}\n", capture_output=True, text=True, check=True)
    assert json.loads(ran.stdout)["object"]["data"]["a"].splitlines()[2::2] == ["blanked", "    plain"]
