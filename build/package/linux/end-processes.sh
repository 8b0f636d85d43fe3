# shellcheck shell=sh
# end-processes.sh UNIT: ends what the daemon has left in the control group of UNIT. After a failure, the gateway stays
# for its open calls. No KillMode of systemd can make that exception.

# The caller is UNIT itself, or another unit of the same slice.
group=$(sed -nE "/^0::|:name=systemd:/ { s|[^/]*\$|${1:?}|p; q; }" /proc/self/cgroup)
files=$(grep -lsxF "${group:?}" /proc/[0-9]*/cgroup)

for file in $files; do
  process=${file%/cgroup}
  pid=${process#/proc/}
  if [ "$pid" = $$ ] || ! read -r name <"$process/comm"; then continue; fi
  if [ "$name" = syncer-gateway ]; then
    # It may have been frozen together with the daemon.
    kill -CONT "$pid"
    [ "$SERVICE_RESULT" = success ] || continue
    # The gateway resets its calls, so that no caller takes half an answer for a whole one.
    kill -TERM "$pid" && sleep 1
  fi
  kill -KILL "$pid"
done 2>/dev/null
exit 0
