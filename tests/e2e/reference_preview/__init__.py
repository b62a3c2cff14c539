"""The reference preview (tests/reference) on the emulator, without cdkd.

    deploy_platform(emulator, at=days_ago(30))
    preview = deploy_preview(emulator, "Preview-7", at=days_ago(5))
    preview.push("failed-in-api", at=days_ago(1))
    assert preview.contents.lost() == set()
"""

from .replay import Replay, days_ago, deploy_platform, deploy_preview

__all__ = ["Replay", "days_ago", "deploy_platform", "deploy_preview"]
