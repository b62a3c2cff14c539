# All commands of this repository. `make` lists them.
#
# All checkouts share one target directory and one Python environment, which are outside the checkout. To move them, set:
#   CARGO_TARGET_DIR (default ~/.cache/ebb/target)    EBB_VENV (default ~/.cache/ebb/venv)
# To add a command, add a target with a `## text` to the section where it belongs.

CARGO_TARGET_DIR ?= $(HOME)/.cache/ebb/target
EBB_VENV ?= $(HOME)/.cache/ebb/venv
export CARGO_TARGET_DIR EBB_VENV

# Compiles only the used part of the AWS clients, so a cold build takes a quarter of the time. `make release` does without it.
export RUSTC_WRAPPER ?= $(CURDIR)/.ci/rustc

# Not PYTHON, with which a user chooses the Python that .ci/setup makes the environment from.
PY := $(EBB_VENV)/bin/python -B
# Its options are in pytest.ini.
PYTEST := $(PY) -m pytest
# Most tests of a file share an emulator, so a file runs in one process. tests/conftest.py says how many there are.
SIDE_BY_SIDE := -n auto --dist loadfile --no-loadscope-reorder
FUNCTIONS := planner worker lock-keeper finalizer console
# The commands with a long run have an optimised build. All others share one that compiles faster.
OPTIMISED := --config=.ci/optimised.toml
# Cargo's options for those others. .ci/run gives them the optimised build, because it needs that one anyway.
EBB_BUILD ?=
CARGO_TEST := --workspace --no-fail-fast
# The packages are installed while Rust compiles: .ci/setup FILE… -- COMMAND…
EMULATOR := infra/requirements.txt tests/emulator/requirements.txt
REQUIREMENTS := $(EMULATOR) tests/requirements.txt
CHECKERS := .ci/requirements.txt
UNTAGGABLE := (cd infra/cdk && JSII_DEPRECATED=quiet node_modules/.bin/tsx untaggable.ts)
COMPILE := $(PY) .ci/compile.py
# With ebb-testing, the tests use the other crates that the demo compiles.
OF_DEMO := $(addprefix --package=ebb-,planner worker lock-keeper finalizer dashboard cli testing)
COMPILE_ALL := .ci/setup $(REQUIREMENTS) -- $(COMPILE) --workspace --bins --tests --examples

SCENARIO ?=
FLAGS ?=
SUITE ?=
ROUNDS ?= 2
SEED ?=
ONLY ?=
APP ?= ebb
BUCKET ?=
REGION ?=
PARAMS ?=
NAME ?=
CLIENT ?=

# Commands that call make again print nothing about folders.
MAKEFLAGS += --no-print-directory
.DEFAULT_GOAL := help
.PHONY: help
help: ## this list
	@awk -F ':.*## ' '/^##@/ { printf "\n%s\n", substr($$0, 5) } /^[a-z0-9-]+:.*## / { printf "  make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)
	@echo

##@ Try and test

.PHONY: setup
setup: ## check the toolchains and make the Python environment; the other commands do this when they need it
	@.ci/setup $(REQUIREMENTS)

.PHONY: demo
demo: wrapper ## watch the command ebb tear a stack down on an emulated AWS; SCENARIO=stuck|held|expired|stop|shared|defaults
	@# Without default features, the worker has only the services of the demo's stack. That halves the time of a first build.
	@# The scenario defaults has a database, so it gets the whole worker. With ebb-providers, that is the very one that the tests use.
	@.ci/setup $(EMULATOR) -- $(COMPILE) $(OF_DEMO) --bins $(if $(filter defaults,$(SCENARIO)),--package=ebb-providers,--no-default-features) $(EBB_BUILD)
	@$(PY) tests/demo $(SCENARIO)

.PHONY: demo-arm64
demo-arm64: ## run the demo and the doctor's teardown with the zips that make deploy installs; needs Linux, and qemu-user unless that is on arm64
	@.ci/setup $(EMULATOR)
	@$(PY) tests/demo/arm64.py --check
	@$(MAKE) build command
	@$(PY) tests/demo/arm64.py "$(CARGO_TARGET_DIR)/dist/build"

.PHONY: console
console: binaries ## use the dashboards in a browser, on an emulated AWS; FLAGS=--test lets a headless Chromium do it
	@$(PY) tests/console $(FLAGS)

.PHONY: nights
nights: binaries ## two nights of 50 stacks on an emulated AWS, then ebb history and ebb list; FLAGS=--stay leaves it running
	@$(PY) tests/nights $(FLAGS)

