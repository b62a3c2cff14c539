"""The command signs in by SSO, although its AWS clients are trimmed. `test_cli.py` has the other ways to sign in.

Request and answer are those of GetRoleCredentials in botocore's model of `sso`, and the token is cached as botocore caches it.
"""

import hashlib
import json
import threading
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

import pytest

from app import ACCOUNT, REGION, App
from emulator import Emulator

CONFIG = f"""[profile team]
sso_session = company
sso_account_id = {ACCOUNT}
sso_role_name = Developer
[sso-session company]
sso_region = {REGION}
sso_start_url = https://company.example/start
"""


class Portal(BaseHTTPRequestHandler):
    def do_GET(self):
        self.server.asked.append((self.path, self.headers["x-amz-sso_bearer_token"]))
        keys = {"accessKeyId": "test", "secretAccessKey": "test", "sessionToken": "test", "expiration": int(time.time() + 3600) * 1000}
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"roleCredentials": keys}).encode())


@pytest.fixture
def app():
    with Emulator() as emulator:
        yield App.deployed(emulator)


@pytest.fixture
def portal():
    with HTTPServer(("127.0.0.1", 0), Portal) as server:
        server.asked = []
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def test_a_profile_signs_in_with_the_token_of_aws_sso_login(app, ebb, portal):
    cache = ebb.home / ".aws/sso/cache"
    cache.mkdir(parents=True)
    (ebb.home / ".aws/config").write_text(CONFIG)
    ebb = ebb.having(AWS_ACCESS_KEY_ID="999999999999", AWS_ENDPOINT_URL_SSO=f"http://127.0.0.1:{portal.server_port}")
    assert ebb("list", "--profile", "team").code != 0 and not portal.asked

    token = {"accessToken": "token", "expiresAt": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 3600))}
    (cache / f"{hashlib.sha1(b'company').hexdigest()}.json").write_text(json.dumps(token))
    assert ebb("list", "--profile", "team", "--json").json["account"] == ACCOUNT
    assert set(portal.asked) == {(f"/federation/credentials?role_name=Developer&account_id={ACCOUNT}", "token")}
