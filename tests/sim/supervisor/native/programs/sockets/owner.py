"""Prints whether its segment of shared memory is new, how many have attached it, and whether it is
a user other than root who owns its files."""
import ctypes
import os
import struct
import time

KEY, CREATE, STAT, ATTACHED_AT = 0x48454152, 0o1600, 2, 88
libc = ctypes.CDLL(None)
libc.shmat.restype = ctypes.POINTER(ctypes.c_int)
segment, facts = libc.shmget(KEY, 4, CREATE), ctypes.create_string_buffer(200)
starts = libc.shmat(segment, None, 0)
starts[0] += 1
libc.shmctl(segment, STAT, facts)
print("new" if starts[0] == 1 else "kept", struct.unpack_from("L", facts, ATTACHED_AT)[0],
      os.getuid() == os.geteuid() == os.stat(".").st_uid != 0, flush=True)
time.sleep(1000)
