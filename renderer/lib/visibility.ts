// Runs things only while the page is visible, so that hidden windows and background tabs cost nothing.

/**
 * Calls `start` whenever the page becomes visible, and the function that it returned when the page is
 * hidden. Returns a function that ends this.
 */
export function whileVisible(start: () => () => void): () => void {
  let stop: (() => void) | undefined;
  const look = (): void => {
    const visible = document.visibilityState === 'visible';
    if (visible && stop === undefined) stop = start();
    else if (!visible && stop !== undefined) {
      stop();
      stop = undefined;
    }
  };
  document.addEventListener('visibilitychange', look);
  look();
  return () => {
    document.removeEventListener('visibilitychange', look);
    stop?.();
    stop = undefined;
  };
}

/** Repeats `work`, with a pause after each end of it. Returns a function that ends this. */
export function repeatWhileVisible(pauseMs: number, work: () => Promise<void>): () => void {
  return whileVisible(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let isStopped = false;
    const run = async (): Promise<void> => {
      await work();
      if (!isStopped) timer = setTimeout(() => void run(), pauseMs);
    };
    void run();
    return () => {
      isStopped = true;
      clearTimeout(timer);
    };
  });
}
