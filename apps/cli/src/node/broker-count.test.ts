import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { expect, it, onTestFinished } from 'vitest'
import { chooseBrokerCount } from './broker-count.ts'

it('starts every broker that still has partitions, but not one that was drained', () => {
  const root = temporaryDirectory(onTestFinished)
  for (const path of ['b-2007/orders-0', 'a-3007/__cluster_metadata-0', `a-3007/orders-1.${'0'.repeat(32)}-delete`])
    mkdirSync(join(root, path), { recursive: true })
  const config = { nodeId: 7, logDirs: [join(root, 'a'), join(root, 'b')] }
  expect(chooseBrokerCount(config, { requested: undefined, cores: 1 })).toBe(3)
  expect(chooseBrokerCount(config, { requested: undefined, cores: 8 })).toBe(8)
  expect(chooseBrokerCount(config, { requested: 3, cores: 8 })).toBe(3)
  expect(() => chooseBrokerCount(config, { requested: 2, cores: 8 })).toThrow('ottla cluster drain 2007')
})
