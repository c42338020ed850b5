"""Reads librdkafka configs by name as JSON, and prints "ok" or the first error for each."""
import json
import os
import sys
import threading
import time

from confluent_kafka import Producer


def log_in(config):
    outcomes = []
    token = config.pop("token", None)
    if token is not None:
        config["oauth_cb"] = lambda _: (token, time.time() + 3600)
    config["error_cb"] = lambda error: outcomes.append(f"{error.name()}: {error.str()}")
    client = Producer({**config, "log_level": 0, "reconnect.backoff.ms": 10000})

    def list_topics():
        client.list_topics()
        outcomes.append("ok")

    # librdkafka retries a failed login forever, and reports it only to error_cb.
    threading.Thread(target=list_topics, daemon=True).start()
    while not outcomes:
        client.poll(0.02)
    return outcomes[0]


results = {name: log_in(config) for name, config in json.load(sys.stdin).items()}
print(json.dumps(results), flush=True)
os._exit(0)
