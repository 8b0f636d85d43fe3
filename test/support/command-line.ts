// The entry through which `askSyncer` loads the command line of the built program.

export { runCli } from '../../daemon/cli/run-cli.ts';
