// The scheduled task that starts the daemon with Windows. It is not a service, because Node does not support
// the protocol of the service manager. It is defined in XML, because tasks that `schtasks` creates from
// options end after three days and do not start on battery power.

/** Returns the lines. `application` is where it is installed, `state` holds data and settings; both as XML text. */
export function taskLines(application: string, state: string): readonly string[] {
  const resources = `${application}\\resources`;
  return [
    '<?xml version="1.0" encoding="UTF-16"?>',
    '<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">',
    // No repetition, which would undo a requested stop. `syncer system-service run` restarts a daemon that fails.
    '<Triggers><RegistrationTrigger/><BootTrigger/></Triggers>',
    // LocalService: few rights on this machine, none on others.
    '<Principals><Principal id="daemon"><UserId>S-1-5-19</UserId></Principal></Principals>',
    '<Settings>',
    '<ExecutionTimeLimit>PT0S</ExecutionTimeLimit>',
    '<DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries>',
    '<StopIfGoingOnBatteries>false</StopIfGoingOnBatteries>',
    // A start is only requested while no daemon answers. It must not be lost to one that is still exiting.
    '<MultipleInstancesPolicy>StopExisting</MultipleInstancesPolicy>',
    // Normal; a task has less by default, and a daemon that is late counts as failed in the pool.
    '<Priority>5</Priority>',
    '</Settings>',
    '<Actions Context="daemon"><Exec>',
    `<Command>${resources}\\node\\node.exe</Command>`,
    `<Arguments>"${resources}\\daemon\\index.js" system-service run --config "${state}\\syncer.yaml" --data-dir "${state}"</Arguments>`,
    '</Exec></Actions>',
    '</Task>',
  ];
}
