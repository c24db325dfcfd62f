import { expect, it } from 'vitest'
import { RegistryClientError } from '../registry-client.ts'
import type { RuleRuntime } from './rule-runtime.ts'
import { migrationsOf } from './schema-rules.ts'

it('skips the migration rules of an erased version, but not those of a forbidden one', async () => {
  const versions = { written: { id: 1, schema: '"int"', version: 1 }, target: { id: 2, schema: '"long"', version: 2 } }
  const collect = (isTransient: boolean) => {
    const referenced = () => Promise.reject(new RegistryClientError('not found', { status: 404, isTransient }))
    const place = { subject: 'orders-value' } as Parameters<typeof migrationsOf>[1]
    return migrationsOf(versions, place, { registry: { referenced } } as unknown as RuleRuntime)
  }
  expect(await collect(false)).toEqual([])
  await expect(collect(true)).rejects.toMatchObject({ isTransient: true })
})
