version: v2
modules:
  - path: .
lint:
  use: [STANDARD]
  except: [RPC_REQUEST_STANDARD_NAME, RPC_RESPONSE_STANDARD_NAME, RPC_REQUEST_RESPONSE_UNIQUE]
# Sites of the last release, whose commit `check:proto` names, must still read our messages.
breaking:
  use: [WIRE]
