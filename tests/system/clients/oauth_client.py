"""Signs in through the HTTP gateway with Authlib, and has jose verify the tokens.

Usage: oauth_client.py http://127.0.0.1:PORT
"""
import json
import os
import subprocess
import sys
import time

import requests
from authlib.common.security import generate_token
from authlib.integrations.requests_client import OAuth2Session, OAuthError

os.environ.update(AUTHLIB_INSECURE_TRANSPORT="1", no_proxy="127.0.0.1")
SITE = sys.argv[1]
TOKEN_URL = SITE + "/oauth/token"


def verify_with_jose(token):
    """Returns the claims, or None if no published key has signed them."""
    keys = requests.get(SITE + "/oauth/jwks").text
    command = ["jose", "jws", "ver", "-i", token, "-k", "-", "-O", "-"]
    jose = subprocess.run(command, input=keys, capture_output=True, text=True)
    return json.loads(jose.stdout) if jose.returncode == 0 else None


def error_of(request, **parameters):
    try:
        request(TOKEN_URL, **parameters)
    except OAuthError as refusal:
        return refusal.error


def wait_until_refused(session):
    while (response := session.get(SITE + "/api/show/a")).status_code != 401:
        time.sleep(0.05)
    assert "revoked" in response.text, response.text


# The authorization code, with PKCE.
app = OAuth2Session("app", redirect_uri="http://127.0.0.1:9/done", code_challenge_method="S256")
verifier = generate_token(48)
url, state = app.create_authorization_url(SITE + "/oauth/authorize", code_verifier=verifier)
assert requests.get(url, auth=("ann", "wrong"), allow_redirects=False).status_code == 401
back = requests.get(url, auth=("ann", "ann-password"), allow_redirects=False).headers["Location"]
assert error_of(app.fetch_token, authorization_response=back, code_verifier="x" * 48) == "invalid_grant"
first = dict(app.fetch_token(TOKEN_URL, authorization_response=back, state=state, code_verifier=verifier))
assert verify_with_jose(first["access_token"])["sub"] == "ann"

# Client credentials, and roles.
admin = OAuth2Session("admin", "admin-password")
admin_token = admin.fetch_token(TOKEN_URL, grant_type="client_credentials")["access_token"]
assert admin.post(SITE + "/api/edit/a", data="blue").status_code == 200
assert app.post(SITE + "/api/edit/a", data="red").status_code == 403
assert app.get(SITE + "/api/show/a").text == "blue"
assert requests.get(SITE + "/api/show/a").status_code == 401

# The admin's claims with Ann's signature.
forged = admin_token.rsplit(".", 1)[0] + "." + first["access_token"].rsplit(".", 1)[1]
assert verify_with_jose(forged) is None
assert "signature" in requests.get(SITE + "/api/show/a", headers={"Authorization": "Bearer " + forged}).text

# Rotation, theft detection and revocation.
assert app.refresh_token(TOKEN_URL)["refresh_token"] != first["refresh_token"]
assert app.get(SITE + "/api/show/a").text == "blue"
assert error_of(app.refresh_token, refresh_token=first["refresh_token"]) == "invalid_grant"
wait_until_refused(app)
assert admin.revoke_token(SITE + "/oauth/revoke", token=admin_token).status_code == 200
wait_until_refused(admin)
print("passed")
