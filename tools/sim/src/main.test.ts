// @module-tag sim
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { runSeed } from './swarm.ts'
import { shareWorkload } from './workload/share.ts'
import { streamsWorkload } from './workload/streams.ts'
import { tieredWorkload } from './workload/tiered.ts'

const SIM = join(import.meta.dirname, '..', 'bin', 'sim.js')

// The command runs the seed from a bundle, as the first seed of a new process. This test runs it under vitest, after
// another seed. Both runs must have the same trace.
for (const workload of [tieredWorkload, shareWorkload, streamsWorkload]) {
  const tags = workload === tieredWorkload ? [] : ['long']
  it(`the command replays a '${workload.name}' seed exactly as it ran under the test runner`, { tags }, async () => {
    await runSeed(workload, 2)
    const { traceHash } = await runSeed(workload, 0)
    const { stdout } = await promisify(execFile)(process.execPath, [SIM, workload.name, '--seed', '0'])
    expect(stdout).toContain(`trace ${traceHash}`)
  })
}
