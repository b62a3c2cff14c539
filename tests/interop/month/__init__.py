"""A month of pull requests with the real cdkd and the manual's set-up, on an emulator whose clock jumps."""
