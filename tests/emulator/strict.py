"""The strict Step Functions engine: moto's interpreter, whose tasks call the other parts of the emulator.

MiniStack's engine hides some errors: a Map continues after an item failed, and timeouts are ignored. This engine does not. It runs as a
separate process: `python -m emulator.strict TASKS_URL WAIT_SCALE` binds a free port, prints `{"url": ...}` when it listens, and runs until it
is killed. It supports JSONPath only.

These changes are made at run time; the installed package stays as it is:
  * tasks call TASKS_URL, and nested executions call this server, instead of moto's port
  * the fields of requests and answers have names as on AWS, and timestamps are epoch milliseconds
  * if Lambda does not start a function, the task fails with Lambda's error name, such as `Lambda.TooManyRequestsException`
  * an execution that was started without a name gets a UUID
  * an execution that is stopped in a Map has the status ABORTED
  * a path that selects nothing is `States.Runtime`, which nothing catches (see `strict_paths`)
  * an execution that was stopped in a Wait state can be redriven (see `strict_redrives`)
  * WAIT_SCALE is a factor for the duration of Wait states, and for the time that a worker waits for a delete (`task.maxWaitMs`)
  * the time of a Wait state passes in the proxy, where a test can hold it or end it (see `waits`)
  * the end of an execution is an event, for which EventBridge rules can start state machines (see `strict_events`)
  * the status of an execution changes together with its result (see `status`)
  * CodeCommit lists its repositories, because AWS's delete handler finds a repository by its id
"""

from __future__ import annotations

import datetime
import functools
import json
import os
import socket
import sys
import urllib.request
import uuid
from concurrent import futures
from enum import Enum
from types import SimpleNamespace
from typing import Any

from . import strict_events, strict_paths, strict_redrives
from .reuse import in_strict as reuse
from .speed import in_strict as speed
from .status import in_strict as status
from .strict_pages import with_pages
from .wait_scale import Scale

ACCOUNT = "000000000000"
# Milliseconds: a worker polls again after a second.
_TWO_POLLS = 1500


def main() -> None:
    # The interpreter imports only this enum of moto's AWS Batch, which would import EC2 and double the time of the start.
    sys.modules["moto.batch.utils"] = SimpleNamespace(JobStatus=Enum("JobStatus", ["SUCCEEDED", "FAILED"]))
    tasks_url, wait_scale = sys.argv[1], Scale(float(sys.argv[2]))
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(("127.0.0.1", 0))
    listener.listen(256)
    port = listener.getsockname()[1]
    url = f"http://127.0.0.1:{port}"
    os.environ["MOTO_PORT"] = str(port)
    os.environ["MOTO_ACCOUNT_ID"] = ACCOUNT
    os.environ["MOTO_EC2_LOAD_DEFAULT_AMIS"] = "false"  # Application Auto Scaling loads moto's EC2, which answers no call here
    _send_tasks_to(tasks_url, url, wait_scale)
    _run_executions()
    _restore_casing()
    _name_lambda_errors()
    _name_executions()
    _begin_as_running()
    _abort_what_is_stopped()
    strict_paths.apply(tasks_url)
    strict_redrives.apply()
    status.apply()
    reuse.apply()
    _pass_errors_of_states_on()
    _wait_in_the_proxy(tasks_url, wait_scale)
    _parse_definitions_once()
    _remember_paths_and_services()
    strict_events.publish_ends(tasks_url, url)
    _list_repositories()
    speed.apply()
    _serve(listener, port, url, wait_scale)


def _list_repositories() -> None:
    from moto.codecommit.responses import CodeCommitResponse

    def list_repositories(self: Any) -> str:
        return json.dumps({"repositories": [one.repository_metadata for one in self.codecommit_backend.repositories.values()]})

    CodeCommitResponse.list_repositories = list_repositories


def _send_tasks_to(tasks_url: str, own_url: str, wait_scale: Scale) -> None:
    """Give our clients to the interpreter. Call this before the import of the modules that use the function."""
    from moto.stepfunctions.parser.asl.utils import boto_client

    from .clients import make_client

    @functools.cache  # making a client takes longer than most calls
    def made(region: str, service: str) -> Any:
        endpoint = own_url if service in ("stepfunctions", "sfn") else tasks_url
        client = make_client(
            service, endpoint, region=region, agent="ebb-strict", parameter_validation=False, inject_host_prefix=False,
            connect_timeout=60, read_timeout=3600,
        )
        client.meta.events.register("before-parameter-build.lambda.Invoke", functools.partial(_scale_max_wait, wait_scale))
        return client

    def client_for(region: str, service: str, state_credentials: Any = None) -> Any:
        return made(region, service)

    boto_client.boto_client_for = client_for


