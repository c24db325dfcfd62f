import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { transformSync } from 'esbuild'
import { expect, it } from 'vitest'

const MIB = 1024 * 1024
const { code } = transformSync(readFileSync(new URL('./heap-growth.ts', import.meta.url)), { loader: 'ts' })

/** Runs a script after `limitHeapGrowth` in a new process, and returns the number that it prints. */
async function run(body: string, flags: string[], nodeOptions = ''): Promise<number> {
  const script = `
    import { setImmediate } from 'node:timers/promises'
    import { getHeapSpaceStatistics } from 'node:v8'
    const { limitHeapGrowth } = await import('data:text/javascript;base64,${Buffer.from(code).toString('base64')}')
    const space = (name) => getHeapSpaceStatistics().find((each) => each.space_name === name)
    limitHeapGrowth()
    ${body}`
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    [...flags, '--input-type=module', '-e', script],
    {
      env: { ...process.env, NODE_OPTIONS: nodeOptions },
    },
  )
  // V8 only prints a flag that it does not know.
  expect(stderr).toBe('')
  return Number.parseInt(stdout, 10)
}

/** Keeps replacing the objects of a cache, and returns the largest size of the young generation. */
function measureYoungBytes(flags: string[], nodeOptions?: string): Promise<number> {
  const body = `
    const cache = new Array(50_000)
    let peak = 0
    for (let count = 0; count < 400_000; count++) {
      cache[count % cache.length] = new Array(64)
      if (count % 1000 > 0) continue
      await setImmediate()
      peak = Math.max(peak, space('new_space').space_size)
    }
    console.log(peak)`
  // Pretenuring would keep the objects out of the young generation in some runs.
  return run(body, [...flags, '--no-allocation-site-pretenuring'], nodeOptions)
}

it('keeps short-lived records in the young generation after a batch of them has survived', async () => {
  const body = `
    gc()
    for (let turn = 0; turn < 3; turn++) await setImmediate()
    const create = (offset) => ({ offset, key: null });
    %PrepareFunctionForOptimization(create)
    const batch = Array.from({ length: 300 }, (_, offset) => create(offset))
    gc({ type: 'minor' })
    create(0);
    %OptimizeFunctionOnNextCall(create)
    create(0)
    console.log(Number(%InYoungGeneration(create(batch.length))))`
  const flags = ['--expose-gc', '--allow-natives-syntax', '--min-semi-space-size=16', '--max-semi-space-size=16']
  expect(await run(body, flags)).toBe(1)
  expect(await run(body, [...flags, '--allocation-site-pretenuring'])).toBe(0)
})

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
