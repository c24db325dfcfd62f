import { expect, it } from 'vitest'
import { avro } from './avro.ts'
import { RegistryClient } from './registry-client.ts'

it('rejects a misspelt option, and accepts a larger object', () => {
  const registry = new RegistryClient({ urls: 'http://localhost:8081' })
  const create = (options: object) => () => avro({ registry, ...options })
  expect(create({ autoregister: false })).toThrow('autoregister is not an option of avro; did you mean autoRegister?')
  expect(create({ logicalType: true })).toThrow('did you mean logicalTypes?')
  expect(create({ isValidated: true, team: 'billing' })).not.toThrow()
})
