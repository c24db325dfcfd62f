/**
 * Waits for `work`, which may never finish if it waits for other nodes or for disk space. Rejects with the signal's
 * reason if that aborts first, so that an operator can cancel the startup.
 */
export function unlessStopped<Result>(work: Promise<Result>, stopSignal: AbortSignal | undefined): Promise<Result> {
  if (stopSignal === undefined) return work
  return new Promise((resolve, reject) => {
    const stop = () => reject(stopSignal.reason)
    if (stopSignal.aborted) stop()
    stopSignal.addEventListener('abort', stop, { once: true })
    work.then(resolve, reject).finally(() => stopSignal.removeEventListener('abort', stop))
  })
}