def _run_executions() -> None:
    """Let moto run executions. By default it leaves them RUNNING."""
    from moto.core.config import default_user_config

    default_user_config["stepfunctions"] = {"execute_state_machine": True}


def _restore_casing() -> None:
    import botocore.session
    from botocore import xform_name
    from moto.stepfunctions.parser.asl.component.state.exec.state_task.service.state_task_service import StateTaskService

    session, models = botocore.session.get_session(), {}

    def shape(task: Any, service: str | None, action: str | None, which: str) -> Any:
        name = {"sfn": "stepfunctions"}.get(service or "", task._get_boto_service_name(service))
        name = {"sfn": "stepfunctions"}.get(name, name)
        if name not in models:
            models[name] = session.get_service_model(name)
        wanted = task._get_boto_service_action(action)
        operation = next((o for o in models[name].operation_names if xform_name(o) == wanted), None)
        return getattr(models[name].operation_model(operation), which) if operation else None

    def parameters(self: Any, parameters: dict[str, Any], boto_service_name: str | None = None,
                   service_action_name: str | None = None) -> None:
        found = shape(self, boto_service_name, service_action_name, "input_shape")
        if found is not None:
            self._to_boto_request(parameters, found)

    def response(self: Any, response: Any, boto_service_name: str | None = None,
                 service_action_name: str | None = None) -> None:
        found = shape(self, boto_service_name, service_action_name, "output_shape")
        if found is not None:
            self._from_boto_response(response, found)
        _milliseconds(response)

    StateTaskService._normalise_parameters = parameters
    StateTaskService._normalise_response = response


def _milliseconds(value: Any) -> None:
    """Turn every timestamp inside `value` into epoch milliseconds, as Step Functions reports them."""
    items = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, item in list(items):
        if isinstance(item, datetime.datetime):
            value[key] = int(item.timestamp() * 1000)
        else:
            _milliseconds(item)


def _name_lambda_errors() -> None:
    """Use Lambda's error names. For a task with a function's ARN, moto would call every error `Exception`."""
    from botocore.exceptions import ClientError
    from moto.stepfunctions.parser.api import HistoryEventType, LambdaFunctionFailedEventDetails
    from moto.stepfunctions.parser.asl.component.common.error_name.custom_error_name import CustomErrorName
    from moto.stepfunctions.parser.asl.component.common.error_name.failure_event import FailureEvent
    from moto.stepfunctions.parser.asl.component.state.exec.state_task.service.state_task_service_lambda import (
        StateTaskServiceLambda,
    )
    from moto.stepfunctions.parser.asl.component.state.exec.state_task.state_task_lambda import StateTaskLambda
    from moto.stepfunctions.parser.asl.eval.event.event_detail import EventDetails

    from_error = StateTaskLambda._from_error

    def named(self: Any, env: Any, ex: Exception) -> FailureEvent:
        if not isinstance(ex, ClientError):
            return from_error(self, env=env, ex=ex)
        error, cause = StateTaskServiceLambda._error_cause_from_client_error(ex)
        return FailureEvent(
            env=env,
            error_name=CustomErrorName(error),
            event_type=HistoryEventType.LambdaFunctionFailed,
            event_details=EventDetails(
                lambdaFunctionFailedEventDetails=LambdaFunctionFailedEventDetails(error=error, cause=cause)
            ),
        )

    StateTaskLambda._from_error = named


def _name_executions() -> None:
    from moto.stepfunctions.parser.models import StepFunctionsParserBackend

    start = StepFunctionsParserBackend.start_execution

    def start_execution(self: Any, state_machine_arn: str, name: str | None = None, *rest: Any, **more: Any) -> Any:
        return start(self, state_machine_arn, name or str(uuid.uuid4()), *rest, **more)

    StepFunctionsParserBackend.start_execution = start_execution


def _begin_as_running() -> None:
    """Give a new execution its status at once. Moto lists it before it starts it, and would fail to answer in between."""
    from moto.stepfunctions.parser.api import ExecutionStatus
    from moto.stepfunctions.parser.backend.execution import Execution

    create = Execution.__init__

    def running(self: Any, *arguments: Any, **more: Any) -> None:
        create(self, *arguments, **more)
        self.exec_status = ExecutionStatus.RUNNING

    Execution.__init__ = running


def _abort_what_is_stopped() -> None:
    """Give a stopped execution the status ABORTED. If it is stopped in a Map, moto would call it failed."""
    from moto.stepfunctions.parser.asl.eval.environment import Environment
    from moto.stepfunctions.parser.asl.eval.program_state import ProgramStopped

    set_error = Environment.set_error

    def unless_stopped(self: Any, error: Any) -> None:
        if not isinstance(self.program_state(), ProgramStopped):
            set_error(self, error)

    Environment.set_error = unless_stopped


