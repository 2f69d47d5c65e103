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
