/** A broker that can hold replicas. Brokers with the same `host` are on one machine. */
export interface Place {
  readonly id: number
  readonly rack: string | null
  readonly host: string
}

export interface PlacedPartition {
  readonly topic: string
  readonly partition: number
  /** The replicas, with the preferred leader first. */
  readonly replicas: readonly number[]
}

/**
 * A computation that pauses often, so that its caller can yield to the event loop in between. The result is the
 * generator's return value.
 */
export type Steps<Result> = Generator<void, Result, void>

/** Runs all steps without a pause, and returns their result. */
export function runSteps<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next()
    if (step.done) return step.value
  }
}
