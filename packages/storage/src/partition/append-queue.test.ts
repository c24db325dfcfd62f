import { expect, it } from 'vitest'
import type { AppendOptions, AppendResult } from '../batches/append.ts'
import type { Validated } from '../batches/batch-validator.ts'
import { AppendQueue } from './append-queue.ts'

const options: AppendOptions = { leaderEpoch: 0, origin: 'client' }

/** Returns a queue that records the names of the appends that it admits. */
function notingLine(): { line: AppendQueue; noted: string[]; validated: (name: string) => Validated } {
  const noted: string[] = []
  const names = new Map<Validated, string>()
  const line = new AppendQueue((validated, _options, resolve) => {
    noted.push(names.get(validated)!)
    resolve({ errorName: 'NONE' } as AppendResult)
  })
  const validated = (name: string) => {
    const made = { isValid: true } as Validated
    names.set(made, name)
    return made
  }
  return { line, noted, validated }
}

it('admits appends in call order, however long their validation takes', async () => {
  const { line, noted, validated } = notingLine()
  let settle: (validated: Validated) => void = () => undefined
  const looking = new Promise<Validated>((resolve) => {
    settle = resolve
  })
  const slow = line.enter(looking, options)
  const fast = line.enter(validated('fast'), options)
  line.inTurn(() => noted.push('epoch'))
  const last = line.enter(validated('last'), options)
  expect(noted).toEqual([])
  settle(validated('slow'))
  await Promise.all([slow, fast, last])
  expect(noted).toEqual(['slow', 'fast', 'epoch', 'last'])
  line.inTurn(() => noted.push('at once'))
  expect(noted.at(-1)).toBe('at once')
})

it('skips an append whose validation throws', async () => {
  const { line, noted, validated } = notingLine()
  const broken = line.enter(Promise.reject(new Error('no thread')), options)
  const next = line.enter(validated('next'), options)
  await expect(broken).rejects.toThrow('no thread')
  await next
  expect(noted).toEqual(['next'])
})

it('keeps the order of appends that arrive while it is held', async () => {
  const { line, noted, validated } = notingLine()
  const waiting: Promise<AppendResult>[] = []
  await line.hold(async () => {
    waiting.push(line.afterHold(() => line.enter(validated('first'), options)))
    line.inTurn(() => noted.push('epoch'))
    waiting.push(line.afterHold(() => line.enter(validated('second'), options)))
    expect([line.isHeld, noted]).toEqual([true, []])
  })
  await Promise.all(waiting)
  expect([line.isHeld, noted]).toEqual([false, ['first', 'epoch', 'second']])
})
