import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { runSeed } from './swarm.ts'
import { shareWorkload } from './workload/share.ts'
import { streamsWorkload } from './workload/streams.ts'

const SIM = join(import.meta.dirname, '..', 'bin', 'sim.js')

// The command runs the seed first in a new process, from a bundle. Here it runs after another seed, and vitest loads the modules.
it.each([shareWorkload, streamsWorkload])(
  'replays a seed of $name as it ran under the test runner',
  async (workload) => {
    await runSeed(workload, 2)
    const { traceHash } = await runSeed(workload, 0)
    const { stdout } = await promisify(execFile)(process.execPath, [SIM, workload.name, '--seed', '0'])
    expect(stdout).toContain(`trace ${traceHash}`)
  },
)
