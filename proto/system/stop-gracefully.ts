// Stops this process as SIGTERM would. On Windows, a signal from outside runs no handlers.

export function stopGracefully(): void {
  // Without a handler, the program has not started yet.
  if (!process.emit('SIGTERM')) process.exit();
}
