"""Previews whose retained nested stack has moved to a stack of its own."""
