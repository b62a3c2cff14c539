"""The input `previews`: deletes the previews whose pull requests are closed. Ebb's functions and its command know nothing of GitHub."""
