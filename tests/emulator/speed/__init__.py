"""Saves processor time in the parts of the emulator, without changing an answer. The installed packages stay as they are."""