.PHONY: check
check: lint compiled ## the linters and the Rust tests of make test
	cargo test $(CARGO_TEST) $(EBB_BUILD) --quiet

PART ?=
# Its arguments are the tier and more options for cargo. Some tests run make, which must not inherit the variables of this command line.
tier = unset MAKEFLAGS MAKELEVEL; $(PY) .ci/suite $1 "$(PART)" "$(CARGO_TEST) $2" $(PYTEST) --no-header --durations=10 $(SIDE_BY_SIDE)

.PHONY: test
test: compiled ## the quick tests: Rust with a short simulation, and those of tests/quick.txt; PART=2/3 runs the second third
	@$(call tier,quick,$(EBB_BUILD))

.PHONY: test-slow
test-slow: wrapper ## all other tests that a change must pass, with an optimised build; PART=2/3 runs the second third
	@$(COMPILE_ALL) $(OPTIMISED)
	@$(call tier,slow,$(OPTIMISED))

CRATE ?= engine
TEST ?=
.PHONY: unit
unit: wrapper setup ## the unit tests of one crate, or some of them: CRATE=engine TEST=waves::
	@$(PY) .ci/aws_client.py
	cargo test $(EBB_BUILD) --package ebb-$(CRATE) --lib -- $(TEST)

# If no file matches, pytest names the missing one. Without a path, it would run all tests.
SUITE_FILES = $(or $(wildcard tests/e2e/test_$(SUITE).py tests/tooling/test_$(SUITE).py),tests/e2e/test_$(SUITE).py)
.PHONY: e2e
e2e: binaries ## end-to-end tests only; SUITE=stop runs tests/e2e/test_stop.py
	$(PYTEST) $(if $(SUITE),-v $(SUITE_FILES),-q $(SIDE_BY_SIDE) tests/e2e)

.PHONY: chaos
chaos: binaries ## teardowns with faults: throttling, killed functions, stops, failed lock renewals, lost replies; ROUNDS=2 SEED=<a seed to replay>
	@$(PY) tests/chaos --rounds $(ROUNDS) $(if $(SEED),--seed $(SEED)) $(SCENARIO)

CDKD ?=
.PHONY: interop
interop: binaries tests/interop/node_modules infra/cdk/node_modules ## let a real cdkd deploy small CDK apps and play histories of previews on the emulator, and tear them down: CDKD=<command>, default the newest npm package; ONLY=<apps, histories, coming-back, retained-nested, origins, construct, reference, month, month-by-age, or the name of a history>; SEED=<that of the first random history> (needs Node, and libfaketime for the month)
	@CDKD="$(CDKD)" SEED="$(SEED)" $(PY) tests/interop $(ONLY)

.PHONY: conformance
conformance: binaries tests/interop/node_modules ## try Ebb in a sandbox account, which costs money, and write evidence.json: ACCOUNT=<id, or emulator> [SLOW=1] [CDKD=<command>] (needs Node)
	$(call only,ACCOUNT SLOW CONFIRM CDKD FAULTS,tests/conformance/README.md describes them)
	@# make gives the variables of its command line to the program. With exec, the program gets the signals of make.
	@exec $(PY) tests/conformance

.PHONY: replay
replay: wrapper setup ## name where Ebb's rules for errors and the emulator's refusals differ from an evidence.json: EVIDENCE=<file>
	@test -f "$(EVIDENCE)" || { echo "make replay EVIDENCE=<an evidence.json of make conformance>" >&2; exit 2; }
	@$(PY) .ci/aws_client.py
	@export EVIDENCE="$$(realpath "$(EVIDENCE)")"; \
		cargo test --quiet $(EBB_BUILD) --package ebb-providers --lib -- --nocapture the_rules_agree_with_the_evidence; rules=$$?; \
		$(PYTEST) -q tests/e2e/test_conformance_replay.py -k the_emulator_agrees && exit $$rules

tests/interop/node_modules: tests/interop/package.json tests/interop/package-lock.json
	@cd tests/interop && npm ci --silent --ignore-scripts

infra/cdk/node_modules: infra/cdk/package.json infra/cdk/package-lock.json
	@cd infra/cdk && npm ci --silent

.PHONY: screenshots
screenshots: binaries ## make the pictures for the README, docs/images/*.png; needs Chromium
	@python3 -B tests/screenshots
	@$(PY) tests/console --pictures

