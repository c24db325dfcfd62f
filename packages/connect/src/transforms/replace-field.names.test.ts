import { expect, test } from 'vitest'
import { replaceField } from './replace-field.ts'

test.each([
  [{ blacklist: 'password' }, ['name', 'role']],
  [{ whitelist: 'name' }, ['name']],
  [{ blacklist: 'password', exclude: 'role,password' }, ['name']],
])("applies Kafka 3's names: %j", (settings, kept) => {
  const value = new Map(Object.entries({ name: 'ann', password: 'secret', role: 'admin' }))
  const changed = replaceField[1]!.create(settings).apply({ valueSchema: null, value } as never) as unknown as {
    value: Map<string, string>
  }
  expect(changed.value instanceof Map ? [...changed.value.keys()] : Object.keys(changed.value)).toEqual(kept)
})
