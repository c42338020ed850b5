"""Serves snowflake-sdk's JSON protocol, and runs each statement in fakesnow.

fakesnow's own server returns Arrow, which the Node driver cannot read. This one also follows
Snowflake's documentation where DuckDB differs: a request ID is executed once, MERGE holds a lock
until its transaction ends and sees what was committed before it, and an idle lock holder is aborted.

Usage: fakesnow-server.py PORT USER PUBLIC_KEY. POST /test/sql runs a statement without a login.
"""

import base64
import gzip
import hashlib
import json
import sys
import threading
import time
import uuid
import warnings
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

import duckdb
import jwt
from cryptography.hazmat.primitives.serialization import load_der_public_key
from fakesnow import transforms
from fakesnow.instance import FakeSnow
from snowflake.connector.errors import Error

# Snowflake waits for five minutes.
IDLE_LOCK_SECONDS = 1.5

warnings.simplefilter("ignore")
port, user, public_key = int(sys.argv[1]), sys.argv[2].upper(), base64.b64decode(sys.argv[3])
# fakesnow runs MERGE through a temporary table, and records that table's comment in a second
# database, which DuckDB does not allow within a transaction.
transforms.extract_comment_on_table = lambda expression: expression
snow = FakeSnow(db_path=".")
snow.duck_conn.execute("SET autoinstall_known_extensions = false")
engine = threading.Condition()
sessions = {}


class Session:
    lock_holder = None
    commits = 0

    def __init__(self, database, schema):
        self.connection = snow.connect(database=database, schema=schema, paramstyle="qmark")
        self.token = uuid.uuid4().hex
        self.responses = {}
        self.transaction = []
        self.commits_seen = 0
        self.active_at = time.monotonic()
        self.requests = threading.Lock()

    def run(self, sql, binds=None):
        cursor = self.connection.cursor()
        cursor.execute(sql, binding_params=binds, server=True)
        return cursor.fetchall()

    def execute(self, sql, binds):
        verb = sql.split()[0].upper()
        if verb == "MERGE" and self.transaction:
            self.acquire_lock()
        rows = self.run(sql, binds)
        self.active_at = time.monotonic()
        if verb == "BEGIN":
            self.commits_seen = Session.commits
        elif verb == "COMMIT" or (verb != "SELECT" and not self.transaction):
            Session.commits += 1
        if verb in ("COMMIT", "ROLLBACK"):
            self.end_transaction()
        elif verb == "BEGIN" or self.transaction:
            self.transaction.append((sql, binds))
        return rows

    def acquire_lock(self):
        while (holder := Session.lock_holder) not in (None, self):
            if time.monotonic() - holder.active_at > IDLE_LOCK_SECONDS:
                holder.roll_back()
            else:
                engine.wait(0.1)
        Session.lock_holder = self
        if self.commits_seen == Session.commits:
            return
        # DuckDB reads from the snapshot at BEGIN. Repeating the transaction gives READ COMMITTED.
        self.run("ROLLBACK")
        for sql, binds in self.transaction:
            self.run(sql, binds)

    def end_transaction(self):
        self.transaction = []
        if Session.lock_holder is self:
            Session.lock_holder = None
            engine.notify_all()

    def roll_back(self):
        self.run("ROLLBACK")
        self.end_transaction()


def failure(code, message):
    return {"success": False, "code": code, "message": message, "data": {}}


def log_in(parameters, data):
    subject = f"{data['ACCOUNT_NAME'].upper()}.{user}"
    fingerprint = base64.b64encode(hashlib.sha256(public_key).digest()).decode()
    try:
        jwt.decode(
            data["TOKEN"],
            load_der_public_key(public_key),
            algorithms=["RS256"],
            issuer=f"{subject}.SHA256:{fingerprint}",
            subject=subject,
            # The driver sends this time in milliseconds.
            options={"verify_iat": False},
        )
    except jwt.InvalidTokenError:
        return failure("390144", "JWT token is invalid.")
    with engine:
        session = Session(parameters["databaseName"], parameters["schemaName"])
    sessions[session.token] = session
    tokens = {"token": session.token, "masterToken": session.token}
    validity = {"validityInSeconds": 3600, "masterValidityInSeconds": 14400}
    return {"success": True, "data": {**tokens, **validity, "parameters": []}}


def query(session, body):
    bindings = body.get("bindings", {}).values()
    binds = [int(each["value"]) if each["type"] == "FIXED" else each["value"] for each in bindings]
    try:
        with engine:
            rows = session.execute(body["sqlText"], binds)
    except Error as error:
        return failure(f"{error.errno:06}", error.raw_msg)
    except (duckdb.InvalidInputException, duckdb.ConstraintException) as error:
        return failure("100069", str(error)[:200])
    except duckdb.Error as error:
        return failure("000603", str(error)[:200])
    width = len(rows[0]) if rows else 1
    data = {
        "queryId": str(uuid.uuid4()),
        "rowtype": [{"name": f"C{index}", "type": "text"} for index in range(width)],
        "rowset": [[None if cell is None else str(cell) for cell in row] for row in rows],
        "total": len(rows),
        "returned": len(rows),
    }
    return {"success": True, "data": data}


def respond(path, parameters, token, body):
    if path == "/session/v1/login-request":
        return log_in(parameters, body["data"])
    if path == "/test/sql":
        return query(test_session, body)
    session = sessions.get(token)
    if session is None:
        return failure("390111", "Session no longer exists.")
    with session.requests:
        if path == "/session":
            with engine:
                session.roll_back()
            sessions.pop(token, None)
            return {"success": True}
        if path != "/queries/v1/query-request":
            return failure("000002", f"Unsupported request {path}")
        request_id = parameters["requestId"]
        if request_id not in session.responses:
            session.responses[request_id] = query(session, body)
        return session.responses[request_id]


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self):
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers.get("Content-Encoding") == "gzip":
            body = gzip.decompress(body)
        token = self.headers.get("Authorization", "").removeprefix("Snowflake Token=").strip('"')
        response = respond(url.path, dict(parse_qsl(url.query)), token, json.loads(body or "{}"))
        text = json.dumps(response).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def log_message(self, *_):
        pass


test_session = Session("APP", "PUBLIC")
server = ThreadingHTTPServer(("127.0.0.1", port), Handler)
print("fakesnow is ready", flush=True)
server.serve_forever()
