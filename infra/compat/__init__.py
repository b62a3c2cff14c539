"""What the templates and the installer know of older releases. The other files of infra/ know today's forms only."""