def _pass_errors_of_states_on() -> None:
    """Let a Fail state and a Map pass on an error such as `States.Timeout`. Moto would refuse the name, and fail with another error."""
    from moto.stepfunctions.parser.asl.component.common.error_name.custom_error_name import CustomErrorName
    from moto.stepfunctions.parser.asl.component.common.error_name.error_name import ErrorName

    CustomErrorName.__init__ = ErrorName.__init__


def _wait_in_the_proxy(proxy_url: str, scale: Scale) -> None:
    """Replace moto's wait, which counts whole seconds and would never end for a fraction."""
    from moto.stepfunctions.parser.asl.component.state.wait.wait_function.wait_function import WaitFunction

    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def wake(event: Any) -> None:
        event.set()
        event.clear()

    def wait(self: Any, env: Any, wait_seconds: int) -> None:
        context = env.states.context_object.context_object_data
        name, execution = context["State"]["Name"], context["Execution"]
        seconds = scale.duration(execution["Id"], name, wait_seconds)
        state = {"state": name, "seconds": seconds, "execution": execution["Id"], "input": execution.get("Input")}
        request = urllib.request.Request(f"{proxy_url}/_emulator/wait", json.dumps(state).encode(), {"Content-Type": "application/json"})
        # In a thread of its own, because a stop must end the state.
        thread = futures.ThreadPoolExecutor(max_workers=1)
        over = thread.submit(lambda: opener.open(request).close())
        thread.shutdown(wait=False)
        over.add_done_callback(lambda _: wake(env.program_state_event))
        while env.is_running() and not over.done():
            env.program_state_event.wait(0.25)  # not for ever: it may have been woken just before
        if over.done():
            over.result()

    WaitFunction._wait_interval = wait


def _parse_definitions_once() -> None:
    """Parse each state machine once. Moto parses it for each execution, which takes longer than most of its steps."""
    from antlr4.RuleContext import RuleContext
    from moto.stepfunctions.parser.asl.parse.asl_parser import AmazonStateLanguageParser
    from moto.stepfunctions.parser.asl.parse.preprocessor import Preprocessor

    parse = AmazonStateLanguageParser.parse

    @functools.cache
    def tree(definition: str) -> Any:
        return parse(definition)[1]

    def program(definition: str) -> tuple[Any, Any]:
        return Preprocessor().visit(tree(definition)), tree(definition)

    AmazonStateLanguageParser.parse = staticmethod(program)
    RuleContext.getText = functools.cache(RuleContext.getText)
    # Executions can share these parts of a state, which store nothing in themselves. A Map does, so whole states are built again.
    for part in ("Catch", "Choices", "Parameters", "Result_selector", "Retry"):
        setattr(Preprocessor, f"visit{part}_decl", _once_for_each_node(getattr(Preprocessor, f"visit{part}_decl")))


def _once_for_each_node(visit: Any) -> Any:
    built: dict[Any, Any] = {}

    def visit_once(self: Any, node: Any) -> Any:
        if node not in built:
            built[node] = visit(self, node)
        return built[node]

    return visit_once


def _remember_paths_and_services() -> None:
    """Moto builds a parser for each use of a JSONPath, and lists its own folders for each request."""
    from moto import backends
    from moto.stepfunctions.parser.asl.component.common.path import result_path
    from moto.stepfunctions.parser.asl.utils import json_path

    for module in (json_path, result_path):
        module.parse = functools.cache(module.parse)
    services = list(backends.list_of_moto_modules())
    backends.list_of_moto_modules = lambda: services


def _scale_max_wait(scale: Scale, params: dict[str, Any], **_: Any) -> None:
    """Shorten the time for which a worker waits for a delete, but let it poll twice. After two polls every delete on MiniStack has ended.
    Otherwise the planner would wait in real time, because its clock does not change."""
    if scale.factor == 1:
        return
    payload = json.loads(params.get("Payload") or b"null")
    task = payload.get("task") if isinstance(payload, dict) else None
    if isinstance(task, dict) and "maxWaitMs" in task:
        task["maxWaitMs"] = max(round(task["maxWaitMs"] * scale.factor), _TWO_POLLS)
        params["Payload"] = json.dumps(payload).encode()


def _serve(listener: socket.socket, port: int, url: str, wait_scale: Scale) -> None:
    from moto.moto_server.werkzeug_app import DomainDispatcherApplication, create_backend_app
    from moto.server import MotoRequestHandler
    from werkzeug.serving import make_server

    app = with_pages(DomainDispatcherApplication(create_backend_app), wait_scale)
    handler = type("Handler", (MotoRequestHandler,), {"log_request": lambda *_: None, "protocol_version": "HTTP/1.1"})
    server = make_server("127.0.0.1", port, app, threaded=True, request_handler=handler, fd=listener.fileno())
    server.daemon_threads = True
    print(json.dumps({"url": url}), flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
