import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { transformSync } from 'esbuild'
import { expect, it } from 'vitest'

const MIB = 1024 * 1024
const { code } = transformSync(readFileSync(new URL('./heap-growth.ts', import.meta.url)), { loader: 'ts' })

/** Keeps replacing the objects of a cache in a new process, and returns the largest size of its young generation. */
async function measureYoungBytes(flags: string[], nodeOptions = ''): Promise<number> {
  const script = `
    import { setImmediate } from 'node:timers/promises'
    import { getHeapSpaceStatistics } from 'node:v8'
    const { limitHeapGrowth } = await import('data:text/javascript;base64,${Buffer.from(code).toString('base64')}')
    limitHeapGrowth()
    const cache = new Array(50_000)
    let peak = 0
    for (let count = 0; count < 400_000; count++) {
      cache[count % cache.length] = new Array(64)
      if (count % 1000 > 0) continue
      await setImmediate()
      peak = Math.max(peak, getHeapSpaceStatistics().find((space) => space.space_name === 'new_space').space_size)
    }
    console.log(peak)`
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    // Pretenuring would keep the objects out of the young generation in some runs.
    [...flags, '--no-allocation-site-pretenuring', '--input-type=module', '-e', script],
    {
      env: { ...process.env, NODE_OPTIONS: nodeOptions },
    },
  )
  // V8 only prints a flag that it does not know.
  expect(stderr).toBe('')
  return Number.parseInt(stdout, 10)
}

it('lets the young generation grow to 32 MiB and no further', async () => {
  const youngMib = (await measureYoungBytes([])) / MIB
  // V8 can add a few pages, but its next step would be 64 MiB.
  expect(youngMib).toBeGreaterThan(24)
  expect(youngMib).toBeLessThan(48)
})

it("keeps the user's size of the young generation", async () => {
  expect(await measureYoungBytes(['--max_semi_space_size=32'])).toBeGreaterThan(48 * MIB)
  expect(await measureYoungBytes([], '--max-semi-space-size=32')).toBeGreaterThan(48 * MIB)
})
