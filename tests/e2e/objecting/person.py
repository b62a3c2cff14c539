"""`Person`: an IAM user who has only some of Ebb's managed policies."""

from __future__ import annotations

import json
import secrets
from pathlib import Path
from typing import Any

from app import ACCOUNT, ARTIFACTS
from emulator import Emulator
from emulator.clients import make_client
from emulator.command import Command


class Person:
    def __init__(self, emulator: Emulator, *policies: str, account: str = ACCOUNT) -> None:
        self._emulator = emulator
        iam = emulator.client("iam", account="" if account == ACCOUNT else account)
        user = f"ana-{secrets.token_hex(3)}"
        iam.create_user(UserName=user)
        for policy in policies:
            iam.attach_user_policy(UserName=user, PolicyArn=f"arn:aws:iam::{account}:policy/{policy}")
        key = iam.create_access_key(UserName=user)["AccessKey"]
        self._key, self._secret = key["AccessKeyId"], key["SecretAccessKey"]

    def terminal(self, home: Path) -> Command:
        return Command(ARTIFACTS / "ebb", self._emulator.endpoint, home).having(AWS_ACCESS_KEY_ID=self._key, AWS_SECRET_ACCESS_KEY=self._secret)

    def client(self, service: str) -> Any:
        return make_client(service, self._emulator.endpoint, key=self._key, secret=self._secret, read_timeout=900)

    def invoke(self, function: str, payload: object) -> Any:
        """CloudWatch calls the function of a widget with the rights of the person who looks at it."""
        return json.loads(self.client("lambda").invoke(FunctionName=function, Payload=json.dumps(payload))["Payload"].read())
