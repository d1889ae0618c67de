"""cpython.py FOLDER MODULE LEFT_OUT: runs a module of CPython's tests, except those that match a
regular expression. It prints the results as `go test -v` does."""
import re
import socket
import sys
import test
import unittest

# Without these names, test_socket does not even probe for other kinds of networks.
OTHER_NETWORKS = r"[AP]F_(CAN|RDS|ALG|QIPCRTR|VSOCK|BLUETOOTH|TIPC)|IOCTL_VM_|IPPROTO_(SCTP|UDPLITE)"


class Result(unittest.TestResult):
    def startTest(self, case):
        self.failures, self.errors, self.skipped = [], [], []
        print("=== RUN", case.id(), flush=True)

    def stopTest(self, case):
        problems = [text for _, text in self.failures + self.errors]
        outcome = "FAIL" if problems else "SKIP" if self.skipped else "PASS"
        print(*problems, *[why for _, why in self.skipped])
        print(f"--- {outcome}:", ".".join(case.id().split(".")[-2:]), flush=True)


def flatten(suite):
    for item in suite:
        yield from flatten(item) if isinstance(item, unittest.TestSuite) else [item]


def main(folder, module, left_out):
    for name in filter(re.compile(OTHER_NETWORKS).match, dir(socket)):
        delattr(socket, name)
    test.__path__.insert(0, folder)
    cases = flatten(unittest.defaultTestLoader.loadTestsFromName("test." + module))
    unittest.TestSuite(case for case in cases if not re.search(left_out, case.id())).run(Result())
    print("END")


if __name__ == "__main__":
    main(*sys.argv[1:])
