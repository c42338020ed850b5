"""Reads librdkafka configs by name as JSON, and prints "ok" or the first error for each."""
import json
import sys
import time

from confluent_kafka import KafkaException, Producer


def log_in(config):
    errors = []
    token = config.pop("token", None)
    if token is not None:
        config["oauth_cb"] = lambda _: (token, time.time() + 3600)
    client = Producer({**config, "error_cb": errors.append, "log_level": 0})
    while not errors:
        try:
            client.list_topics(timeout=0.2)
            return "ok"
        except KafkaException:
            client.poll(0)
    return f"{errors[0].name()}: {errors[0].str()}"


print(json.dumps({name: log_in(config) for name, config in json.load(sys.stdin).items()}))
