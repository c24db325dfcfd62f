import type { Clock, LogFields } from '@ottla/platform'
import { afterEach, expect, it, vi } from 'vitest'
import { createStderrLogger } from './stderr-logger.ts'

afterEach(() => vi.restoreAllMocks())

function print(fields: LogFields): string {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined)
  createStderrLogger({ monotonicMs: () => 0 } as Clock).warn(fields, 'failed')
  return String(warn.mock.lastCall)
}

it('prints a line for circular values', () => {
  const circular: Record<string, unknown> = { status: 503 }
  circular.self = circular
  expect(print({ error: circular, other: circular })).toBe(
    '@ottla/client: failed error="503" other="a value that cannot be printed"',
  )
})

it('prints the message of an error without its toJSON or URL passwords', () => {
  const toJSON = () => ({ headers: { Authorization: 'Bearer secret' } })
  const error = Object.assign(new Error('cannot reach https://app:secret@db/'), { toJSON })
  const line = print({ error, nested: { error } })
  expect(line).toContain('cannot reach https://')
  expect(line).not.toContain('secret')
})

it('limits the repeats of each group separately', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined)
  const logger = createStderrLogger({ monotonicMs: () => 0 } as Clock)
  for (const groupId of ['billing', 'mails', 'billing']) logger.warn({ groupId }, 'failed')
  expect(warn.mock.calls.flat()).toEqual([
    '@ottla/client: failed groupId="billing"',
    '@ottla/client: failed groupId="mails"',
  ])
})
