import { expect, it } from 'vitest'
import { findUnknownSettings } from './unknown-settings.ts'

it('finds misspelt settings, and none of those of the worker, its clients and its plug-ins', () => {
  const misspelt = ['group.idd', 'value.convertor', 'bootstrap.server']
  const valid = [
    'group.id',
    'rest.advertised.host.name',
    'sasl.jaas.config',
    'producer.acks',
    'value.converter.schema.registry.url',
  ]
  expect(findUnknownSettings(new Map([...valid, ...misspelt].map((name) => [name, 'x'])))).toEqual(misspelt)
})
