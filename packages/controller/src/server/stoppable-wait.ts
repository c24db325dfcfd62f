/**
 * Waits for `work`, which may never end: for other nodes, or for room on a disk. Rejects with the reason of the signal where that comes
 * first, so that an operator who does not want this start any more is not held up.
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
