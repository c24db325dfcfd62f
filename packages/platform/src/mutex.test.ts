import { expect, it } from 'vitest'
import { Mutex } from './mutex.ts'

it('runs tasks one at a time in FIFO order, even after a failure', async () => {
  const mutex = new Mutex()
  const events: string[] = []
  const work = (name: string, fails = false) =>
    mutex.runExclusive(async () => {
      events.push(`${name} begins`)
      await Promise.resolve()
      events.push(`${name} ends`)
      if (fails) throw new Error(name)
      return name
    })
  const results = await Promise.allSettled([work('a'), work('b', true), work('c')])
  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled'])
  expect(events).toEqual(['a begins', 'a ends', 'b begins', 'b ends', 'c begins', 'c ends'])
  await mutex.idle()
  expect(await work('d')).toBe('d')
})

it('starts a task immediately when idle', async () => {
  const mutex = new Mutex()
  let hasBegun = false
  const done = mutex.runExclusive(async () => {
    hasBegun = true
  })
  expect(hasBegun).toBe(true)
  await done
  await mutex.idle()
})
