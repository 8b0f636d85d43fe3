# Settings of the syncer that starts with the system. What is not set keeps its default; `syncer config
# show --config` with this file lists every key with its value and where it came from. A change is taken
# after "syncer system-service stop" and "syncer system-service start".
#
# registry:
#   addresses: [http://127.0.0.1:30100]
#
# Other sites: "syncer invite" at one, "syncer join CODE" at the other.

# What a task of Windows prints is lost, so the log is in the file syncer.log beside this one.
log:
  file: true
