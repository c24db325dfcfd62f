/** The result of running one seed. */
export interface SeedResult {
  /** CPU time of the whole worker process, including compilation and garbage collection. */
  readonly cpuMs: number
  /** The failure report, or `undefined` if the seed passed. */
  readonly failure: string | undefined
  /** The counts in the report of a seed that passed. */
  readonly counts?: Readonly<Record<string, number>>
}

/** Runs one seed at a time. */
export interface SeedRunner {
  run(workload: string, seed: number): Promise<SeedResult>
  close(): void
}

/**
 * A sweep's progress on one workload. When the sweep ends, it has run `count` consecutive seeds, starting at the first
 * seed.
 */
export interface WorkloadProgress {
  readonly workload: string
  count: number
  cpuMs: number
  readonly failedSeeds: number[]
}

export interface SweepOptions {
  readonly workloads: readonly string[]
  readonly firstSeed: number
  /** The maximum number of seeds per workload. */
  readonly countMax: number
  /** No further seed starts once the finished ones have taken this much CPU time. */
  readonly cpuMsMax: number
  readonly runners: readonly SeedRunner[]
  /** No further seed starts once this returns true. Running seeds finish, so that the ranges have no gaps. */
  readonly isStopped: () => boolean
  readonly onResult: (progress: Readonly<WorkloadProgress>, seed: number, result: SeedResult) => void
}

/** Runs seeds on all runners, and gives each workload the same share of CPU time. */
export async function sweep(options: SweepOptions): Promise<WorkloadProgress[]> {
  const { firstSeed, countMax, cpuMsMax, isStopped, onResult } = options
  const queues = options.workloads.map((workload) => {
    const progress: WorkloadProgress = { workload, count: 0, cpuMs: 0, failedSeeds: [] }
    return { progress, startedCount: 0 }
  })
  let cpuMs = 0
  const work = async (runner: SeedRunner) => {
    while (!isStopped() && cpuMs < cpuMsMax) {
      const [queue] = queues
        .filter(({ startedCount }) => startedCount < countMax)
        .sort((left, right) => left.progress.cpuMs - right.progress.cpuMs || left.startedCount - right.startedCount)
      if (queue === undefined) return
      const { progress } = queue
      const seed = firstSeed + queue.startedCount
      queue.startedCount += 1
      const result = await runner.run(progress.workload, seed)
      progress.count += 1
      progress.cpuMs += result.cpuMs
      cpuMs += result.cpuMs
      if (result.failure !== undefined) progress.failedSeeds.push(seed)
      onResult(progress, seed, result)
    }
  }
  await Promise.all(options.runners.map(work))
  return queues.map(({ progress }) => progress)
}
