"""Reads the data of botocore once, in the process whose copies run the commands of the AWS CLI."""

from __future__ import annotations

from typing import Any

import botocore.session
from botocore.loaders import JSONFileLoader, Loader

# The services that the installer calls most.
SERVICES = ("cloudformation", "lambda", "s3", "stepfunctions", "sts")


def preload() -> None:
    """Afterwards, a copy of this process neither parses the files of these services nor searches the folders of all services."""
    load_file, list_services = JSONFileLoader.load_file, Loader.list_available_services
    files: dict[str, Any] = {}
    services: dict[tuple[str, ...], list[str]] = {}

    def listed(loader: Loader, type_name: str) -> list[str]:
        key = (type_name, *loader.search_paths)
        if key not in services:
            services[key] = list_services(loader, type_name)
        return list(services[key])

    Loader.list_available_services = listed
    JSONFileLoader.load_file = lambda loader, path: files.setdefault(path, load_file(loader, path))
    loader = botocore.session.get_session().get_component("data_loader")
    for name in ("endpoints", "partitions"):
        loader.load_data(name)
    for service in SERVICES:
        for type_name in ("service-2", "endpoint-rule-set-1", "paginators-1"):
            if service in loader.list_available_services(type_name):
                loader.load_service_model(service, type_name)
    # Each file is given out once, because its reader may change it.
    JSONFileLoader.load_file = lambda loader, path: files.pop(path, None) or load_file(loader, path)
