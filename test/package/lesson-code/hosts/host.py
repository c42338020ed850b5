"""Runs Python programs side by side. program-host.ts describes the protocol."""

import builtins
import ctypes
import os
import sys
import threading
import traceback
from pathlib import Path
from types import SimpleNamespace

threads = {}
import_lock = threading.Lock()


def run(name, environ):
    def report(kind, text):
        os.write(1, "\t".join([name, kind, text.replace("\n", " ") + "\n"]).encode())

    def load(module, *args):
        with import_lock:
            return SimpleNamespace(environ=environ) if module == "os" else __import__(module, *args)

    scope = {
        "__builtins__": {**vars(builtins), "__import__": load},
        "print": lambda *values: report("out", " ".join(map(str, values))),
    }
    error = ""
    try:
        exec(compile(Path(f"{name}.py").read_text(), f"{name}.py", "exec"), scope)
    except BaseException:
        error = traceback.format_exc()

    # Producers and admin clients disconnect when they are collected.
    scope.clear()
    report("end", error)


for line in sys.stdin:
    name, *variables = line.rstrip("\n").split("\t")
    if variables:
        environ = dict(each.split("=") for each in variables)
        threads[name] = threading.Thread(target=run, args=(name, environ))
        threads[name].start()
    elif threads[name].is_alive():
        thread_id = ctypes.c_ulong(threads[name].ident)
        ctypes.pythonapi.PyThreadState_SetAsyncExc(thread_id, ctypes.py_object(KeyboardInterrupt))
os._exit(0)
