"""Run with: npx kafkette start --brokers 3 --control-port 0 -- python -m unittest"""

import json
import os
import unittest
import urllib.error
import urllib.request

from confluent_kafka import Producer


def control(call, body=None):
    """Calls the control API: `control("POST /brokers/1/kill")`."""
    method, path = call.split(" ")
    request = urllib.request.Request(
        os.environ["KAFKETTE_CONTROL_URL"] + path,
        method=method,
        data=None if body is None else json.dumps(body).encode(),
        headers={"content-type": "application/json"},
    )
    try:
        with urllib.request.urlopen(request) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        raise AssertionError(json.load(error)["message"]) from None


class OrdersTest(unittest.TestCase):
    def setUp(self):
        control("POST /reset")
        control("PUT /topics/orders", {"partitions": 1})
        self.producer = Producer(
            {
                "bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"],
                "enable.idempotence": True,
            }
        )

    def test_writes_an_order_once_when_the_response_is_lost(self):
        fault = control("POST /faults?api=Produce&disconnect=true&applied=true")

        self.producer.produce("orders", "two books")
        self.producer.flush()

        # Removing the fault fails if it never fired.
        control(f"DELETE /faults/{fault['id']}")
        orders = control("GET /topics/orders/records")
        self.assertEqual([order["value"] for order in orders], ["two books"])

    def test_writes_an_order_after_the_leader_is_killed(self):
        leader = control("POST /until/leader?topic=orders&partition=0")
        control(f"POST /brokers/{leader}/kill")

        self.producer.produce("orders", "a lamp")
        self.producer.flush()

        self.assertEqual(len(control("GET /topics/orders/records?count=1")), 1)