SEEDS ?= 20000
.PHONY: soak
soak: wrapper ## simulate many teardowns, and many lives of stacks, with random faults of AWS, S3 and Lambda: SEEDS=20000
	@cargo run $(OPTIMISED) --bin soak -- --seeds $(SEEDS)
	@cargo run $(OPTIMISED) --bin soak -- --lives --seeds $$(($(SEEDS) / 20 + 2))

.PHONY: model
model: wrapper ## model-check the lock: every order of what two runs, a keeper, cdkd and an operator do
	@cargo run $(OPTIMISED) --quiet --bin model

PROFILE ?= dev
BUILT = $(CARGO_TARGET_DIR)/$(if $(filter dev,$(PROFILE)),debug,$(PROFILE))
.PHONY: bench
bench: wrapper setup ## measure duration of teardowns, planner time, S3 requests, start of the functions, overhead; writes bench/*.json to the target directory; PROFILE=release; CDKD=<command> also times cdkd; ONLY=<makespan, planner, lock, scale, accounts, history, commands, growth, keys, largest, night, previews, restore, trips, trips-empty or trips-previews>
	@cargo build $(OPTIMISED) --quiet --profile $(PROFILE) $(addprefix --bin ,$(FUNCTIONS) ebb bench bare)
	@$(if $(filter-out commands growth keys largest night previews restore trips trips-%,$(or $(ONLY),all)),"$(BUILT)/bench" $(filter-out commands growth keys largest night previews restore trips trips-%,$(ONLY)))
	@$(if $(ONLY),,$(PY) tests/start "$(BUILT)")
	@$(if $(ONLY),,$(PY) tests/overhead "$(BUILT)")
	@$(if $(ONLY),,$(if $(CDKD),CDKD="$(CDKD)" $(PY) tests/overhead/beside_cdkd.py "$(BUILT)"))
	@$(if $(filter commands,$(or $(ONLY),commands)),CDKD="$(CDKD)" $(PY) tests/overhead/commands.py "$(BUILT)")
	@$(if $(filter growth,$(ONLY)),$(PY) tests/overhead/growth.py "$(BUILT)")
	@$(if $(filter keys,$(or $(ONLY),keys)),$(PY) tests/overhead/keys.py "$(BUILT)")
	@$(if $(filter largest,$(ONLY)),cargo build --quiet --release --package ebb-planner && $(PY) tests/overhead/largest.py "$(BUILT)" "$(CARGO_TARGET_DIR)/release/planner")
	@$(if $(filter night,$(or $(ONLY),night)),CDKD="$(CDKD)" $(PY) tests/overhead/night.py "$(BUILT)")
	@$(if $(filter previews,$(ONLY)),CDKD="$(CDKD)" $(PY) tests/overhead/pull_requests.py "$(BUILT)")
	@$(if $(filter restore,$(or $(ONLY),restore)),$(PY) tests/overhead/restore.py "$(BUILT)")
	@$(if $(filter trips trips-%,$(or $(ONLY),trips)),CDKD="$(CDKD)" $(PY) tests/overhead/trips.py "$(BUILT)" $(patsubst trips-%,--bucket=%,$(filter trips-%,$(ONLY))))

RELEASED = $(CARGO_TARGET_DIR)/unchanged/$(shell uname -m)-unknown-linux-gnu/dist
.PHONY: bench-release
bench-release: setup ## measure size, start, memory and overhead of the functions that `make release` has built for this machine; CDKD=<command> also times cdkd
	@test -x "$(RELEASED)/worker" || { echo "There is no release for this machine. On Linux, build one with: make release" >&2; exit 2; }
	@$(PY) tests/start "$(RELEASED)"
	@$(PY) tests/overhead "$(RELEASED)"
	@$(if $(CDKD),CDKD="$(CDKD)" $(PY) tests/overhead/beside_cdkd.py "$(RELEASED)")

.PHONY: mutants
mutants: wrapper setup ## break rules of a teardown on purpose, one by one, and check that a test fails; ONLY=<names from tests/mutants/mutants.toml>; PART=2/16
	@$(PY) tests/mutants $(if $(PART),--part $(PART)) $(ONLY)

