import { inspect } from 'node:util'
import { runSeed } from '../swarm.ts'
import { workloads } from '../workloads.ts'
import type { SeedResult } from './sweep.ts'
import type { SeedRequest } from './worker-process.ts'

/** The main function of a worker process: runs the seeds that the sweep sends, until the sweep disconnects. */
export function serveSeeds(): void {
  // Ignore signals, which a terminal sends to the whole process group, so that the sweep can let running seeds finish.
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined)
  // Skip stack traces, because simulated faults create thousands of errors per seed. A replay with `--seed` shows the
  // stack of a failure.
  Error.stackTraceLimit = 0
  let reportedMs = 0
  process.on('message', async ({ workload: name, seed }: SeedRequest) => {
    const workload = workloads.find((each) => each.name === name)
    if (workload === undefined) throw new Error(`there is no workload ${name}`)
    const outcome = await runSeed(workload, seed).then(
      ({ counts }) => ({ failure: undefined, counts }),
      (error: unknown) => ({ failure: inspect(error) }),
    )
    const { user, system } = process.cpuUsage()
    const cpuMs = (user + system) / 1000 - reportedMs
    reportedMs += cpuMs
    process.send?.({ cpuMs, ...outcome } satisfies SeedResult)
  })
}
