import type { Clock } from '@ottla/platform'
import { World } from '@ottla/platform/simulated'
import type { AppendResult } from '@ottla/storage'
import { expect, it } from 'vitest'
import { failedProduce } from '../failed-produce.ts'
import { ProduceWaits } from './produce-waits.ts'

function resultAt(lastOffset: number): AppendResult {
  return { ...failedProduce('NONE'), baseOffset: lastOffset, lastOffset, isDuplicate: false }
}

/** A test fixture that records each wait's result (an offset or an error), and counts completions and timers. */
class Bench {
  readonly waits: ProduceWaits
  readonly told: unknown[] = []
  answers = 0
  timers = 0

  constructor(clock: Clock) {
    const setTimer: Clock['setTimer'] = (delayMs, ring) => {
      this.timers += 1
      const timer = clock.setTimer(delayMs, () => {
        this.timers -= 1
        ring()
      })
      const cancel = () => {
        this.timers -= 1
        timer.cancel()
      }
      return { ...timer, cancel }
    }
    this.waits = new ProduceWaits({ ...clock, setTimer }, (result) => {
      this.answers += 1
      return { ...result, logStartOffset: 5 }
    })
  }

  add(lastOffset: number, timeoutMs = 1_000): void {
    void this.waits.add(resultAt(lastOffset), timeoutMs).then(({ errorName, baseOffset, logStartOffset }) => {
      this.told.push(errorName === 'NONE' ? [baseOffset, logStartOffset] : [lastOffset, errorName])
    })
  }
}

async function withBench(body: (bench: Bench, world: World) => Promise<void>): Promise<void> {
  const world = new World('produce waits')
  await world.run(() => body(new Bench(world.node('broker').platform.clock), world))
}

it('completes the waits below the high watermark, and the others later', () =>
  withBench(async (bench, world) => {
    for (const lastOffset of [3, 4, 9]) bench.add(lastOffset)
    bench.waits.settle(4)
    await world.sleep(1)
    expect(bench.told.splice(0)).toEqual([[3, 5]])
    bench.waits.settle(10)
    bench.waits.settle(11)
    await world.sleep(1)
    expect(bench.told).toEqual([
      [4, 5],
      [9, 5],
    ])
    expect([bench.answers, bench.timers]).toEqual([3, 0])
  }))

it('times out each wait separately', () =>
  withBench(async (bench, world) => {
    bench.add(3, 100)
    bench.add(4, 300)
    await world.sleep(200)
    expect(bench.told).toEqual([[3, 'REQUEST_TIMED_OUT']])
    bench.waits.settle(10)
    await world.sleep(200)
    expect(bench.told.slice(1)).toEqual([[4, 5]])
    expect([bench.answers, bench.timers]).toEqual([1, 0])
  }))

it('fails all waits exactly once', () =>
  withBench(async (bench, world) => {
    bench.add(3)
    bench.add(4)
    bench.waits.fail(failedProduce('NOT_LEADER_OR_FOLLOWER'))
    expect(bench.timers).toBe(0)
    bench.waits.settle(10)
    expect(bench.answers).toBe(0)
    await world.sleep(1)
    expect(bench.told).toEqual([
      [3, 'NOT_LEADER_OR_FOLLOWER'],
      [4, 'NOT_LEADER_OR_FOLLOWER'],
    ])
  }))
