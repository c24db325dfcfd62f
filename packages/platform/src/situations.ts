/**
 * Named situations that are rare and once led to a fault. The simulator requires each regression seed to reach its
 * situation, because any change can send a seed down a path that no longer tests the fix.
 */
let counts: Map<string, number> | undefined

/** Reports a situation if `isReached`. Has no effect outside `countSituations`. */
export function noteSituation(name: string, isReached = true): void {
  if (isReached) counts?.set(name, (counts.get(name) ?? 0) + 1)
}

/** Reports a situation unless the returned function is called: that is, if an error or a crash comes first. */
export function noteIfInterrupted(name: string, isReached = true): () => void {
  const ofRun = isReached ? counts : undefined
  noteSituation(name, isReached)
  return () => void ofRun?.set(name, (ofRun.get(name) ?? 0) - 1)
}

/** Runs `work`, and returns its result with the situations that it reached. Calls must not overlap. */
export async function countSituations<T>(work: () => Promise<T>): Promise<[T, Record<string, number>]> {
  const ofRun = new Map<string, number>()
  counts = ofRun
  try {
    return [await work(), Object.fromEntries([...ofRun].filter(([, count]) => count > 0))]
  } finally {
    counts = undefined
  }
}
