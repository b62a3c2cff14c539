"""Previews with things that `delete-everything` must judge: imported, protected, shared, replaced and rescued ones."""