.PHONY: lint
lint: wrapper setup python ## check formatting, clippy, Python, state machines, templates, policies, events
	cargo fmt --all --check
	@# cargo fmt does not find the files that a macro includes.
	rustfmt --edition 2024 --check functions/catalog/src/services/*.rs
	@$(PY) .ci/aws_client.py
	cargo clippy --quiet --locked --workspace --all-targets -- --deny warnings
	$(PY) infra/check.py
	@$(PY) tests/mutants --check > /dev/null

.PHONY: python
python: ## check the Python files with ruff and mypy, in seconds; FLAGS=--fix lets ruff correct what it can
	@.ci/setup $(REQUIREMENTS) $(CHECKERS)
	$(PY) .ci/check_python.py $(FLAGS)

.PHONY: wrapper
wrapper: # each command that compiles AWS clients depends on this warning
	@.ci/check-wrapper || true

.PHONY: compiled
compiled: wrapper # all programs and Rust tests
	@$(COMPILE_ALL) $(EBB_BUILD)

.PHONY: binaries
binaries: wrapper # the functions and the command for the demo and the tests, in the profile of the unit tests
	@.ci/setup $(REQUIREMENTS) -- $(COMPILE) $(addprefix --bin ,$(FUNCTIONS) ebb selftest) $(EBB_BUILD)

.PHONY: command
command: wrapper # only ebb. With the demo's packages, its crates have the same features, so neither compiles them again after the other.
	@.ci/setup -- python3 -B .ci/compile.py $(OF_DEMO) --bin ebb --no-default-features $(EBB_BUILD)

.PHONY: clean
clean: ## remove the build results and the Python environment, if Ebb or Cargo has made their folders
	@.ci/folder remove CARGO_TARGET_DIR; target=$$?; .ci/folder remove EBB_VENV && exit $$target

##@ Build and deploy

.PHONY: build
build: wrapper ## build the functions for arm64 Lambda and the templates, ready to deploy
	@EBB_WRAPPER_CHECKED=1 infra/build

CARGO_BIN = $(or $(CARGO_INSTALL_ROOT),$(CARGO_HOME),$(HOME)/.cargo)/bin
.PHONY: install
install: command ## install the command ebb in ~/.cargo/bin, or in the folder bin of CARGO_INSTALL_ROOT=<folder>
	@mkdir -p "$(CARGO_BIN)" && install "$(CARGO_TARGET_DIR)/debug/ebb" "$(CARGO_BIN)/ebb"
	@echo "Installed $(CARGO_BIN)/ebb."
	@[ "$$(command -v ebb)" -ef "$(CARGO_BIN)/ebb" ] || echo "To run it as ebb, put $(CARGO_BIN) at the start of your PATH."

# make ignores a variable that no command reads, takes the last of two values, and takes a stray word for the next command. A
# guardrail or a region that is given so would have no effect. `only` stops at these; its argument names the variables of a command.
OF_TOOLS := AWS_% CARGO% EBB_% RUST% PYTHON PIP_% SSL_% %_PROXY %_proxy PATH HOME TMPDIR SHELL LANG LC_% CC CFLAGS
unused = $(filter-out $1 $(OF_TOOLS),$(foreach name,$(.VARIABLES),$(if $(filter command,$(origin $(name))),$(name))))
twice = $(foreach name,$1,$(if $(word 2,$(filter $(name)=%,$(shell ps -ww -o args= -p $$PPID 2>/dev/null))),$(name)))
stray = $(filter-out $(shell sed -n 's/^\.PHONY: //p' Makefile),$(MAKECMDGOALS))
# Another Makefile passes all its own variables on.
complain = $(if $(filter 0,$(MAKELEVEL)),$(error $1),$(warning $1))
only = $(if $(unused),$(call complain,make $@ does not use $(unused). It takes $1 and AWS_REGION. $2))$(if $(strip $(twice)),$(error \
	$(strip $(twice)) is given twice. Give it once))$(if $(stray),$(error $(stray) is no command of make. $2))
# Only PARAMS with a variable or a command in it needs the shell.
ARGUMENTS = $(if $(findstring $$,$(PARAMS))$(findstring `,$(PARAMS)),$(PARAMS),--make-params '$(subst ','\'',$(PARAMS))')

.PHONY: deploy
deploy: wrapper ## build and install Ebb, or update it: [APP=ebb] [PARAMS="Previews=Shop-pr-{number}-* …"] [BUCKET=<bucket for the code>]
	$(call only,APP PARAMS BUCKET,Parameters go into one pair of quotes: PARAMS="DenyStacks=Prod* MaxStacks=9")
	@EBB_WRAPPER_CHECKED=1 APP="$(APP)" BUCKET="$(BUCKET)" infra/deploy $(ARGUMENTS)

.PHONY: undeploy
undeploy: ## remove Ebb, unless one of its executions is running: [APP=ebb]
	$(call only,APP,Another app is named with APP=<name>)
	@infra/undeploy "$(APP)"

ARCHITECTURES ?= arm64 x86_64
.PHONY: release
release: setup ## build the folder to publish from unchanged crates, and follow its guide on the emulator: [ARCHITECTURES="arm64 x86_64"]
	@ARCHITECTURES="$(ARCHITECTURES)" infra/build release
	@$(PY) tests/trial "$(CARGO_TARGET_DIR)/dist/ebb-$$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)$(if $(filter dev,$(EBB_PROFILE)),-dev)"

.PHONY: cdk
cdk: wrapper ## test the CDK construct of infra/cdk and synthesize its example (needs Node 26)
	@EBB_WRAPPER_CHECKED=1 EBB_PROFILE=dev infra/build
	@cd infra/cdk && npm ci --silent && export RELEASE="$(CARGO_TARGET_DIR)/dist/build" && npm test && npm run synth
	@$(UNTAGGABLE) | diff - functions/catalog/untaggable.txt || { echo "aws-cdk-lib has changed: make untaggable" >&2; exit 1; }

.PHONY: workflows
workflows: .ci/node/node_modules ## check the GitHub workflows and the action with actionlint and zizmor (needs Node 26)
	@.ci/setup $(CHECKERS)
	node .ci/node/workflows.mjs
	node .ci/node/previews.mjs
	$(EBB_VENV)/bin/zizmor --offline --quiet --strict-collection .github/workflows .github/actions/teardown/action.yml

.PHONY: rights
rights: .ci/node/node_modules ## check the tables of rights in tests/rights.md against the templates, with an IAM simulator (needs Node 26)
	@.ci/setup infra/requirements.txt
	node .ci/node/rights.mjs $(EBB_VENV)/bin/python

.PHONY: machines
machines: .ci/node/node_modules ## check the state machines with AWS's language service for the Amazon States Language (needs Node 26)
	node .ci/node/machines.mjs

.ci/node/node_modules: .ci/node/package.json .ci/node/package-lock.json
	@cd .ci/node && npm ci --silent --ignore-scripts

.PHONY: type
type: setup ## write the first version of a native delete, with its test: NAME=AWS::Service::Type [CLIENT=aws-sdk-…]
	@$(PY) functions/providers/new_type.py "$(NAME)" "$(CLIENT)"

.PHONY: registry
registry: setup ## update functions/catalog/registry.json from the CloudFormation schemas of the pinned cfn-lint
	@$(PY) functions/catalog/registry.py

.PHONY: untaggable
untaggable: ## update functions/catalog/untaggable.txt: the types that Tags.of of the pinned aws-cdk-lib does not reach (needs Node 26)
	@cd infra/cdk && npm ci --silent
	@$(UNTAGGABLE) > functions/catalog/untaggable.txt

.PHONY: schemas
schemas: wrapper ## update the JSON schemas of the inputs (events/*.schema.json) and the pages of flags, fields and results
	@EBB_WRITE_SCHEMAS=1 cargo test --quiet --package ebb-render --package ebb-cli --lib -- schemas forms page_of_flags

.PHONY: fixtures
fixtures: binaries ## after a stored form got a new version: record what the functions store, in tests/released/next
	EBB_WRITE_FIXTURES=1 $(PYTEST) -q tests/e2e/test_stored_forms.py

.PHONY: types
types: ## update docs/reference/supported-types.md, the delete policies and the templates from the resource types
	@cargo run --quiet --package ebb-catalog --bin types
	@$(MAKE) templates

.PHONY: templates
templates: setup ## update infra/template.yaml, infra/target-role.yaml, infra/teardown.asl.json, infra/interface.json and docs/reference/parameters.md from infra/*.source.* and the delete policies
	@$(PY) infra/render.py
	@$(PY) .ci/parameters_page.py

.PHONY: selftest
selftest: wrapper ## check that a bucket supports what the lock needs (writes and deletes objects under ebb/selftest/): BUCKET=… [REGION=…]
	@test -n "$(BUCKET)" || { echo "make selftest BUCKET=<state bucket>" >&2; exit 2; }
	@# Version 2 of the AWS CLI exports the credentials of every way to sign in, also of SSO and of credential processes.
	@aws sts get-caller-identity >/dev/null && eval "$$(aws configure export-credentials --format env 2>/dev/null)" && \
		cargo run --quiet --bin selftest -- "$(BUCKET)" $(REGION)
