"""What to run after Lambda has refused the memory of a function. Only that refusal names the account's limit.

Its words: https://github.com/awslabs/genai-bedrock-agent-chatbot/issues/4
"""

from __future__ import annotations

import os
import re
import shlex
import sys

from interface import PARAMETERS
from listing import without_secrets

PARAMETER = "FunctionMemory"
REFUSAL = re.compile(r"'MemorySize' value failed to satisfy constraint: Member must have value less than or equal to (\d+)")
# They say where Ebb is installed, and may have been set for the one command only, as in `make deploy APP=…`.
VARIABLES = ("AWS_PROFILE", "AWS_REGION", "APP", "BUCKET")


def memory_advice(words: list[str], error: str) -> str:
    """The lines to print below CloudFormation's `error`, if any. `words` are the arguments of the running command."""
    refusal = REFUSAL.search(error)
    if not refusal:
        return ""
    limit, least = int(refusal[1]), PARAMETERS["template"][PARAMETER]["MinValue"]
    cause = f"\n\nLambda allows a function only {limit} MB of memory in this account."
    if limit < least:
        return f"{cause} Ebb needs {least} MB. Ask AWS Support for a higher limit."
    secret = [word for word in words if without_secrets("", word) != word]
    same = [word for word in words if word not in secret and not word.startswith(f"{PARAMETER}=")]
    variables = "".join(f"{name}={shlex.quote(os.environ[name])} " for name in VARIABLES if os.environ.get(name))
    again = "".join(f", and add your {word.partition('=')[0]}, which is left out because it has a secret" for word in secret)
    return f"{cause} Run this{again}:\n\n  {variables}{shlex.join([sys.argv[0], *same, f'{PARAMETER}={limit}'])}"
