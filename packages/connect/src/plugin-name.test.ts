import { expect, it } from 'vitest'
import { converters, headerConverters } from './converters/index.ts'
import { findPlugin } from './plugin-name.ts'
import { transformations } from './transforms/index.ts'

it('finds plug-ins by class name and by short name', () => {
  const json = 'org.apache.kafka.connect.json.JsonConverter'
  expect(['Json', 'JsonConverter', json].map((name) => findPlugin(converters, name)?.className)).toEqual([
    json,
    json,
    json,
  ])
  expect(findPlugin(headerConverters, 'Simple')?.className).toBe(
    'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  )
  expect(findPlugin(transformations, 'Cast$Value')?.className).toBe('org.apache.kafka.connect.transforms.Cast$Value')
  expect(findPlugin(transformations, 'Cast')).toBeUndefined()
})
