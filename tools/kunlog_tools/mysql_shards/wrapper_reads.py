"""Reads a tablet at one wrapper, as a compute node does that takes this wrapper for the primary's."""

import json
import os
import sys
from pathlib import Path
from typing import Any

from kunlog_tools import ROOT
from kunlog_tools.bench.common import run

from .site import Site

# Otherwise gRPC prepares for each child process that the check starts, and logs that.
os.environ["GRPC_ENABLE_FORK_SUPPORT"] = "0"

import grpc  # type: ignore[import-untyped]  # noqa: E402
from google.protobuf import descriptor_pb2, message_factory  # type: ignore[import-untyped]  # noqa: E402

# Once a compute node has been fenced, shards refuse requests without an epoch. This one has not ended.
FUTURE_EPOCH = 1 << 40


def messages(site: Site) -> Any:
    """The storage protocol's classes by their names."""
    path = site.folder / "storage.descriptors"
    if not path.exists():
        run([sys.executable, "-m", "grpc_tools.protoc", f"-I{ROOT}/proto", f"-o{path}", "kunlog/storage/v1/storage.proto"])
    return message_factory.GetMessages(descriptor_pb2.FileDescriptorSet.FromString(path.read_bytes()).file)


class WrapperReads:
    def __init__(self, site: Site, wrapper: str, table: str) -> None:
        status, classes = site.status(), messages(site)
        (tablet,) = json.loads(site.run("table", "show", table, "--json"))["tablets"]
        fragment = {
            "tablets": [{"tablet_id": tablet["id"], "epoch": tablet["epoch"]}], "sql": f"SELECT count(*) FROM t{tablet['id']}",
            "result_columns": 1}
        self.request = classes["kunlog.storage.v1.ExecuteRequest"](
            cluster_id=bytes.fromhex(status["cluster_id"]), shard_id=tablet["shard"], metadata_index=status["metadata_index"],
            fragments=[fragment], read_only=True, session={"epoch": FUTURE_EPOCH})
        files = [Path(site.data, "certificates", name).read_bytes() for name in ("ca.pem", "compute-1.key", "compute-1.pem")]
        address = next(node["address"] for node in status["nodes"] if node["name"] == wrapper)
        self.channel = grpc.secure_channel(address, grpc.ssl_channel_credentials(*files), [("grpc.enable_http_proxy", 0)])
        self.execute = self.channel.unary_stream(
            "/kunlog.storage.v1.Storage/Execute", lambda request: request.SerializeToString(),
            classes["kunlog.storage.v1.ExecuteResponse"].FromString)

    def send(self, timeout_seconds: float) -> Any:
        """Returns at once."""
        return self.execute(self.request, timeout=timeout_seconds)

    @staticmethod
    def refusal(call: Any) -> str | None:
        """None: the wrapper has served the read."""
        try:
            answers = list(call)
        except grpc.RpcError as error:
            return str(error)
        return None if any(answer.rows or answer.all_row_count for answer in answers) else str(answers)

    def close(self) -> None:
        self.channel.close()
