"""A librdkafka consumer. It starts at the first line of its input, and closes at the second."""

import json
import os
import select
import sys

from confluent_kafka import Consumer

print("loaded", flush=True)
sys.stdin.readline()
consumer = Consumer(json.loads(sys.argv[1]))
consumer.subscribe([sys.argv[2]])
print("started", flush=True)
while not select.select([sys.stdin], [], [], 0)[0]:
    consumer.poll(0.01)
# The end of the input means that the benchmark has exited.
if sys.stdin.readline():
    consumer.close()
    print("closed", flush=True)
os._exit(0)
