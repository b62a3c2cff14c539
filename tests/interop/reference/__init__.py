"""The reference preview: a stage of three stacks beside a shared platform, which the real cdkd deploys."""
