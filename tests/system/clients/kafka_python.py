"""kafka-python with its default settings: a producer, and two consumers of one group in turn."""
import sys

from kafka import KafkaConsumer, KafkaProducer

servers = "127.0.0.1:" + sys.argv[1]
producer = KafkaProducer(bootstrap_servers=servers)


def send(numbers):
    for sent in [producer.send("events", b"mine %d" % number, key=b"k%d" % number) for number in numbers]:
        sent.get(timeout=10)


def receive(count):
    consumer = KafkaConsumer("events", bootstrap_servers=servers, group_id="readers", auto_offset_reset="earliest")
    mine = (record.value for record in consumer if record.value.startswith(b"mine"))
    numbers = sorted(int(next(mine).split()[1]) for _ in range(count))
    consumer.close()
    return numbers


send(range(20))
assert receive(20) == list(range(20))
send(range(20, 30))
assert receive(10) == list(range(20, 30)), "the group goes on where it has committed"
print("all done")
