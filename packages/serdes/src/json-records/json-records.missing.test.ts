import { expect, it, vi } from 'vitest'
import { type RegistryClient, RegistryClientError } from '../serde/registry-client.ts'
import { JsonRecords } from './json-records.ts'

it('decodes with a schema that was missing or forbidden a minute ago', async () => {
  let nowMs = 0
  const schemaOf = vi.fn(async () => ({ schema: '"int"' }))
  schemaOf.mockRejectedValueOnce(new RegistryClientError('not found', { status: 404, code: 40403 }))
  const records = new JsonRecords({ schemaOf, clock: { monotonicMs: () => nowMs } } as unknown as RegistryClient)
  const read = () => records.read(Uint8Array.of(0, 0, 0, 0, 1, 14), { topic: 'orders', part: 'value' }, [])
  expect([await read(), read()]).toEqual([undefined, undefined])
  nowMs += 60_000
  expect(await read()).toBe('7')
  nowMs += 60_000
  expect(read()).toBe('7')
})
