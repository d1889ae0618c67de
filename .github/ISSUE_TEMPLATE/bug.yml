name: Something is wrong
description: A wrong verdict, a crash, or a message that you do not understand
body:
  - type: textarea
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: input
    attributes:
      label: The command that repeats it
      description: Add --verbose to your test, and copy the command under "Run it again". It has the seed.
      placeholder: ./sim test mine.lua --node-count 5 --nemesis partition --seed 7
    validations:
      required: true
  - type: textarea
    attributes:
      label: The script, or a link to the program
      render: lua
  - type: input
    attributes:
      label: Version and system
      description: What ./node --version prints, and which system you use
