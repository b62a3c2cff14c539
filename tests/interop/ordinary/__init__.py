"""The previews of an ordinary team, which the real CDK synthesizes, and which the team deletes as the guides say."""
