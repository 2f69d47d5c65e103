"""Encrypt the answer of a pretended node as seal.sh does."""

import base64
import subprocess
import tempfile


def sealed(text, certificate):
    with tempfile.NamedTemporaryFile("w") as recipient:
        recipient.write(certificate)
        recipient.flush()
        command = ["openssl", "cms", "-encrypt", "-binary", "-aes256", "-outform", "DER", "-recip", recipient.name]
        command += ["-keyopt", "rsa_padding_mode:oaep", "-keyopt", "rsa_oaep_md:sha256"]
        done = subprocess.run(command, input=text.encode(), capture_output=True, check=True)
    return base64.b64encode(done.stdout).decode()


def sealed_answer(text, certificate):
    """Return the output of a script that ends with kr_seal_text."""
    packed = f"@file /dev/fd/4\n{base64.b64encode(text.encode()).decode()}\n"
    return f"@value sealed {sealed(packed, certificate)}\n@done\n"
