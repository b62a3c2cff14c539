"""The parts of the step that `teardown.py` runs. They use only Python's own library, because the action installs nothing."""
