"""Kazoo's recipes against a cluster that the test breaks meanwhile: `do COMMAND` on a line of its own asks for that."""
import logging
import sys
import threading
import time
from contextlib import contextmanager

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, NodeExistsError, NoNodeError, NotEmptyError, RolledBackError

logging.basicConfig(level=logging.ERROR)
HOSTS = "127.0.0.1:" + sys.argv[1]


def client(timeout=6.0):
    one = KazooClient(hosts=HOSTS, timeout=timeout)
    one.start(timeout=20)
    return one


def break_it(command):
    print("do " + command, flush=True)
    time.sleep(0.05)


def wait_for(condition, what):
    end = time.time() + 15
    while not condition():
        assert time.time() < end, "still waiting for " + what
        time.sleep(0.01)


def raises(error, call, *args, **kwargs):
    try:
        call(*args, **kwargs)
    except error:
        return
    raise AssertionError("expected " + error.__name__)


def nodes(a):
    assert a.create("/a", b"one \x00\xff") == "/a"
    data, stat = a.get("/a")
    assert data == b"one \x00\xff" and stat.version == 0 and stat.dataLength == 6, (data, stat)
    assert abs(stat.ctime / 1000 - time.time()) < 60, stat
    raises(NodeExistsError, a.create, "/a")
    raises(NoNodeError, a.create, "/x/y")
    a.create("/x/y/z", b"deep", makepath=True)
    raises(NotEmptyError, a.delete, "/x")
    assert a.set("/a", b"two", version=0).version == 1
    raises(BadVersionError, a.set, "/a", b"three", version=0)
    assert a.exists("/nowhere") is None
    assert a.get_children("/x", include_data=True)[0] == ["y"]
    assert a.create("/a/s-", sequence=True) == "/a/s-0000000000"
    assert a.sync("/a") == "/a"
    assert a.get_acls("/a")[0][0].id.id == "anyone"
    multi = a.transaction()
    multi.check("/a", 1), multi.create("/a/b", b"b"), multi.set_data("/a", b"three"), multi.delete("/x/y/z")
    done = multi.commit()
    assert done[1] == "/a/b" and done[2].version == 2, done
    multi = a.transaction()
    multi.create("/a/c"), multi.delete("/gone"), multi.create("/a/d")
    done = multi.commit()
    assert isinstance(done[0], RolledBackError) and isinstance(done[1], NoNodeError), done
    assert a.exists("/a/c") is None


def watches(a, b):
    seen, children = [], []
    a.DataWatch("/watched", lambda data, stat: seen.append(data))
    b.ensure_path("/watched")
    a.sync("/watched")  # Its server may not know the node yet.
    a.ChildrenWatch("/watched", lambda names: children.append(sorted(names)))
    b.set("/watched", b"1")
    break_it("crash leader")
    b.set("/watched", b"2")
    b.create("/watched/child")
    wait_for(lambda: seen[-1:] == [b"2"] and children[-1:] == [["child"]], "both watches")
    break_it("restart all")


def locks(a, b):
    order = []
    first = a.Lock("/lock", "a")
    assert first.acquire(timeout=10)

    def second():
        with b.Lock("/lock", "b"):
            order.append("b")

    thread = threading.Thread(target=second)
    thread.start()
    wait_for(lambda: a.Lock("/lock").contenders() == ["a", "b"], "the second in the queue")
    break_it("crash leader")
    order.append("a")
    first.release()
    thread.join(20)
    assert order == ["a", "b"], order
    break_it("restart all")


def a_holder_dies(b):
    holder = client(timeout=1.0)
    assert holder.Lock("/mortal").acquire(timeout=10)
    holder._connection._socket.close()  # It goes silent without closing its session.
    holder._stopped.set()
    began = time.time()
    assert b.Lock("/mortal").acquire(timeout=15)
    assert time.time() - began > 0.3


@contextmanager
def leader_down():
    time.sleep(0.3)  # Lets the server that was down before catch up.
    break_it("crash leader")
    yield
    break_it("restart all")


def started(target, *args):
    thread = threading.Thread(target=target, args=args, daemon=True)
    thread.start()
    return thread


def elections(a, b):
    terms, resign = [], threading.Event()

    def lead(name):
        terms.append(name + " leads")
        resign.wait(30)
        terms.append(name + " resigns")

    threads = [started(a.Election("/election", "a").run, lead, "a")]
    wait_for(lambda: terms, "the first leader")
    threads.append(started(b.Election("/election", "b").run, lead, "b"))
    wait_for(lambda: a.Election("/election").contenders() == ["a", "b"], "the second candidate")
    with leader_down():
        b.create("/recovered")  # A write: the service has a leader again.
        assert terms == ["a leads"], terms
        resign.set()
        for thread in threads:
            thread.join(20)
    assert terms == ["a leads", "a resigns", "b leads", "b resigns"], terms


def barriers(a, b):
    barrier, passed = a.Barrier("/barrier"), []
    barrier.create()
    b.sync("/barrier")
    assert not b.Barrier("/barrier").wait(0.1)
    waiter = started(lambda: passed.append(b.Barrier("/barrier").wait(20)))
    with leader_down():
        assert not passed
        barrier.remove()
        waiter.join(20)
    assert passed == [True], passed

    inside = []

    def visit(one):
        gate = one.DoubleBarrier("/double", 2)
        gate.enter()
        inside.append(gate.participating)
        # Leaving deletes the node `ready`. As in ZooKeeper, a disconnected client misses a node that comes and goes.
        wait_for(lambda: len(inside) == 2, "both to be inside")
        gate.leave()

    first = started(visit, a)
    wait_for(lambda: b.exists("/double") and b.get_children("/double"), "the first at the double barrier")
    with leader_down():
        assert not inside
        for thread in (started(visit, b), first):
            thread.join(20)
            assert not thread.is_alive()
    assert inside == [True, True], inside


def queues(a, b):
    a.Queue("/queue").put(b"1")
    a.LockingQueue("/jobs").put(b"job")
    b.sync("/jobs")
    jobs = b.LockingQueue("/jobs")
    assert jobs.get(timeout=10) == b"job"
    with leader_down():
        a.Queue("/queue").put(b"2")
        b.sync("/queue")
        assert [b.Queue("/queue").get() for _ in range(3)] == [b"1", b"2", None]
        assert jobs.consume()


def a_session_comes_back(a):
    a.create("/mine", ephemeral=True)
    session = a.client_id[0]
    states = []
    a.add_listener(states.append)
    a._connection._socket.shutdown(2)
    wait_for(lambda: len(states) >= 2, "the connection to break and the session to come back")
    assert states[:2] == ["SUSPENDED", "CONNECTED"], states
    assert a.client_id[0] == session
    assert a.exists("/mine").ephemeralOwner == session


def version_and_null(a):
    assert a.server_version() == (3, 8, 0)
    a.create("/null", None)
    assert a.get("/null")[0] is None
    a.set("/null", b"")
    assert a.get("/null")[0] == b""
    a.set("/null", None)
    assert a.get("/null")[0] is None


a, b = client(), client()
version_and_null(a)
nodes(a)
watches(a, b)
locks(a, b)
elections(a, b)
barriers(a, b)
queues(a, b)
a_holder_dies(b)
a_session_comes_back(a)
a.stop()
wait_for(lambda: b.exists("/mine") is None, "the ephemeral node to go")
b.stop()
print("all done", flush=True)
